package io.onlink.feature.nat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.linux.TestPackets;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.KernelException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Advises new hosts that are behind NAT, and reports on the hosts behind shared NAT. */
public final class NatHosts implements Subsystem {
    private static final Logger LOG = LoggerFactory.getLogger(NatHosts.class);

    private final Advertisement self;
    private final String tunnel;
    private final Membership gossip;
    private volatile Collection<Advertisement> peers = List.of();
    private volatile boolean complete;
    private volatile boolean usesWireGuard;

    public NatHosts(Advertisement self, String tunnel, Membership gossip) {
        this.self = self;
        this.tunnel = tunnel;
        this.gossip = gossip;
    }

    /** Sends test packets to a new host, and returns its advice. Returns empty until this host knows the mesh. */
    public Optional<NatAdvice> advise(Ipv4 asker, Ipv4 placeholder) {
        if (!complete) {
            return Optional.empty();
        }
        sendTests(asker);
        return Optional.of(advice(asker, placeholder));
    }

    private void sendTests(Ipv4 to) {
        boolean mustEncrypt = PairMode.wish(self.features(), true) == PairMode.REQUIRE;
        try {
            TestPackets.send(self.nodeIp(), to, mustEncrypt ? Optional.empty() : Optional.of(tunnel));
        } catch (KernelException e) {
            LOG.warn("cannot test the NAT of the new host at {}: {}", to, e.text());
        }
    }

    @Override
    public void afterPass(PassReport report) {
        peers = report.news().known();
        complete = report.status().viewComplete();
        ReconcileResult result = report.result();
        usesWireGuard =
                result != null && result.dump().link(Device.WIREGUARD_LINK).isPresent();
    }

    private Stream<Advertisement> all() {
        return Stream.concat(Stream.of(self), peers.stream());
    }

    /**
     * Builds the advice for a new host. It lists one host of each private network as a possible neighbour. Hosts with
     * the asker's public address come first, but the others count too, because a NAT gateway can have several
     * addresses.
     */
    private NatAdvice advice(Ipv4 asker, Ipv4 placeholder) {
        Set<String> networks = new HashSet<>(Set.of(""));
        List<Contact> neighbours = gossip.alive().stream()
                .filter(Advertisement::isBehindSharedNat)
                .collect(Collectors.groupingBy(
                        host -> !gossip.sourceOf(host.boot()).equals(Optional.of(asker)),
                        TreeMap::new,
                        Collectors.toList()))
                .values()
                .stream()
                .flatMap(List::stream)
                .filter(host -> networks.add(host.attachment().site().network()))
                .map(host -> new Contact(host.privateIp(), host.gossipPort(), 0))
                .distinct()
                .limit(NatAdvice.MAX_NEIGHBOURS)
                .toList();
        return new NatAdvice(
                all().anyMatch(host -> host.publicIp().equals(placeholder)),
                usesWireGuard,
                neighbours,
                obstacle(all().toList()));
    }

    /** Returns why no host behind shared NAT can join a mesh of these hosts, or "" if one can. */
    static String obstacle(List<Advertisement> hosts) {
        Set<Feature> needed = Set.of(Feature.WIREGUARD, Feature.RELAYS);
        return hosts.stream()
                        .anyMatch(host ->
                                host.publicIp().isPublic() && host.features().containsAll(needed))
                ? ""
                : "no public member has WireGuard and relays on. One needs the module wireguard, a relay-limit"
                        + " above 0, and 'onlink set wireguard=auto relay=auto'";
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        if (self.isBehindSharedNat()) {
            to.fact("address", "this host is behind NAT; it uses WireGuard and relays outside its private network");
        }
        Map<Ipv4, List<NodeName>> byRouter = new TreeMap<>();
        peers.stream()
                .filter(Advertisement::hasPlaceholder)
                .forEach(host -> gossip.sourceOf(host.boot())
                        .ifPresent(router -> byRouter.computeIfAbsent(router, any -> new ArrayList<>())
                                .add(host.name())));
        byRouter.forEach(to::behindRouter);
    }
}
