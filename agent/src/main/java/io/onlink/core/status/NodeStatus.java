package io.onlink.core.status;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.mesh.member.Silence;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of this host's peers and problems, from which {@code onlink status} and the HTTP pages are made.
 *
 * @param ready whether the tunnel is up, the view is complete, and routes, masquerading and CNI file are in place. One
 *     broken peer does not change it. If it is false, there is an error among the problems
 * @param viewComplete whether gossip has learned all members
 * @param peers ordered by name
 * @param behindRouter the peers behind shared NAT, by the public address of their router
 * @param refused the claims that get no route
 * @param unrouted the peers' subnets that have no route, each with the reason as a text for users
 * @param problems all problems, including those that another problem explains
 * @param facts the lines of information that the agent's parts add to {@code onlink status}
 * @param notProbing why no peer is probed; empty if peers are probed
 */
public record NodeStatus(
        Self self,
        boolean ready,
        boolean viewComplete,
        List<PeerStatus> peers,
        Map<Ip, List<NodeName>> behindRouter,
        List<Rejection> refused,
        Map<Prefix, String> unrouted,
        List<Problem> problems,
        List<Line> facts,
        String notProbing) {
    /**
     * This host's name, addresses and agent version, as its status shows them.
     *
     * @param subnets its subnets; none while the agent is still choosing one
     * @param encrypt its setting {@code encrypt}: off, prefer or require
     */
    public record Self(String name, Ipv4 nodeIp, List<Prefix> subnets, String version, String encrypt) {}

    /** Makes the present status. Any thread may call these methods. */
    public interface Source extends Supplier<NodeStatus> {
        /** See {@link Builder#detailsOnlyOf}. */
        NodeStatus withDetailsOf(Set<NodeName> peers);
    }

    /** A labelled line of information in {@code onlink status}. */
    public record Line(String label, String text) {}

    /** Returns the problems to show to a user: those that no other one explains, the most important first. */
    public List<Problem> causes() {
        return Problem.causesAmong(problems);
    }

    /** Returns the number of problems that a person has to act on, without the symptoms of other problems. */
    public long errors() {
        return causes().stream().filter(problem -> !problem.isNote()).count();
    }

    public List<NodeName> names() {
        return Stream.concat(
                        Stream.of(new NodeName(self.name)),
                        peers.stream().map(one -> one.peer().name()))
                .toList();
    }

    /** Returns whether a name, address or prefix that a user has typed matches this host, and no other. */
    public boolean isSelf(String word) {
        return called(word).equals(List.of(new NodeName(self.name)));
    }

    /** Returns the peer that matches a name, address or prefix that a user has typed; empty unless just one does. */
    public Optional<PeerStatus> peer(String word) {
        List<NodeName> called = called(word);
        return peers.stream()
                .filter(one -> called.equals(List.of(one.peer().name())))
                .findFirst();
    }

    /**
     * Returns the hosts, including this one, that match a name, address or prefix that a user has typed. The address of
     * a host counts before a subnet or LAN that contains it.
     */
    public List<NodeName> called(String word) {
        return Stream.<Supplier<List<NodeName>>>of(
                        () -> NodeName.called(word, names()),
                        () -> peersWith(peer -> peer.nodeIp().toString().equals(word)),
                        () -> peersWith(
                                peer -> peer.hostAddress().shown().toString().equals(word)),
                        () -> owners(word))
                .map(Supplier::get)
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    private List<NodeName> owners(String word) {
        Prefix range;
        try {
            range = Prefix.parse(word.contains("/") ? word : word + (word.contains(":") ? "/128" : "/32"));
        } catch (IllegalArgumentException e) {
            return List.of();
        }
        if (self.nodeIp.toString().equals(word) || self.subnets.stream().anyMatch(own -> own.contains(range))) {
            return List.of(new NodeName(self.name));
        } else if (range.isSingleAddress() && behindRouter.containsKey(range.base())) {
            return behindRouter.get(range.base());
        }
        return peersWith(peer -> peer.destinations().stream().anyMatch(range::overlaps));
    }

    private List<NodeName> peersWith(Predicate<Peer> test) {
        return peers.stream().map(PeerStatus::peer).filter(test).map(Peer::name).toList();
    }

    /** Returns a copy of this status that lists only this peer. */
    public NodeStatus only(PeerStatus peer) {
        return new NodeStatus(
                self, ready, viewComplete, List.of(peer), behindRouter, refused, unrouted, problems, facts, notProbing);
    }

    /** Returns the measured paths to all peers, the IPv4 paths first. */
    public List<PathStatus> paths() {
        return peers.stream()
                .flatMap(peer -> peer.paths().stream())
                .sorted(Comparator.comparing(path -> path.address().family()))
                .toList();
    }

    /** Builds a {@link NodeStatus}. Each part of the agent adds its problems and what it knows about the peers. */
    public static final class Builder {
        private final Self self;
        private final boolean thorough;
        private final List<Problem> problems = new ArrayList<>();
        private final List<Function<List<PeerStatus>, Line>> facts = new ArrayList<>();
        private final Map<NodeName, List<PeerStatus.Route>> routes = new HashMap<>();
        private final Map<NodeName, List<PathStatus>> paths = new HashMap<>();
        private final Map<NodeName, PairStatus> pairs = new HashMap<>();
        private final Map<Prefix, String> unrouted = new HashMap<>();
        private final Map<Ip, List<NodeName>> behindRouter = new HashMap<>();
        private PeerView view = PeerView.EMPTY;
        private Map<NodeName, Silence> silent = Map.of();
        private boolean viewComplete;
        private boolean ready = true;
        private boolean errorsOnly;
        private @Nullable Set<NodeName> detailed;
        private String notProbing = "the agent is starting";

        /** Begins a status. A {@code thorough} one is for a person, and has details that are read from the kernel. */
        public Builder(Self self, boolean thorough) {
            this.self = self;
            this.thorough = thorough;
        }

        public Self self() {
            return self;
        }

        public boolean isThorough() {
            return thorough;
        }

        /** Limits the status to what a metrics scrape needs: all errors, but no peers, which cost the most time. */
        public Builder errorsOnly() {
            errorsOnly = true;
            return this;
        }

        /**
         * Returns whether the packet guard should read its drop counters from the kernel, and report drops. A thorough
         * status needs them, and so does one with {@link #errorsOnly()}, because drops can be an error.
         */
        public boolean wantsDrops() {
            return thorough || errorsOnly;
        }

        public boolean wantsPeers() {
            return !errorsOnly;
        }

        /**
         * Leaves out all other peers and their problems, which cost the most time in a large mesh. With no peers, the
         * status lists all without their details, so that a name can be looked up. It says in any case whether this
         * host is ready.
         */
        public Builder detailsOnlyOf(Set<NodeName> peers) {
            detailed = peers;
            return this;
        }

        /** Returns the peers whose details are wanted, or nothing if those of all peers are. */
        public Optional<Set<NodeName>> detailed() {
            return Optional.ofNullable(detailed);
        }

        /** Returns the items of the peers whose details are wanted. */
        public <T> List<T> detailed(List<T> all, Function<T, NodeName> peer) {
            Set<NodeName> names = detailed;
            return names == null
                    ? all
                    : names.isEmpty()
                            ? List.of()
                            : all.stream()
                                    .filter(one -> names.contains(peer.apply(one)))
                                    .toList();
        }

        public void readyIf(boolean condition) {
            ready &= condition;
        }

        public void fact(String label, String text) {
            factOfPeers(label, peers -> text);
        }

        /** Adds a line to {@code onlink status}. Its text is computed last, when the peers' details are complete. */
        public void factOfPeers(String label, Function<List<PeerStatus>, String> text) {
            facts.add(peers -> new Line(label, Problem.printable(text.apply(peers))));
        }

        public void problem(Problem problem) {
            problems.add(problem);
        }

        /**
         * Sets the peers to list, whether gossip has learned all members, and what is known about each silent peer.
         * Routes, paths and encryption appear in the status only for these peers.
         */
        public void view(PeerView peers, boolean complete, Map<NodeName, Silence> silent) {
            view = peers;
            viewComplete = complete;
            this.silent = silent;
        }

        public void route(NodeName peer, PeerStatus.Route route) {
            routes.computeIfAbsent(peer, any -> new ArrayList<>(1)).add(route);
        }

        /** Records the peers behind the NAT router with this public address, and adds a status line for them. */
        public void behindRouter(Ipv4 router, List<NodeName> names) {
            behindRouter.put(router, names);
            fact("address", Problem.some(names) + " behind NAT at " + router);
        }

        public void unrouted(Prefix subnet, String reason) {
            unrouted.put(subnet, reason);
        }

        /** Adds the measured paths to the peers. {@code whyNone} tells users why probes are off, or is empty. */
        public void paths(List<PathStatus> all, String whyNone) {
            if (errorsOnly) {
                return;
            }
            all.forEach(path -> paths.computeIfAbsent(path.peer(), any -> new ArrayList<>(1))
                    .add(path));
            notProbing = whyNone;
        }

        public void encryption(NodeName peer, PairStatus pair) {
            pairs.put(peer, pair);
        }

        private PeerStatus peer(Peer peer) {
            return new PeerStatus(
                    peer,
                    Optional.ofNullable(silent.get(peer.name())),
                    routes.getOrDefault(peer.name(), List.of()),
                    paths.getOrDefault(peer.name(), List.of()),
                    Optional.ofNullable(pairs.get(peer.name())));
        }

        public NodeStatus build() {
            List<Problem> all = new ArrayList<>(problems);
            if (!ready && all.stream().allMatch(Problem::isNote)) {
                all.add(Code.STARTING.error("starting").advise("ask again in a few seconds"));
            }
            List<Peer> listed = !wantsPeers()
                    ? List.of()
                    : Set.of().equals(detailed) ? view.peers() : detailed(view.peers(), Peer::name);
            List<PeerStatus> onDemand = new AbstractList<>() {
                @Override
                public PeerStatus get(int index) {
                    return peer(listed.get(index));
                }

                @Override
                public int size() {
                    return listed.size();
                }
            };
            List<PeerStatus> peers = detailed == null ? List.copyOf(onDemand) : onDemand;
            return new NodeStatus(
                    self,
                    ready,
                    viewComplete,
                    peers,
                    behindRouter,
                    view.rejections(),
                    unrouted,
                    all,
                    facts.stream().map(fact -> fact.apply(peers)).toList(),
                    notProbing);
        }
    }
}
