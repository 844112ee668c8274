package io.onlink.feature.report;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.DeadHost;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.status.Code;
import io.onlink.core.status.MemberStatus;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.feature.Subsystem;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The roster lists the hosts of the mesh for {@code onlink members}, {@code /targets} and the status. The peers come
 * from the last pass, and the hosts without routes from the {@link HostRegister}. Any thread may read the roster.
 */
public final class Roster implements Subsystem {
    /** A new host asks at most this many members with a public address whether it is behind NAT. */
    private static final int MAX_ASKED = 4;

    private static final int MAX_NETWORKS = 16;

    private final Advertisement claim;
    private final MemberStatus self;
    private final HostRegister register;
    private final boolean hasAuthority;
    private final boolean namesGone;
    private volatile Known known;

    /** This is the state after a pass. The lists are the loop's own, so that a pass copies nothing for the roster. */
    private record Known(PassReport.News news, Status status, List<DeadHost> dead) {}

    /**
     * Creates a roster that has only this host until the first pass.
     *
     * @param hasAuthority whether the mesh has grants
     * @param namesGone whether pages name the hosts that are gone. In Kubernetes, the Nodes say which hosts exist
     */
    public Roster(Advertisement self, HostRegister register, boolean hasAuthority, boolean namesGone) {
        this.self = MemberStatus.of(self, MemberStatus.Kind.SELF);
        this.claim = self;
        this.register = register;
        this.hasAuthority = hasAuthority;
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
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        Known now = known;
        List<NodeName> waiting = now.news.known().stream()
                .filter(node -> node.subnets().isEmpty()
                        && node.reservations().wanted().isEmpty()
                        && !now.status.silent().containsKey(node.name()))
                .map(Advertisement::name)
                .sorted()
                .toList();
        if (!waiting.isEmpty()) {
            to.problem(Code.NO_SUBNET
                    .note("no subnet is chosen yet on " + Problem.some(waiting))
                    .about(waiting.get(0))
                    .advise("'onlink status' there says why"));
        }
        List<NodeName> gone = gone();
        if (isComplete() && !gone.isEmpty()) {
            Problem note = Code.HOSTS_GONE.note(
                    Problem.some(gone) + (gone.size() == 1 ? " is" : " are") + " gone without leaving the mesh");
            String purpose = gone.size() == 1 ? "if it is gone for good" : "if they are gone for good";
            to.problem(
                    hasAuthority
                            ? note.advise(purpose + ", run 'onlink forget --authority DIR'")
                            : note.run(purpose, "onlink forget"));
        }
    }

    /** Returns the sorted names of the hosts that have no routes and are expected back. */
    public List<NodeName> gone() {
        return namesGone ? register.gone().stream().map(KnownNode::name).toList() : List.of();
    }

    /** Returns all hosts sorted by name, including this host and hosts that died lately. Names can occur twice. */
    public List<MemberStatus> members() {
        Known now = known;
        Map<List<?>, MemberStatus> hosts = new HashMap<>();
        // Hosts behind different NATs may share a private address, so the key has their placeholder node IPs.
        BiConsumer<Advertisement, MemberStatus.Kind> add =
                (node, kind) -> hosts.putIfAbsent(List.of(node.name(), node.nodeIp()), MemberStatus.of(node, kind));
        hosts.put(List.of(self.name(), claim.nodeIp()), self);
        for (Advertisement node : now.news.known()) {
            if (!now.status.silent().containsKey(node.name())) {
                add.accept(node, node.subnets().isEmpty() ? MemberStatus.Kind.CHOOSING : MemberStatus.Kind.ALIVE);
            } else if (!register.isSaidToHaveLeft(node.name())) {
                add.accept(node, MemberStatus.Kind.SILENT);
            }
        }
        // Gossip may hold several claims of a refused host, and the latest claim counts.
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
     * Returns the members that a new host asks whether it is behind NAT, as {@code ADDRESS:PORT}. The list has some
     * public addresses, and one address in each private network. It is empty if no host has a public address.
     */
    public List<String> witnesses() {
        Known now = known;
        List<Advertisement> all = Stream.concat(Stream.of(claim), now.news.known().stream())
                .filter(node -> node.key().isPresent()
                        && !node.isBehindSharedNat()
                        && !now.status.silent().containsKey(node.name()))
                .sorted(Comparator.comparing(Advertisement::isEphemeral))
                .toList();
        // Hosts without NAT go first, because a NAT may not translate between two of its own hosts.
        List<String> outside = all.stream()
                .filter(node -> !node.publicIp().isPrivate())
                .sorted(Comparator.comparing(Advertisement::isEphemeral)
                        .thenComparing(node -> !node.features().contains(Feature.KNOWS_SHARED_NAT))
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

    /** Maps a node IP to the address at which that host receives gossip, if NAT or {@code bind} makes them differ. */
    public Map<Ipv4, Ipv4> publicIps() {
        return Stream.concat(Stream.of(claim), known.news.known().stream())
                .filter(node -> !node.publicGossipIp().equals(node.nodeIp()))
                .collect(Collectors.toMap(
                        Advertisement::nodeIp, Advertisement::publicGossipIp, (first, second) -> first));
    }

    /** Returns whether this host has learned all members of the mesh, so that {@link #members} is complete. */
    public boolean isComplete() {
        return known.status.viewComplete();
    }

    /** Returns the boot ids of the agents whose leaves gossip still remembers. */
    public Set<Long> left() {
        return known.news.left();
    }

    /** Reports leaves that other members have seen. With grants, the mesh still expects these hosts back. */
    public void haveLeft(Set<Long> boots) {
        register.saidToHaveLeft(boots, !hasAuthority);
    }
}
