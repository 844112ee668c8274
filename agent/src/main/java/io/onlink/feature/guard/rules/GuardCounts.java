package io.onlink.feature.guard.rules;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.status.DropReason;
import java.util.HashMap;
import java.util.Map;

/**
 * Counters of the guard since it was last written as a whole.
 *
 * @param dropped dropped packets by reason; without the reasons that the back end does not count
 * @param peers traffic of each peer by node IP; empty if not asked for, or not counted by the back end
 */
public record GuardCounts(Map<DropReason, Long> dropped, Map<Ipv4, Traffic> peers) {
    public static final GuardCounts NONE = new GuardCounts(Map.of(), Map.of());

    /** The key among the peers for all packets of direct routes, which have no node IP. */
    public static final Ipv4 DIRECT = Ipv4.ANY;

    public GuardCounts {
        dropped = Map.copyOf(dropped);
        peers = Map.copyOf(peers);
    }

    /** The sums by reason and by peer. */
    public GuardCounts plus(GuardCounts other) {
        Map<DropReason, Long> allDropped = new HashMap<>(dropped);
        other.dropped.forEach((reason, packets) -> allDropped.merge(reason, packets, Long::sum));
        Map<Ipv4, Traffic> allPeers = new HashMap<>(peers);
        other.peers.forEach((peer, traffic) -> allPeers.merge(peer, traffic, Traffic::plus));
        return new GuardCounts(allDropped, allPeers);
    }

    /** Tunnel packets that the guard accepted from a peer, and those sent to it. Bytes include the outer header. */
    public record Traffic(long receivePackets, long receiveBytes, long transmitPackets, long transmitBytes) {
        public static final Traffic NONE = new Traffic(0, 0, 0, 0);

        public Traffic plus(Traffic other) {
            return new Traffic(
                    receivePackets + other.receivePackets,
                    receiveBytes + other.receiveBytes,
                    transmitPackets + other.transmitPackets,
                    transmitBytes + other.transmitBytes);
        }
    }
}
