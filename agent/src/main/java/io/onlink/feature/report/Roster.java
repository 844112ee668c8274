package io.onlink.feature.report;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.DeadHost;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.ReservedSubnets;
import io.onlink.core.status.MemberStatus;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The roster lists the hosts of the mesh for {@code onlink members}, the HTTP page {@code /targets} and {@code onlink
 * status}. The peers come from the last route reconciliation, and the hosts that have stopped answering come from the
 * {@link HostRegister}. Any thread may read the roster.
 */
public final class Roster implements Subsystem {
    /**
     * A new host queries at most this many members with a public address to learn whether the new host is behind NAT.
     */
    private static final int MAX_ASKED = 4;

    private static final int MAX_NETWORKS = 16;

    /** The metrics name at most this many missing hosts of each kind, because every agent exports them. */
    private static final int MAX_SERIES = 64;

    private final Advertisement advert;
    private final MemberStatus self;
    private final HostRegister register;
    private final boolean hasAuthority;
    private final BooleanSupplier signsHere;
    private final boolean namesGone;
    private volatile Known known;
    private volatile MissingHosts missing = MissingHosts.NONE;

    /**
     * This record has the mesh's state after a route reconciliation. It refers to the lists that the reconciliation has
     * produced, to avoid copying them each time.
     */
    private record Known(PassReport.News news, Status status, List<DeadHost> dead) {}

    /**
     * Creates a roster that lists only this host until the first route reconciliation.
     *
     * @param hasAuthority whether the mesh has an authority, a key that signs each host's permission to join
     * @param signsHere tests whether that authority is on this host
     * @param namesGone whether {@link #gone} and {@code onlink status} name the hosts that vanished without leaving
     *     the mesh; false in Kubernetes, whose Node objects say which hosts exist
     */
    public Roster(
            Advertisement self,
            HostRegister register,
            boolean hasAuthority,
            BooleanSupplier signsHere,
            boolean namesGone) {
        this.self = MemberStatus.of(self, MemberStatus.Kind.SELF);
        this.advert = self;
        this.register = register;
        this.hasAuthority = hasAuthority;
        this.signsHere = signsHere;
        this.namesGone = namesGone;
        this.known = new Known(
                new PassReport.News(
                        List.of(), List.of(), List.of(), Set.of(), OptionalLong.empty(), Map.of(), List.of()),
                Status.STARTING,
                List.of());
    }

    @Override
    public void afterPass(PassReport report) {
        known = new Known(report.news(), report.status(), register.dead());
        missing = missing.after(report, System.nanoTime());
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        List<NodeName> gone = gone();
        boolean forgetsHere = gone.isEmpty() || !hasAuthority || signsHere.getAsBoolean();
        missing.problems(gone, forgetsHere, System.nanoTime()).forEach(to::problem);
    }

    @Override
    public void measure(Readings to) {
        if (isComplete()) {
            gone().stream()
                    .filter(host -> !register.isSaidToHaveLeft(host))
                    .limit(MAX_SERIES)
                    .forEach(host -> to.set(Metric.HOST_GONE, 1, host.text()));
        }
        missing.withoutSubnet(System.nanoTime()).stream()
                .limit(MAX_SERIES)
                .forEach(host -> to.set(Metric.HOST_WITHOUT_SUBNET, 1, host.text()));
    }

    /**
     * Returns the sorted names of the hosts that have stopped answering without leaving the mesh, and are expected
     * back. In Kubernetes, the list is empty.
     */
    public List<NodeName> gone() {
        return namesGone ? register.gone().stream().map(KnownNode::name).toList() : List.of();
    }

    /**
     * Returns all hosts sorted by name, including this host and hosts that have stopped answering within the last hour.
     * Hosts with different addresses can have the same name.
     */
    public List<MemberStatus> members() {
        Known now = known;
        Map<List<?>, MemberStatus> hosts = new HashMap<>();
        // Hosts behind different NATs may have the same private address. So the map key uses the advertised node IP
        // instead. For a host that shares its NAT's public address, that is a synthetic address derived from the host's
        // public key.
        BiConsumer<Advertisement, MemberStatus.Kind> add =
                (node, kind) -> hosts.putIfAbsent(List.of(node.name(), node.nodeIp()), MemberStatus.of(node, kind));
        hosts.put(List.of(self.name(), advert.nodeIp()), self);
        for (Advertisement node : now.news.known()) {
            if (!now.status.silent().containsKey(node.name())) {
                add.accept(node, node.subnets().isEmpty() ? MemberStatus.Kind.CHOOSING : MemberStatus.Kind.ALIVE);
            } else if (!register.isSaidToHaveLeft(node.name())) {
                add.accept(node, MemberStatus.Kind.SILENT);
            }
        }
        // The remaining live hosts are those that this agent has rejected. Gossip may hold several advertisements
        // (self-descriptions) of such a host, and the newest one is shown.
        now.news.alive().stream()
                .filter(node -> !hosts.containsKey(List.of(node.name(), node.nodeIp())))
                .sorted(Comparator.comparingLong(Advertisement::generation).reversed())
                .toList()
                .forEach(node -> add.accept(node, MemberStatus.Kind.REFUSED));
        now.dead.forEach(host -> hosts.putIfAbsent(List.of(host.name(), host.nodeIp()), MemberStatus.of(host)));
        return hosts.values().stream()
                .sorted(Comparator.comparing(MemberStatus::name)
                        .thenComparing(MemberStatus::kind)
                        .thenComparing(member -> member.address().shown()))
                .toList();
    }

    /**
     * Returns the members, as {@code ADDRESS:PORT}, that a new host should query to learn whether the new host is
     * behind NAT. The list has some public addresses, and one address in each private network. It is empty if no member
     * has a public address.
     */
    public List<String> witnesses() {
        Known now = known;
        List<Advertisement> all = Stream.concat(Stream.of(advert), now.news.known().stream())
                .filter(node ->
                        !node.isBehindSharedNat() && !now.status.silent().containsKey(node.name()))
                .sorted(Comparator.comparing(Advertisement::isEphemeral))
                .toList();
        // A joining host queries the members in this list to learn whether it is behind NAT. Members without NAT are
        // preferred, because the joining host may be behind the same NAT as a member, and that NAT may not support
        // hairpinning.
        List<String> outside = all.stream()
                .filter(node -> !node.publicIp().isPrivate())
                .sorted(Comparator.comparing(Advertisement::isEphemeral)
                        .thenComparing(node -> node.attachment().site().nat().isPresent()))
                .map(node -> node.publicIp() + ":" + node.gossipPort())
                .limit(MAX_ASKED)
                .toList();
        Set<String> networks = new HashSet<>(Set.of(""));
        Stream<String> inside = all.stream()
                .filter(node -> networks.add(node.attachment().site().network()))
                .map(node -> node.privateIp() + ":" + node.gossipPort())
                .limit(MAX_NETWORKS);
        return outside.isEmpty()
                ? List.of()
                : Stream.concat(outside.stream(), inside).distinct().toList();
    }

    /**
     * Maps a host's underlay address (node IP) to the address at which that host receives gossip, if NAT or the setting
     * {@code bind} makes the two differ.
     */
    public Map<Ipv4, Ipv4> publicIps() {
        return Stream.concat(Stream.of(advert), known.news.known().stream())
                .filter(node -> !node.publicGossipIp().equals(node.nodeIp()))
                .collect(Collectors.toMap(
                        Advertisement::nodeIp, Advertisement::publicGossipIp, (first, second) -> first));
    }

    /** Returns this host's name. */
    public ReservedSubnets reserved() {
        return register.reserved();
    }

    public NodeName name() {
        return self.name();
    }

    /** Returns whether this host has learned all members of the mesh, so that {@link #members} is complete. */
    public boolean isComplete() {
        return known.status.viewComplete();
    }

    /** Returns the boot ids (one for each run of an agent) of the hosts that gossip remembers as having left. */
    public Set<Long> left() {
        return known.news.left();
    }

    /**
     * Records that, according to other members, the agents with these boot ids (ids of agent runs) have left the mesh.
     * If the mesh has an authority (a key that signs each host's permission to join), such a report is not trusted, and
     * the hosts still count as members.
     */
    public void haveLeft(Set<Long> boots) {
        register.saidToHaveLeft(boots, !hasAuthority);
    }
}
