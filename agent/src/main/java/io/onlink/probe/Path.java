package io.onlink.probe;

import io.onlink.inet.Ip;
import io.onlink.mesh.NodeName;
import io.onlink.route.SharedIpip;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * The measured path to a peer.
 *
 * @param peer node name of the peer
 * @param address its tunnel address
 * @param verdict the state of the path
 * @param text the verdict for people, with details
 * @param up whether small packets are answered
 * @param roundTripNanos smoothed round-trip time; 0 before the first measurement
 * @param loss share of the last {@value LossWindow#SIZE} probes that were lost, 0 to 1
 * @param mtu size of the largest packet that passes to the peer, in bytes; 0 before the first measurement
 * @param carrier such as ipip or gre+esp; empty if it is unknown
 */
public record Path(
        NodeName peer,
        Ip address,
        PathVerdict verdict,
        String text,
        boolean up,
        long roundTripNanos,
        double loss,
        int mtu,
        String carrier) {
    /** With an unknown carrier. */
    public Path(
            NodeName peer,
            Ip address,
            PathVerdict verdict,
            String text,
            boolean up,
            long roundTripNanos,
            double loss,
            int mtu) {
        this(peer, address, verdict, text, up, roundTripNanos, loss, mtu, "");
    }

    /** The same path without measurements, because nothing can be measured now. */
    public Path unknown(String reason) {
        return new Path(peer, address, PathVerdict.NOT_PROBED, "not measured: " + reason, false, 0, 0, 0, carrier);
    }

    /** One line: peer, round-trip time, loss, MTU, the carrier unless it is plain IPIP, verdict. */
    @Override
    public String toString() {
        String by = carrier.isEmpty() || carrier.equals(SharedIpip.FORMAT.name()) ? "" : " by " + carrier;
        if (verdict == PathVerdict.NOT_PROBED && roundTripNanos == 0) {
            return peer + " " + address + by + ": " + text;
        }
        String roundTrip = roundTripNanos == 0
                ? "-"
                : String.format(Locale.ROOT, "%.1f ms", roundTripNanos / (double) TimeUnit.MILLISECONDS.toNanos(1));
        return String.format(
                Locale.ROOT,
                "%s %s rtt %s loss %.0f%% mtu %s%s: %s",
                peer,
                address,
                roundTrip,
                loss * 100,
                mtu == 0 ? "-" : Integer.toString(mtu),
                by,
                text);
    }
}
