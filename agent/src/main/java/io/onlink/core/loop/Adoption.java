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
 * Protects the routes that the previous run has left in the kernel. A new run does not know all members yet, and even
 * its first complete list of members can lack some. So until the time {@code hold} after that list, the run deletes
 * only routes whose claim it has seen itself.
 *
 * <p>Only the loop's thread uses this class. Times are nanoseconds of a monotonic clock.
 */
final class Adoption {
    private final Deadline end = new Deadline();

    /** The destinations that a member has claimed in this run. */
    private final Set<Prefix> claimed = new HashSet<>();

    private boolean active = true;

    /** The number of hosts that the protected routes lead to. It is updated until gossip knows all members. */
    private int hosts;

    boolean isActive() {
        return active;
    }

    /** Lets the protection of the old routes end after {@code delay}, in place of any other deadline. */
    void endAfter(Duration delay, long now) {
        if (active) {
            end.cancel();
            end.within(delay, now);
        }
    }

    /** Postpones the end of the protection if less than {@code least} is left. */
    void extend(Duration least, long now) {
        if (end.until(now) < least.toNanos()) {
            endAfter(least, now);
        }
    }

    long untilEnd(long now) {
        return end.until(now);
    }

    /**
     * Ends the protection of the old routes if its time is up. Returns whether this call has ended it.
     *
     * @param keyDeleted whether a mesh key was deleted. That shortens the time, because a protected route may lead to a
     *     host that has only the deleted key
     * @param mayEnd gets the number of hosts that would lose their routes. If it returns false, it is asked again later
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

    /** Stops protecting the routes to these peers, including the routes that they get while they are absent. */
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

    /**
     * Returns {@code view} without the peers that claim a subnet whose protected route leads to another host. Gossip
     * may not have heard that other host yet.
     */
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
