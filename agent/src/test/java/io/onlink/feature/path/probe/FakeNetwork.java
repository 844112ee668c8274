package io.onlink.feature.path.probe;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.PathStatus;
import io.onlink.feature.guard.rules.DroppedSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Nodes h1, h2 ... with the tunnel addresses 10.42.N.0, and a network between them in virtual time. */
final class FakeNetwork {
    /** Time after which every path of a new mesh is measured. */
    static final Duration SETTLED = Duration.ofMinutes(2);

    static final int MTU = 1480;

    private record Event(long at, long order, int node, Runnable action) {}

    private record Direction(int from, int to) {}

    private final Random random;
    private final Prober[] probers;
    private final List<List<String>> changes = new ArrayList<>();
    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::order));
    private final Map<Direction, Integer> mtus = new HashMap<>();
    private final Set<Direction> cut = new HashSet<>();
    private final Set<Direction> sendsIcmp = new HashSet<>();
    private final Set<Integer> withoutAgent = new HashSet<>();
    private final Set<Integer> paused = new HashSet<>();
    private final Map<Integer, List<DroppedSource>> dropped = new HashMap<>();
    private int tunnelMtu = MTU;
    private boolean gossipFails;
    private double loss;
    private Duration delay = Duration.ofMillis(1);
    long now = -5_000_000_000L;
    private long order;

    /** Messages by gossip: "your probes arrive here". */
    long gossipMessages;

    /** A network in which every path is measured and ok. */
    static FakeNetwork settled(int nodes, long seed) {
        FakeNetwork network = new FakeNetwork(nodes, seed);
        network.run(SETTLED);
        return network;
    }

    FakeNetwork(int nodes, long seed) {
        random = new Random(seed);
        probers = new Prober[nodes + 1];
        for (int i = 1; i <= nodes; i++) {
            probers[i] = new Prober(new Random(seed * 1000 + i), now);
            changes.add(new ArrayList<>());
            peers(i, target -> target);
        }
        changes.add(new ArrayList<>());
    }

    static Ipv4 address(int node) {
        return Ipv4.parse("10.42." + node + ".0");
    }

    static Target target(int node) {
        return Targets.of(new NodeName("h" + node), List.of(address(node)), true, true, nodeIp(node), 0);
    }

    static Ipv4 nodeIp(int node) {
        return Ipv4.parse("172.31.7." + node);
    }

    /** Tells a node of all other nodes, with changes. */
    void peers(int node, UnaryOperator<Target> change) {
        List<Target> targets = new ArrayList<>();
        for (int other = 1; other < probers.length; other++) {
            if (other != node) {
                targets.add(change.apply(target(other)));
            }
        }
        probers[node].peers(targets, tunnelMtu, now);
    }

    /** Gives all hosts and paths an MTU of 9000 bytes. */
    void jumboFrames() {
        tunnelMtu = 8980;
        for (int node = 1; node < probers.length; node++) {
            peers(node, target -> target);
        }
    }

    Prober prober(int node) {
        return probers[node];
    }

    /** From now on one node sends traffic to the other, which answers what arrives. */
    void traffic(int from, int to) {
        events.add(new Event(now + Duration.ofMillis(500).toNanos(), order++, from, () -> {
            boolean broken = cut.contains(new Direction(from, to)) || cut.contains(new Direction(to, from));
            Set<Ipv4> peer = Set.of(nodeIp(to));
            probers[from].traffic(broken ? new Flows(Set.of(), peer) : new Flows(peer, Set.of()), now);
            traffic(from, to);
        }));
    }

    /** Drops all packets from one node to the other. */
    void cut(int from, int to) {
        cut.add(new Direction(from, to));
    }

    /** Drops all packets between two nodes. */
    void cutBoth(int one, int other) {
        cut(one, other);
        cut(other, one);
    }

    /** Packets from one node get another outer source address on the way, so that the other node's guard drops them. */
    void changeSource(int from, int to, String outer) {
        cut(from, to);
        dropped.computeIfAbsent(to, node -> new ArrayList<>()).add(new DroppedSource(Ipv4.parse(outer), address(from)));
    }

    void gossipFails() {
        gossipFails = true;
    }

    /** Removes all faults that were added with methods above, and all MTU limits. */
    void repair() {
        cut.clear();
        dropped.clear();
        mtus.clear();
    }

    /** Drops packets that are larger than {@code mtu}, without an ICMP error. */
    void blackHole(int from, int to, int mtu) {
        mtus.put(new Direction(from, to), mtu);
        sendsIcmp.remove(new Direction(from, to));
    }

    /** Drops packets that are larger than {@code mtu}, with an ICMP error. */
    void limitMtu(int from, int to, int mtu) {
        mtus.put(new Direction(from, to), mtu);
        sendsIcmp.add(new Direction(from, to));
    }

    /** Drops each packet with this probability. */
    void loss(double probability) {
        loss = probability;
    }

    void delay(Duration oneWay) {
        delay = oneWay;
    }

    /** The node's host answers probes with "port unreachable". */
    void stopAgent(int node) {
        withoutAgent.add(node);
    }

    void startAgent(int node) {
        withoutAgent.remove(node);
        probers[node] = new Prober(new Random(random.nextLong()), now);
        peers(node, target -> target);
    }

    /** The node's process is stopped; packets to it wait. */
    void pause(int node) {
        paused.add(node);
    }

    void resume(int node) {
        paused.remove(node);
    }

    void run(Duration time) {
        long end = now + time.toNanos();
        while (true) {
            long next = end;
            int node = 0;
            for (int i = 1; i < probers.length; i++) {
                if (probers[i].next() - next < 0 && !paused.contains(i) && !withoutAgent.contains(i)) {
                    next = probers[i].next();
                    node = i;
                }
            }
            Event first = events.stream()
                    .filter(event -> !paused.contains(event.node()))
                    .min(Comparator.comparingLong(Event::at).thenComparingLong(Event::order))
                    .orElse(null);
            if (first != null && first.at() - next <= 0) {
                events.remove(first);
                now = Math.max(now, first.at());
                first.action().run();
            } else if (node == 0) {
                now = end;
                return;
            } else {
                now = Math.max(now, next);
                tick(node);
            }
        }
    }

    private void tick(int node) {
        if (probers[node].hasSuspects()) {
            probers[node].dropped(dropped.getOrDefault(node, List.of()), now);
        }
        for (ProbeRequest probe : probers[node].tick(now)) {
            send(node, probe.to().v4().bits() >>> 8 & 255, probers[node].packet(probe), probe.size());
        }
        recordChanges(node);
    }

    private void send(int from, int to, Packet packet, int size) {
        Direction direction = new Direction(from, to);
        int mtu = mtus.getOrDefault(direction, tunnelMtu);
        if (size > mtu && sendsIcmp.contains(direction)) {
            later(from, () -> probers[from].tooBig(address(to), mtu, now));
        } else if (to < probers.length && size <= mtu && !cut.contains(direction) && random.nextDouble() >= loss) {
            later(to, () -> arrive(from, to, packet));
        }
    }

    private void arrive(int from, int to, Packet packet) {
        if (withoutAgent.contains(to)) {
            later(from, () -> probers[from].portClosed(address(to), now));
            return;
        }
        Optional<Packet> reply = probers[to].received(address(from), packet, now);
        reply.ifPresent(r -> send(to, from, r, Packet.SMALL));
        for (NodeName peer : probers[to].missingReplies()) {
            gossipMessages++;
            int node = Integer.parseInt(peer.text().substring(1));
            if (!gossipFails) {
                later(node, () -> probers[node].heardThere(new NodeName("h" + to), now));
            }
        }
        recordChanges(to);
    }

    private void later(int node, Runnable action) {
        events.add(new Event(now + delay.toNanos(), order++, node, action));
    }

    private void recordChanges(int node) {
        probers[node].changes().forEach(path -> changes.get(node).add(path.peer() + ": " + path.text()));
    }

    /** What a node has logged of its paths, in order. */
    List<String> changes(int node) {
        return changes.get(node);
    }

    /** What a node has logged of its path to the peer, in order. */
    List<String> changes(int node, int peer) {
        return changes(node).stream()
                .filter(line -> line.startsWith("h" + peer + ":"))
                .toList();
    }

    /** What {@code onlink paths} on a node says of the path to the peer: the verdict. */
    String verdict(int node, int peer) {
        return path(node, peer).text();
    }

    PathStatus path(int node, int peer) {
        return probers[node].paths(now).stream()
                .filter(path -> path.peer().text().equals("h" + peer))
                .findFirst()
                .orElseThrow();
    }

    /** The MTU for the routes from a node to the peer, 0 for the tunnel's own. */
    int routeMtu(int node, int peer) {
        return probers[node].routeMtus().getOrDefault(new NodeName("h" + peer), -1);
    }
}
