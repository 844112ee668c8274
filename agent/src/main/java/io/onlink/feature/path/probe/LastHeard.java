package io.onlink.feature.path.probe;

import java.util.concurrent.TimeUnit;

/**
 * When this node last received something from a peer through the tunnel, and when the peer last received something from
 * this node. The second comes from the peer: each of its probes says it, and after an outage gossip does.
 */
final class LastHeard {
    /** A probe from the peer proves for at least this long that its packets arrive here. */
    private static final long MIN_FRESH = TimeUnit.SECONDS.toNanos(30);

    /** It also does so for this many of the peer's probe intervals, which are long in a large mesh. */
    private static final int FRESH_INTERVALS = 3;

    /** With each probe that comes sooner, the estimated probe interval shrinks by at most 1/16. */
    private static final int SHRINK = 16;

    /** A packet that arrives this soon after the start of an outage may have been sent before it. */
    private static final long IN_FLIGHT = TimeUnit.SECONDS.toNanos(1);

    /** Replies that the peer misses in a row before gossip tells it that its probes arrive here. */
    private static final int MISSED_REPLIES = 3;

    private static final long TENTH = TimeUnit.MILLISECONDS.toNanos(100);

    private boolean heard;
    private long heardAt;
    private boolean peerHeard;
    private long peerHeardAt;
    private boolean peerGuardDrops;
    private boolean replied;
    private long repliedAt;
    private long probeInterval;
    private int missedReplies;

    void heard(long now) {
        heard = true;
        heardAt = now;
    }

    /**
     * Records a probe from the peer, which is answered now.
     *
     * @param tenths its field {@code heard}
     * @param round nanoseconds in which a node of this mesh probes all its peers: the longest interval without a fault
     */
    void probedByPeer(int tenths, long now, long round) {
        long interval = replied ? Math.min(now - repliedAt, round) : round;
        probeInterval = Math.max(interval, probeInterval - probeInterval / SHRINK);
        peerGuardDrops = tenths == Packet.GUARD_DROPS;
        boolean ever = tenths != Packet.NEVER && !peerGuardDrops;
        if (ever) {
            peerHeard(now - tenths * TENTH);
        }
        boolean missed = replied && (!ever || now - tenths * TENTH - repliedAt < -IN_FLIGHT);
        missedReplies = missed && !peerGuardDrops ? missedReplies + 1 : 0;
        replied = true;
        repliedAt = now;
    }

    /** The peer reports that it received something from this node at that time. */
    void peerHeard(long at) {
        peerHeard = true;
        peerHeardAt = at;
    }

    /** Whether the peer's probes arrive here but the replies do not arrive there. Only gossip can tell the peer so. */
    boolean peerMissesReplies() {
        return missedReplies >= MISSED_REPLIES;
    }

    /** Whether the peer reports that its packet guard drops this node's packets. */
    boolean peerGuardDrops() {
        return peerGuardDrops;
    }

    /** Tenths of a second since the peer was heard, as the field {@code heard} of a packet has it. */
    int tenthsAgo(long now) {
        long tenths = (now - heardAt) / TENTH;
        return heard && tenths < Packet.GUARD_DROPS ? (int) tenths : Packet.NEVER;
    }

    boolean ever() {
        return heard;
    }

    /** Whether packets from the peer still arrive although it has answered no probe since {@code outage}. */
    boolean heardSince(long outage, long now) {
        return heard
                && heardAt - outage > IN_FLIGHT
                && now - heardAt < Math.max(MIN_FRESH, FRESH_INTERVALS * probeInterval);
    }

    /** Whether the peer reports that it received something from this node since {@code outage}. */
    boolean peerHeardSince(long outage) {
        return peerHeard && peerHeardAt - outage > IN_FLIGHT;
    }

    /** The same, and within the last {@code nanos}. */
    boolean peerHeardSince(long outage, long now, long nanos) {
        return peerHeardSince(outage) && now - peerHeardAt < nanos;
    }
}
