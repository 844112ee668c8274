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
 * all members yet, and even its first complete list of members can lack some. So until the time {@code hold} after that
 * list, the run deletes only routes whose claim it has seen itself.
 *
 * <p>Only the loop's thread uses this class. Times are nanoseconds of a monotonic clock.
 */
final class Adoption {
    private final Deadline end = new Deadline();

    /** The route destinations that a peer has claimed since this agent started. Passes may delete their routes. */
    private final Set<Prefix> claimed = new HashSet<>();

    private boolean active = true;

    /** The number of hosts to which the previous run's routes lead, counting only routes not yet claimed again. */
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
     * Lets passes delete the previous run's routes if the time to keep them is up. Returns whether this call did so.
     *
     * @param keyDeleted whether a mesh key was deleted. That shortens the time, because a kept route may lead to a host
     *     that has only the deleted key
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

    /** Lets passes delete the previous run's routes to these peers' destinations and tunnel addresses. */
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
     * Returns {@code view} without the peers that claim a subnet which a route kept from the previous run sends to
     * another host. Gossip may not have heard that other host yet. {@code dump} has the kernel's present routes.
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
