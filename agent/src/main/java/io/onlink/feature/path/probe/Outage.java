package io.onlink.feature.path.probe;

import io.onlink.core.status.PathVerdict;
import java.util.concurrent.TimeUnit;

/** Probes in a row that a peer has not answered, and the most likely reason. */
final class Outage {
    /** What the peer reports by gossip counts for this long, or for three probe intervals if that is longer. */
    private static final long REPORT_VALID = TimeUnit.SECONDS.toNanos(60);

    private int losses;
    private int silentAfter = LossWindow.SILENT;

    /** A verdict needs lost probes that are this far apart: 3 s or more. Gossip has that time to find that the peer's agent is silent. */
    private long verdictSpan;

    private boolean lasting;

    /** Whether the peer has reported that its probes fail too. */
    private boolean failsThere;

    private long since;
    private long probeInterval;
    private String guardReason = "";

    /**
     * Counts a lost probe.
     *
     * @param sentAt when it was sent
     * @param silentAfter losses in a row that make the peer silent; read at the first loss only
     * @param extra more losses that are needed, without more time
     */
    void lost(long sentAt, int silentAfter, int extra) {
        if (losses == 0) {
            this.silentAfter = silentAfter + extra;
            verdictSpan = TimeUnit.SECONDS.toNanos(silentAfter - 2L);
            since = sentAt;
        }
        losses++;
        lasting = sentAt - since >= verdictSpan;
    }

    void end() {
        losses = 0;
        failsThere = false;
        guardReason = "";
    }

    int losses() {
        return losses;
    }

    /** Whether the latest probe was lost. */
    boolean isSuspected() {
        return losses > 0;
    }

    /** How many more losses are needed until the path {@link #hasFailed}. */
    int missingLosses() {
        return silentAfter - losses;
    }

    /** Whether enough probes were lost to try other carriers. */
    boolean hasFailed() {
        return losses >= silentAfter;
    }

    /** Whether the path has failed for long enough to call the peer silent. */
    boolean isConfirmed() {
        return hasFailed() && lasting;
    }

    void failsThere() {
        failsThere = true;
    }

    /** Whether the path fails for both ends. So both agents run, and the cause is in the network. */
    boolean isMutual() {
        return hasFailed() && failsThere && guardReason.isEmpty();
    }

    /** Why this host's packet guard drops the peer's packets; empty if it does not. */
    void guardReason(String reason) {
        guardReason = reason;
    }

    /** The field {@code heard} of the next probe. */
    int heardField(LastHeard lastHeard, long now) {
        return guardReason.isEmpty() ? lastHeard.tenthsAgo(now) : Packet.GUARD_DROPS;
    }

    void probeInterval(long nanos) {
        probeInterval = nanos;
    }

    /** The most likely reason for a confirmed outage. */
    PathVerdict verdict(boolean alive, LastHeard lastHeard, long now) {
        if (!guardReason.isEmpty()) {
            return PathVerdict.GUARD_DROPS;
        }
        if (!alive) {
            return PathVerdict.AGENT_SILENT;
        }
        if (lastHeard.heardSince(since, now)) {
            return lastHeard.peerGuardDrops() ? PathVerdict.GUARD_DROPS : PathVerdict.ONE_WAY;
        }
        boolean arrivesThere = lastHeard.peerHeardSince(since, now, Math.max(REPORT_VALID, 3 * probeInterval));
        return arrivesThere ? PathVerdict.ONE_WAY : PathVerdict.PROTOCOL_4_DROPPED;
    }

    /** Details of the verdicts {@code guard_drops} and {@code one_way}. */
    String text(PathVerdict verdict, LastHeard lastHeard, long now) {
        if (verdict == PathVerdict.GUARD_DROPS) {
            return "guard drops: "
                    + (guardReason.isEmpty()
                            ? "the peer's packet guard drops our packets; run 'onlink paths' there"
                            : guardReason);
        }
        if (!lastHeard.heardSince(since, now)) {
            return "one way only: our packets reach it, but its packets do not arrive here";
        }
        return lastHeard.peerHeardSince(since)
                ? "one way only: its probes arrive here, but its replies do not"
                : "one way only: its packets arrive here, but ours do not reach it";
    }
}
