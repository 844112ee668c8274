package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.GossipIo.Answer;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.linux.model.Outer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Model of the underlay. It can lose, delay, reorder and duplicate packets. Each direction of each pair of hosts can be
 * cut.
 */
final class Network {
    /** Longest datagram in bytes. Longer messages use a stream, which repeats lost data. */
    private static final int MAX_DATAGRAM = 1300;

    /** Approximate size of a member without its payload, in bytes. */
    private static final int MEMBER_SIZE = 50;

    private static final long MIN_DELAY = VirtualTime.MILLI / 10;

    private final World world;
    private final SplittableRandom random;
    private final int[][] cuts;
    private final HealthTimer[][] paths;
    private final List<Filter> filters = new ArrayList<>();
    private final HealthTimer[][] unfiltered;

    /** A firewall that drops one kind of packet in one direction. */
    record Filter(SimHost from, SimHost to, Outer drops) {}

    /** Healthy while loss and delay are within the limits of {@link Invariants}. */
    final HealthTimer withinLimits = new HealthTimer(true);

    /** Healthy while at most 5 % of packets are lost. At 20 %, one in 200 probes of a living host gets no answer. */
    final HealthTimer lowLoss = new HealthTimer(true);

    /** The same, but one uplink may have a queue. */
    final HealthTimer losesNoRoute = new HealthTimer(true);

    /** Longest one-way delay without a fault, in nanoseconds: that of a LAN, or in one run of four that between regions. */
    final long usualDelay;

    /** How long the packets of each host wait in its uplink, in nanoseconds. */
    private final long[] queues;

    private double loss;
    private double duplication;
    private long maxDelay;

    Network(World world, int hosts) {
        this.world = world;
        this.random = world.random().split();
        this.usualDelay = (world.plan().seed() % 4 == 3 ? 50 : 2) * VirtualTime.MILLI;
        this.maxDelay = usualDelay;
        this.cuts = new int[hosts + 1][hosts + 1];
        this.queues = new long[hosts + 1];
        this.paths = new HealthTimer[hosts + 1][hosts + 1];
        this.unfiltered = new HealthTimer[hosts + 1][hosts + 1];
        for (int a = 1; a <= hosts; a++) {
            for (int b = a + 1; b <= hosts; b++) {
                paths[a][b] = new HealthTimer(true);
                paths[b][a] = paths[a][b];
                unfiltered[a][b] = new HealthTimer(true);
                unfiltered[b][a] = unfiltered[a][b];
            }
        }
    }

    /** Sets the shares of lost and duplicated packets, from 0 to 1, and the longest one-way delay in nanoseconds. */
    void setQuality(double lost, double duplicated, long delay) {
        loss = lost;
        duplication = duplicated;
        maxDelay = delay;
        updateQuality();
    }

    /** From now on, each packet of this host waits for so many nanoseconds. */
    void setQueue(SimHost host, long nanos) {
        queues[host.number] = nanos;
        updateQuality();
    }

    boolean hasQueue() {
        return Arrays.stream(queues).anyMatch(nanos -> nanos > 0);
    }

    /** A queue delays gossip beyond the limits, but must cost no route. */
    private void updateQuality() {
        boolean queue = hasQueue();
        boolean fast = maxDelay <= 300 * VirtualTime.MILLI;
        withinLimits.set(fast && !queue && loss <= 0.2, world.time().now());
        lowLoss.set(fast && !queue && loss <= 0.05, world.time().now());
        losesNoRoute.set(
                loss <= 0.05 && (queue ? maxDelay == usualDelay : fast),
                world.time().now());
    }

    /** Cuts one direction. Cuts add up: each needs its own {@link #restore}. */
    void cut(SimHost from, SimHost to) {
        cuts[from.number][to.number]++;
        updatePath(from, to);
    }

    void restore(SimHost from, SimHost to) {
        cuts[from.number][to.number]--;
        updatePath(from, to);
    }

    /** Filters add up too: each needs its own {@link #remove}. */
    void add(Filter filter) {
        filters.add(filter);
        unfiltered(filter.from, filter.to).set(false, world.time().now());
    }

    void remove(Filter filter) {
        filters.remove(filter);
        HealthTimer pair = unfiltered(filter.from, filter.to);
        pair.set(
                filters.stream().noneMatch(other -> unfiltered(other.from, other.to) == pair),
                world.time().now());
    }

    /** Healthy while there is no filter between two hosts. Gossip passes all filters. */
    HealthTimer unfiltered(SimHost a, SimHost b) {
        return unfiltered[a.number][b.number];
    }

    /** Whether such packets get from one host to the other. Ignores random loss. */
    boolean carries(SimHost from, SimHost to, Outer outer) {
        HomeRouters routers = world.routers();
        if (routers.separate(from, to)
                && !(outer.equals(Outer.WIREGUARD) && (routers.home(from) == 0 || routers.home(to) == 0))) {
            return false;
        }
        return isOpen(from, to) && (filters.isEmpty() || !filters.contains(new Filter(from, to, outer)));
    }

    /** Delivers a packet whose way is open, unless it is lost at random. */
    void afterLossAndDelay(SimHost from, Runnable arrival) {
        if (random.nextDouble() >= loss) {
            world.time().in(delay(from), arrival);
        }
    }

    /** Called when the power or the link of a host has changed. */
    void hostChanged(SimHost host) {
        world.hosts().stream().filter(other -> other != host).forEach(other -> updatePath(host, other));
    }

    /** Called when a host has a new address. Its peers need time to learn it. */
    void addressChanged(SimHost host) {
        world.hosts().stream()
                .filter(other -> other != host)
                .forEach(other -> path(host, other).restart(world.time().now()));
    }

    private void updatePath(SimHost a, SimHost b) {
        boolean clear = isOpen(a, b) && isOpen(b, a);
        paths[a.number][b.number].set(clear, world.time().now());
    }

    /** The health of the path between two hosts, both directions together. */
    HealthTimer path(SimHost a, SimHost b) {
        return paths[a.number][b.number];
    }

    /** Whether all paths between hosts with power have been open for that time, with low loss. */
    boolean isConnectedFor(long length) {
        long now = world.time().now();
        if (lowLoss.healthyFor(now) < length) {
            return false;
        }
        List<SimHost> on = world.hosts().stream().filter(host -> host.power).toList();
        return on.stream()
                .allMatch(a -> on.stream().allMatch(b -> a == b || path(a, b).healthyFor(now) >= length));
    }

    boolean isOpen(SimHost from, SimHost to) {
        return from.power && to.power && from.linkUp && to.linkUp && cuts[from.number][to.number] == 0;
    }

    /** Sends a message. {@code as} identifies the sending run of the agent. */
    void send(SimHost from, Contact as, Contact to, Message message) {
        int size = size(message);
        boolean stream = size > MAX_DATAGRAM;
        world.time().addToHash(((long) from.number << 40) + ((long) to.ip().bits() << 16) + size);
        send(from, to.ip(), stream, target -> target.receive(to, as, message));
    }

    /** Sends a datagram other than gossip. {@code arrival} runs for each copy that arrives. */
    void send(SimHost from, Ipv4 to, Consumer<SimHost> arrival) {
        send(from, to, false, arrival);
    }

    private void send(SimHost from, Ipv4 to, boolean stream, Consumer<SimHost> arrival) {
        SimHost target = host(to);
        if (target == null || target == from || !isOpen(from, target) || (!stream && random.nextDouble() < loss)) {
            return;
        }
        deliver(from, target, stream, arrival);
        if (!stream && duplication > 0 && random.nextDouble() < duplication) {
            deliver(from, target, false, arrival);
        }
    }

    private void deliver(SimHost from, SimHost target, boolean stream, Consumer<SimHost> arrival) {
        long delay = delay(from);
        world.time().in(stream ? 3 * delay : delay, () -> {
            if (isOpen(from, target)) {
                arrival.accept(target);
            }
        });
    }

    /** The host that has the address. */
    @Nullable
    SimHost host(Ipv4 ip) {
        int number = SimHost.number(ip);
        boolean any = number > 0 && number <= world.hosts().size();
        SimHost host = any ? world.hosts().get(number - 1) : null;
        return host != null && host.ip.equals(ip) ? host : null;
    }

    /** The result of one SYN; empty for silence. ICMP errors of routers count as silence. */
    Optional<Answer> syn(SimHost from, Ipv4 address) {
        world.routers().refusePlaceholder(from, address);
        SimHost target = host(address);
        if (!from.linkUp) {
            return Optional.of(Answer.NOT_SENT);
        }
        boolean silent = target == null || !answers(from, target) || random.nextDouble() < 1 - (1 - loss) * (1 - loss);
        return silent ? Optional.empty() : Optional.of(Answer.ACCEPTED_OR_REFUSED);
    }

    /** Whether the peer's kernel can answer the host on the underlay. Ignores random loss. */
    boolean answers(SimHost host, SimHost peer) {
        return peer.power && isOpen(host, peer) && isOpen(peer, host);
    }

    /** Whether the peer's kernel can answer the host through the tunnel. A route to the host's tunnel address is enough. Ignores random loss. */
    boolean answersThroughTunnel(SimHost host, SimHost peer) {
        return (world.plan().broken() || answers(host, peer))
                && Stream.of(host.subnet(), host.subnet().tunnelPrefix())
                        .anyMatch(source -> peer.guard.passes(host.ip, source)
                                && host.ip.equals(peer.kernel.gateways().get(source)))
                && (!world.plan().hasCarriers() || world.packets().isAnswered(host, peer));
    }

    long roundTrip(SimHost from, Ipv4 address) {
        return delay(from) + delay(Objects.requireNonNull(host(address)));
    }

    private long delay(SimHost from) {
        return queues[from.number] + random.nextLong(MIN_DELAY, maxDelay);
    }

    static boolean needsStream(Message message) {
        return size(message) > MAX_DATAGRAM;
    }

    private static int size(Message message) {
        if (message instanceof Message.Ping ping) {
            return 10 + sum(ping.news());
        } else if (message instanceof Message.Ack ack) {
            return 20 + sum(ack.news());
        } else if (message instanceof Message.News news) {
            return 5 + sum(news.news());
        } else if (message instanceof Message.Digest digest) {
            return 100 + 8 * digest.hashes().size();
        } else if (message instanceof Message.Records records) {
            return 15 + sum(records.members());
        }
        return 30;
    }

    private static int sum(List<Member> members) {
        int sum = 0;
        for (Member member : members) {
            sum += MEMBER_SIZE + member.payload().size();
        }
        return sum;
    }
}
