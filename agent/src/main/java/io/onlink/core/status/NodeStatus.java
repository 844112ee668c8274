package io.onlink.core.status;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.mesh.member.Silence;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of a node at one time. The pages of the agent are functions of this value.
 *
 * @param ready whether the tunnel is up, the view is complete, and routes, masquerading and CNI file are in place. One
 *     broken peer does not change it. If it is false, there is an error among the problems
 * @param peers ordered by name
 * @param refused the claims that get no route
 * @param unrouted why subnets of peers have no route
 * @param problems all of them, also those that another one explains
 * @param notProbing why no peer is probed; empty if they are
 */
public record NodeStatus(
        Self self,
        boolean ready,
        boolean viewComplete,
        List<PeerStatus> peers,
        List<Rejection> refused,
        Map<Prefix, String> unrouted,
        List<Problem> problems,
        List<Line> facts,
        String notProbing) {
    /**
     * This node.
     *
     * @param subnets none as long as the agent looks for one
     * @param encrypt the setting: off, prefer or require
     */
    public record Self(String name, Ipv4 nodeIp, List<Prefix> subnets, String version, String encrypt) {}

    /** A fact that is no problem. */
    public record Line(String label, String text) {}

    /** The problems that no other one explains, the most important one first. */
    public List<Problem> causes() {
        return Problem.causesAmong(problems);
    }

    /** The number of those that are no notes. */
    public long errors() {
        return causes().stream().filter(problem -> !problem.isNote()).count();
    }

    /** The names of this host and of its peers. */
    public List<NodeName> names() {
        return Stream.concat(
                        Stream.of(new NodeName(self.name)),
                        peers.stream().map(one -> one.peer().name()))
                .toList();
    }

    /** Whether a person means this host by the word; see {@link NodeName#called}. */
    public boolean isSelf(String word) {
        return NodeName.called(word, names()).equals(List.of(new NodeName(self.name)));
    }

    /** The only peer with this name, first label, node IP, or address behind shared NAT. */
    public Optional<PeerStatus> peer(String word) {
        List<NodeName> called = NodeName.called(word, names());
        return peers.stream()
                .filter(one -> called.equals(List.of(one.peer().name()))
                        || one.peer().nodeIp().toString().equals(word))
                .findFirst()
                .or(() -> behindNatAt(word));
    }

    private Optional<PeerStatus> behindNatAt(String address) {
        List<PeerStatus> found = peers.stream()
                .filter(one -> one.peer().hostAddress().shown().toString().equals(address))
                .toList();
        return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
    }

    /** The same status without the other peers. */
    public NodeStatus only(PeerStatus peer) {
        return new NodeStatus(self, ready, viewComplete, List.of(peer), refused, unrouted, problems, facts, notProbing);
    }

    /** All measured paths, IPv4 first. */
    public List<PathStatus> paths() {
        return peers.stream()
                .flatMap(peer -> peer.paths().stream())
                .sorted(Comparator.comparing(path -> path.address().family()))
                .toList();
    }

    /** Collects what each part of the agent knows. */
    public static final class Builder {
        private final Self self;
        private final boolean thorough;
        private final List<Problem> problems = new ArrayList<>();
        private final List<Line> facts = new ArrayList<>();
        private final Map<NodeName, List<PeerStatus.Route>> routes = new HashMap<>();
        private final Map<NodeName, List<PathStatus>> paths = new HashMap<>();
        private final Map<NodeName, PairStatus> pairs = new HashMap<>();
        private final Map<Prefix, String> unrouted = new HashMap<>();
        private PeerView view = PeerView.EMPTY;
        private Map<NodeName, Silence> silent = Map.of();
        private boolean viewComplete;
        private boolean ready = true;
        private String notProbing = "the agent is starting";

        /** {@code thorough} means that a person asks, so that it is worth reading the kernel for details. */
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

        public void readyIf(boolean condition) {
            ready &= condition;
        }

        public void fact(String label, String text) {
            facts.add(new Line(label, Problem.printable(text)));
        }

        public void problem(Problem problem) {
            problems.add(problem);
        }

        /** Sets the peers. What is added about other nodes is left out. */
        public void view(PeerView peers, boolean complete, Map<NodeName, Silence> silent) {
            view = peers;
            viewComplete = complete;
            this.silent = silent;
        }

        public void route(NodeName peer, PeerStatus.Route route) {
            routes.computeIfAbsent(peer, any -> new ArrayList<>(1)).add(route);
        }

        public void unrouted(Prefix subnet, String reason) {
            unrouted.put(subnet, reason);
        }

        /** Sets the measured paths, or says why there are none. */
        public void paths(List<PathStatus> all, String whyNone) {
            all.forEach(path -> paths.computeIfAbsent(path.peer(), any -> new ArrayList<>(1))
                    .add(path));
            notProbing = whyNone;
        }

        public void encryption(NodeName peer, PairStatus pair) {
            pairs.put(peer, pair);
        }

        public NodeStatus build() {
            List<Problem> all = new ArrayList<>(problems);
            if (!ready && all.stream().allMatch(Problem::isNote)) {
                all.add(Code.STARTING.error("starting").advise("ask again in a few seconds"));
            }
            List<PeerStatus> peers = view.peers().stream()
                    .map(peer -> new PeerStatus(
                            peer,
                            Optional.ofNullable(silent.get(peer.name())),
                            routes.getOrDefault(peer.name(), List.of()),
                            paths.getOrDefault(peer.name(), List.of()),
                            Optional.ofNullable(pairs.get(peer.name()))))
                    .toList();
            return new NodeStatus(
                    self, ready, viewComplete, peers, view.rejections(), unrouted, all, facts, notProbing);
        }
    }
}
