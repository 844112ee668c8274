package io.onlink.feature.workload;

import io.onlink.core.route.plan.Carriers;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.BridgePort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the MTU of this host's workloads. A new network gets an MTU that encryption fits into. A network in use keeps
 * its MTU if that fits the unencrypted tunnel, because a bridge silently drops a frame that is too large for a port.
 *
 * <p>This class is thread-safe. Times are nanoseconds of a monotonic clock.
 */
public final class WorkloadMtu {
    /** An empty bridge keeps its MTU this long, because containers may be starting with it, as after a boot. */
    static final Duration GRACE = Duration.ofMinutes(1);

    private int present;
    private long usedAt;
    private boolean empty = true;

    /** Starts with the MTU that an earlier run has given to the workloads, or with 0. */
    WorkloadMtu(int earlier, long now) {
        this.present = earlier;
        this.usedAt = now;
    }

    /** Returns the MTU that the ports of the workloads' bridge call for. {@code fresh} is that of a new network. */
    public static int ofPorts(Network fresh, List<Link> links) throws KernelException {
        return smallest(fresh.mtu(), ports(fresh, links)).orElse(fresh.mtu());
    }

    /** Returns the MTUs of the ports of Onlink's bridge, or of the user's bridge that has this host's subnet. */
    static List<Integer> ports(Network network, List<Link> links) throws KernelException {
        for (Link link : links) {
            boolean isOurs = network.bridge().isEmpty()
                    ? link.networks().anyMatch(used -> network.pools().stream().anyMatch(used::overlaps))
                    : link.name().equals(network.bridge());
            if (isOurs && link.kind().equals("bridge")) {
                return BridgePort.mtus(link.name());
            }
        }
        return List.of();
    }

    /**
     * Returns whether a network with the MTU {@code found} may stay where a new one would get {@code fresh}. It may if
     * the difference is no more than encryption or a change of the carriers can explain.
     */
    public static boolean mayStay(int found, int fresh) {
        return Math.abs(found - fresh) <= Carriers.ENCRYPTION_ROOM;
    }

    private static Optional<Integer> smallest(int fresh, List<Integer> ports) {
        return ports.stream().filter(mtu -> mayStay(mtu, fresh)).min(Integer::compare);
    }

    /** Returns the MTU for workloads, given that of a new network. */
    synchronized int get(int fresh) {
        return mayStay(present, fresh) ? present : fresh;
    }

    /** Returns whether the ports can change the MTU. On most hosts they cannot, which saves a dump of all links. */
    synchronized boolean dependsOnPorts(int fresh, List<Link> links) {
        return present != fresh
                || links.stream()
                        .anyMatch(link -> link.mtu() != fresh
                                && mayStay(link.mtu(), fresh)
                                && !link.takesIpip()
                                && link.tunnel().device().isEmpty());
    }

    /** Returns whether the MTU of an empty bridge is due to change. */
    synchronized boolean hasExpired(int fresh, long now) {
        return present != fresh && empty && now - usedAt >= GRACE.toNanos();
    }

    /** Takes the MTUs of the bridge's ports, and returns whether the MTU for workloads has changed. */
    synchronized boolean follow(int fresh, List<Integer> ports, long now) {
        int before = get(fresh);
        Optional<Integer> inUse = smallest(fresh, ports);
        usedAt = empty ? usedAt : now;
        empty = inUse.isEmpty();
        present = inUse.orElse(hasExpired(fresh, now) ? fresh : before);
        return present != before;
    }
}
