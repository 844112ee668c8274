package io.onlink.core.status;

import io.onlink.base.inet.Ip;
import io.onlink.core.mesh.NodeName;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What probes have measured on the path to a peer, in one address family.
 *
 * @param peer node name of the peer
 * @param address the peer's tunnel address, to which the probes go
 * @param verdict the state of the path
 * @param text the verdict for people, with details
 * @param up whether small packets are answered
 * @param roundTripNanos lowest round-trip time of the last eight probes; 0 before the first measurement
 * @param loss share of the last 40 probes that were lost, 0 to 1
 * @param mtu size of the largest packet that passes to the peer, in bytes; 0 before the first measurement
 * @param carrier the name of the carrier in use, such as ipip or gre+esp
 */
public record PathStatus(
        NodeName peer,
        Ip address,
        PathVerdict verdict,
        String text,
        boolean up,
        long roundTripNanos,
        double loss,
        int mtu,
        String carrier) {
    /** Returns a copy without measurements, for a path that cannot be probed for this reason. */
    public PathStatus unknown(String reason) {
        return new PathStatus(
                peer, address, PathVerdict.NOT_PROBED, "not measured: " + reason, false, 0, 0, 0, carrier);
    }

    public PathStatus with(PathVerdict other, String words) {
        return new PathStatus(peer, address, other, words, up, roundTripNanos, loss, mtu, carrier);
    }

    /** Returns whichever of this path and {@code other} has the more serious verdict; this path in a tie. */
    public PathStatus worse(PathStatus other) {
        return other.severity() > severity() ? other : this;
    }

    public static Collection<PathStatus> worstOfEachPeer(List<PathStatus> paths) {
        Map<NodeName, PathStatus> worst = new LinkedHashMap<>();
        paths.forEach(path -> worst.merge(path.peer(), path, PathStatus::worse));
        return worst.values();
    }

    /** Ranks the verdict: 0 is ok, 1 not probed, 2 loses large packets, 3 lossy, and 4 any other fault. */
    public int severity() {
        return switch (verdict) {
            case OK -> 0;
            case NOT_PROBED -> 1;
            case BLACK_HOLE -> 2;
            case LOSSY -> 3;
            default -> 4;
        };
    }

    /** Returns whether the path is known to be broken. A path that has not been probed is neither up nor down. */
    public boolean down() {
        return !up && verdict != PathVerdict.NOT_PROBED;
    }

    /** Returns the round-trip time as text, such as "0.4 ms"; a dash before the first measurement. */
    public String roundTrip() {
        return roundTripNanos == 0 ? "-" : String.format(Locale.ROOT, "%.1f ms", roundTripNanos / 1e6);
    }

    /** Returns a line for users: peer, round-trip time, loss, MTU, carrier unless it is IPIP, and verdict. */
    @Override
    public String toString() {
        String by = carrier.equals("ipip") ? "" : " by " + carrier;
        if (verdict == PathVerdict.NOT_PROBED && roundTripNanos == 0) {
            return peer + " " + address + by + ": " + text;
        }

        return String.format(
                Locale.ROOT,
                "%s %s rtt %s loss %.0f%% mtu %s%s: %s",
                peer,
                address,
                roundTrip(),
                loss * 100,
                mtu == 0 ? "-" : Integer.toString(mtu),
                by,
                text);
    }
}
