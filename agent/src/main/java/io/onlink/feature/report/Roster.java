package io.onlink.feature.report;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.DeadHost;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.state.ListFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.MemberStatus;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.feature.Subsystem;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Knows all hosts of the mesh, also those without routes and those that have died lately. */
public final class Roster implements Subsystem {
    /** The maximum number of members that a new host asks for its address, and of private networks. */
    private static final int MAX_ASKED = 4;

    private static final int MAX_NETWORKS = 16;

    private final Advertisement claim;
    private final MemberStatus self;
    private final ListFile<DeadHost> file;
    private final InstantSource clock;
    private volatile Known known;
    private volatile Set<Long> leftUnseen = Set.of();

    /** The state after a pass. The lists are the loop's own, so that a pass copies nothing for this. */
    private record Known(PassReport.News news, Status status, List<DeadHost> dead) {}

    public Roster(Advertisement self, ListFile<DeadHost> file, InstantSource clock) {
        this.self = MemberStatus.of(self, MemberStatus.Kind.SELF);
        this.claim = self;
        this.file = file;
        this.clock = clock;
        this.known = new Known(
                new PassReport.News(
                        List.of(), List.of(), List.of(), Set.of(), OptionalLong.empty(), Map.of(), List.of()),
                Status.STARTING,
                file.last());
    }

    @Override
    public void afterPass(PassReport report) {
        PassReport.News news = report.news();
        List<DeadHost> dead = news.departed().isEmpty() && known.dead.isEmpty() ? List.of() : dead(news);
        known = new Known(news, report.status(), dead);
        file.keep(dead);
    }

    /** A host is no longer dead if its name or its node IP is in use again. */
    private List<DeadHost> dead(PassReport.News news) {
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        Stream<DeadHost> died = known.news.known().stream()
                .filter(node -> !node.isEphemeral() && !leftUnseen.contains(node.boot()))
                .filter(node -> Optional.ofNullable(news.departed().get(node.name()))
                        .filter(Departure::isDeath)
                        .isPresent())
                .map(node -> new DeadHost(
                        node.name(),
                        node.address().reachedAt(),
                        MemberStatus.of(node, MemberStatus.Kind.DEAD).httpPort(),
                        now));
        List<DeadHost> dead = Stream.concat(
                        died,
                        known.dead.stream().filter(host -> !news.departed().containsKey(host.name())))
                .toList();
        Set<Object> unused = new HashSet<>();
        dead.forEach(host -> Collections.addAll(unused, host.name(), host.nodeIp()));
        unused.removeAll(List.of(self.name(), claim.nodeIp()));
        for (Advertisement node : news.known()) {
            unused.remove(node.name());
            unused.remove(node.address().reachedAt());
        }
        return dead.stream()
                .filter(host -> host.isListed(now) && unused.contains(host.name()) && unused.contains(host.nodeIp()))
                .limit(PeerView.MAX_MEMBERS)
                .toList();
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
    }

    /** Ordered by name. Two hosts can have the same one. Any thread. */
    public List<MemberStatus> members() {
        Known now = known;
        Map<List<?>, MemberStatus> hosts = new HashMap<>();
        // Two homes may have the same private address, so their placeholders tell them apart.
        BiConsumer<Advertisement, MemberStatus.Kind> add =
                (node, kind) -> hosts.putIfAbsent(List.of(node.name(), node.nodeIp()), MemberStatus.of(node, kind));
        hosts.put(List.of(self.name(), claim.nodeIp()), self);
        for (Advertisement node : now.news.known()) {
            boolean silent = now.status.silent().containsKey(node.name());
            if (!silent || !leftUnseen.contains(node.boot())) {
                add.accept(
                        node,
                        silent
                                ? MemberStatus.Kind.SILENT
                                : node.subnets().isEmpty() ? MemberStatus.Kind.CHOOSING : MemberStatus.Kind.ALIVE);
            }
        }
        // The latest run first.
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
     * The addresses at which a new host finds out whether it is behind NAT, as {@code ADDRESS:PORT}: some public ones, and one in each private
     * network. Empty if no host has a public address. Any thread.
     */
    public List<String> witnesses() {
        Known now = known;
        List<Advertisement> all = Stream.concat(Stream.of(claim), now.news.known().stream())
                .filter(node -> node.key().isPresent()
                        && !node.isBehindSharedNat()
                        && !now.status.silent().containsKey(node.name()))
                .sorted(Comparator.comparing(Advertisement::isEphemeral))
                .toList();
        // Those without NAT go first: a NAT may not translate between two of its own hosts.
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

    /** Where gossip is reached if that is not the node IP: a public address, or that of {@code bind}. By node IP. Any thread. */
    public Map<Ipv4, Ipv4> publicIps() {
        return Stream.concat(Stream.of(claim), known.news.known().stream())
                .filter(node -> !node.publicGossipIp().equals(node.nodeIp()))
                .collect(Collectors.toMap(
                        Advertisement::nodeIp, Advertisement::publicGossipIp, (first, second) -> first));
    }

    /** Whether this host knows the whole mesh. If so, {@link #members} has it from now on. Any thread. */
    public boolean isComplete() {
        return known.status.viewComplete();
    }

    /** The boot ids of the runs that this agent has seen leave. Any thread. */
    public Set<Long> left() {
        return known.news.left();
    }

    /** Takes what other agents have seen while this one was stopped. No route depends on it. Any thread. */
    public void haveLeft(Set<Long> boots) {
        leftUnseen = Set.copyOf(boots);
    }

    /** Whether other agents say that this run left while this agent was stopped. Any thread. */
    public boolean hasLeftUnseen(long boot) {
        return leftUnseen.contains(boot);
    }

    /** The next run may join another mesh. */
    @Override
    public void leave(boolean clean) {
        file.keep(List.of());
    }
}
