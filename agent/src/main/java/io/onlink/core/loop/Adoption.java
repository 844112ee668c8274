package io.onlink.core.loop;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.Deadline;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.linux.model.Dump;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Protects the routes that the previous run has left in the kernel. A new run does not know all members yet, and even its first complete view can be
 * too small. So until {@code hold} after that view, it deletes only the routes whose claim it has seen itself.
 *
 * <p>For the loop's thread; times are nanoseconds of a monotonic clock.
 */
final class Adoption {
    private final Deadline end = new Deadline();

    /** The destinations that a member has claimed in this run. */
    private final Set<Prefix> claimed = new HashSet<>();

    private boolean active = true;

    /** How many hosts the protected routes lead to, while the view is incomplete. */
    private int hosts;

    boolean isActive() {
        return active;
    }

    /** Sets the time that is left. */
    void endAfter(Duration delay, long now) {
        if (active) {
            end.cancel();
            end.within(delay, now);
        }
    }

    /** Leaves at least this much time. */
    void extend(Duration least, long now) {
        if (end.until(now) < least.toNanos()) {
            endAfter(least, now);
        }
    }

    long untilEnd(long now) {
        return end.until(now);
    }

    /**
     * Ends the protection if its time is up, and returns whether it did.
     *
     * @param keyDeleted shortens the time, because a protected route may lead to a host that has only the deleted key
     * @param mayEnd given the number of hosts that would lose their routes. If it says no, it is asked again later
     */
    boolean endIfDue(boolean keyDeleted, IntPredicate mayEnd, long now) {
        if (active && keyDeleted) {
            end.within(KeyProofs.GRACE, now);
        }
        if (!end.take(now)) {
            return false;
        }
        if (!mayEnd.test(hosts)) {
            end.within(KeyProofs.GRACE, now);
            return false;
        }
        active = false;
        claimed.clear();
        return true;
    }

    /** The routes to these peers belong to this run, also those that they get while they are absent. */
    void claim(Stream<Peer> peers) {
        if (active) {
            peers.forEach(peer -> {
                claimed.addAll(peer.destinations());
                peer.subnets().forEach(subnet -> claimed.add(subnet.tunnelPrefix()));
            });
        }
    }

    boolean protects(Prefix dst) {
        return active && !claimed.contains(dst);
    }

    /** Leaves out the peers that claim a subnet whose protected route leads to another host. That host may not have been heard yet. */
    PeerView withoutConflicts(PeerView view, Dump dump) {
        if (!active) {
            return view;
        }
        Map<Prefix, Ipv4> gateways = new HashMap<>();
        dump.table().routes().stream()
                .filter(route -> protects(route.dst()))
                .forEach(route -> gateways.put(route.dst(), route.gateway()));
        hosts = Set.copyOf(gateways.values()).size();
        List<Peer> peers = view.peers().stream()
                .filter(peer -> peer.subnets().stream()
                        .map(gateways::get)
                        .allMatch(gateway -> gateway == null || gateway.equals(peer.nodeIp())))
                .toList();
        return new PeerView(peers, view.rejections(), view.lans());
    }
}
