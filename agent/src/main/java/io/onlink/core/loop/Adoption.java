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
 * Keeps the routes that the previous run has left in the kernel from being deleted too early. A new run does not know
 * all members yet, and even its first complete list of members can lack some. So the routes are kept for the time
 * {@code hold} after that list. A route is exempt once this run has seen a peer claim its destination.
 *
 * <p>Only the loop's thread uses this class. Times are nanoseconds of a monotonic clock.
 */
final class Adoption {
    private final Deadline end = new Deadline();

    /** The route destinations that a peer has claimed since this agent started. Passes may delete their routes. */
    private final Set<Prefix> claimed = new HashSet<>();

    private boolean active = true;

    /** The number of hosts to which routes of the previous run are still kept. */
    private int hosts;

    boolean isActive() {
        return active;
    }

    /** Keeps the previous run's routes only until {@code delay} from now, in place of any other deadline. */
    void endAfter(Duration delay, long now) {
        if (active) {
            end.cancel();
            end.within(delay, now);
        }
    }

    /** Keeps the previous run's routes for at least the time {@code least} from now, if they are still kept. */
    void extend(Duration least, long now) {
        if (end.until(now) < least.toNanos()) {
            endAfter(least, now);
        }
    }

    long untilEnd(long now) {
        return end.until(now);
    }

    /**
     * Stops keeping the previous run's routes if their deadline has passed. Returns whether this call did so.
     *
     * @param keyDeleted whether a mesh key was deleted. That moves the deadline closer, because a kept route may lead
     *     to a host that has only the deleted key
     * @param mayEnd decides by the number of hosts that would lose their routes. False postpones the deadline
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

    /** Marks these peers' destinations and tunnel addresses as claimed, so passes may delete old routes to them. */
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
     * Returns {@code view} without each peer whose subnet this agent's last run has routed to another host. That host
     * may still own the subnet, if gossip has only not heard of it yet. {@code dump} has the kernel's present routes.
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
