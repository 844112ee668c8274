package io.onlink.subsystem;

import io.onlink.agent.PassReport;
import io.onlink.config.Config;
import io.onlink.crypto.Keyring;
import io.onlink.gossip.FrameType;
import io.onlink.gossip.GossipSockets;
import io.onlink.gossip.Membership;
import io.onlink.inet.Family;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.TunnelSocket;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import io.onlink.probe.Path;
import io.onlink.probe.PathVerdict;
import io.onlink.probe.ProbeThread;
import io.onlink.probe.Prober;
import io.onlink.probe.Target;
import io.onlink.route.KernelException;
import io.onlink.route.Link;
import io.onlink.route.PathFacts;
import io.onlink.route.ReconcileResult;
import io.onlink.route.Trial;
import io.onlink.route.TunnelSettings;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Connects the probers, one for each family, to the agent. Has none if {@code probe} is false. Any thread. */
public final class PathProbing implements AutoCloseable {
    private final Map<Family, ProbeThread> probers = new EnumMap<>(Family.class);
    private final String tunnel;
    private final boolean setsMtu;
    private volatile List<Advertisement> alive = List.of();

    private PathProbing(String tunnel, boolean setsMtu) {
        this.tunnel = tunnel;
        this.setsMtu = setsMtu;
    }

    /** Sends no probes and answers none. */
    public static PathProbing none() {
        return new PathProbing("", false);
    }

    /** Starts the probers if the settings ask for it. */
    public static PathProbing start(
            Config config, TunnelSettings links, Keyring keys, ProbeThread.Callbacks callbacks) {
        PathProbing probing = new PathProbing(config.tunnel(), config.pathMtu());
        for (Prefix subnet : config.probe() ? links.firstSubnets() : List.<Prefix>of()) {
            String link = subnet.family() == Family.IPV4 ? config.tunnel() : "";
            TunnelSocket.Place place = new TunnelSocket.Place(link, subnet.tunnelAddress(), ProbeThread.PORT);
            probing.probers.put(subnet.family(), ProbeThread.start(place, keys, callbacks));
        }
        return probing;
    }

    /** What the probes and the kernel know about paths. For the loop's thread. */
    public PathFacts facts(LinuxKernel kernel, Predicate<Ipv4> encrypted) {
        return new PathFacts() {
            @Override
            public OptionalInt mtu(Peer peer, Family family, String link) {
                ProbeThread prober = probers.get(family);
                return prober == null || !setsMtu ? OptionalInt.of(0) : prober.mtuTo(peer.name(), link);
            }

            @Override
            public Trial trial(NodeName peer, Family family, int carrier) {
                ProbeThread prober = probers.get(family);
                return prober == null ? Trial.UNKNOWN : prober.trial(peer, carrier);
            }

            @Override
            public Trial inUse(NodeName peer, Family family) {
                ProbeThread prober = probers.get(family);
                return prober == null ? Trial.UNKNOWN : prober.inUse(peer);
            }

            @Override
            public boolean blocked(NodeName peer, Family family) {
                ProbeThread prober = probers.get(family);
                return prober != null && prober.blocked(peer);
            }

            @Override
            public boolean encrypted(Ipv4 nodeIp) {
                return encrypted.test(nodeIp);
            }

            @Override
            public Optional<String> neighbourOn(Ipv4 nodeIp) {
                try {
                    return kernel.connectedLink(nodeIp);
                } catch (KernelException e) {
                    // A tunnel reaches the peer wherever it is.
                    return Optional.empty();
                }
            }
        };
    }

    /** The advertisement of a node that gossip considers alive. */
    public Optional<Advertisement> alive(NodeName name) {
        return alive.stream().filter(peer -> peer.name().equals(name)).findFirst();
    }

    /** The agent with this boot id has reported that it receives our probes. */
    public void heardThere(long boot) {
        alive.stream()
                .filter(peer -> peer.boot() == boot)
                .findFirst()
                .ifPresent(peer -> probers.values().forEach(prober -> prober.heardThere(peer.name())));
    }

    /** Asks a host for an answer through the tunnel, with the first family that both have; there is none without one. */
    public CompletableFuture<Boolean> ask(Ipv4 nodeIp, List<Prefix> subnets) {
        return probers.values().stream()
                .flatMap(prober -> prober.ask(nodeIp, subnets).stream())
                .findFirst()
                .orElseGet(CompletableFuture::new);
    }

    /** Lets gossip ask hosts through the tunnel, and slow the probes down under overload. */
    public void connect(GossipSockets sockets, Membership membership) {
        sockets.tunnel(this::ask);
        sockets.handle(FrameType.HEARD, (from, boot, payload) -> {
            if (payload.length == 0) {
                heardThere(boot);
            }
            return payload.length == 0;
        });
        probers.values().forEach(prober -> prober.overloadDelay(membership::overloadDelay));
    }

    public void keyring(Keyring keys) {
        probers.values().forEach(prober -> prober.keyring(keys));
    }

    /** Tells the probers which peers have routes after a pass. */
    public void update(PassReport report) {
        alive = report.news().alive();
        ReconcileResult result = report.result();
        if (result == null) {
            return;
        }
        int mtu = result.dump().link(tunnel).map(Link::mtu).orElse(0);
        boolean allLinks = !result.dump().devices().isEmpty()
                || result.desired().all().stream()
                        .anyMatch(route -> !route.via().isTunnel());
        probers.forEach((family, prober) -> {
            prober.allLinks(allLinks);
            prober.peers(Target.after(result, alive, report.paths(), family), mtu);
        });
    }

    public void measure(Readings to) {
        if (!probers.isEmpty()) {
            to.set(Metric.PROBE_UP, probers.values().stream().allMatch(ProbeThread::isUp) ? 1 : 0);
        }
        probers.values().forEach(prober -> measure(prober.counts(), to));
        worstPaths().forEach(path -> measure(path, to));
    }

    static void measure(Prober.Counts counts, Readings to) {
        to.add(Metric.PROBES_SENT, (double) counts.sent());
        to.add(Metric.PROBES_ANSWERED, (double) counts.answered());
        to.add(Metric.PROBES_SERVED, (double) counts.served());
    }

    /** Unknown values have no series. */
    static void measure(Path path, Readings to) {
        to.add(Metric.PATHS, 1, path.verdict().label());
        if (!to.perPeer()) {
            return;
        }
        String peer = path.peer().text();
        // A peer that was not probed yet is neither up nor down.
        if (path.up() || path.verdict() != PathVerdict.NOT_PROBED) {
            to.set(Metric.PEER_UP, path.up() ? 1 : 0, peer);
        }
        to.set(Metric.PEER_PROBE_LOSS, path.loss(), peer);
        if (path.roundTripNanos() > 0) {
            to.set(Metric.PEER_RTT, path.roundTripNanos() / 1e9, peer);
        }
        if (path.mtu() > 0) {
            to.set(Metric.PEER_PATH_MTU, path.mtu(), peer);
        }
        // The other verdicts would add eight series with 0 for each peer.
        to.set(Metric.PEER_VERDICT, 1, peer, path.verdict().label());
    }

    /** One path for each peer: that of IPv4, unless it is ok and that of IPv6 is not. */
    private List<Path> worstPaths() {
        Map<NodeName, Path> paths = new LinkedHashMap<>();
        paths().forEach(path -> paths.merge(
                path.peer(),
                path,
                (first, second) ->
                        first.verdict() == PathVerdict.OK && second.verdict() != PathVerdict.OK ? second : first));
        return List.copyOf(paths.values());
    }

    /** The output of {@code onlink paths}: one line for each path. */
    public String text() {
        if (probers.isEmpty()) {
            return "not probing: probe is set to false\n";
        }
        String text = probers.values().stream().map(ProbeThread::text).collect(Collectors.joining());
        return text.isEmpty() ? "no other hosts yet\n" : text;
    }

    /** One path for each peer and family, IPv4 first. */
    public List<Path> paths() {
        return probers.values().stream()
                .flatMap(prober -> prober.paths().stream())
                .toList();
    }

    /** One line for each path that is not ok. */
    public String troubles() {
        return probers.values().stream().map(ProbeThread::problems).collect(Collectors.joining());
    }

    @Override
    public void close() {
        probers.values().forEach(ProbeThread::close);
    }
}
