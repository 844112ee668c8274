package io.onlink.core.gossip.swim;

import java.util.concurrent.TimeUnit;

/** The protocol's intervals and timeouts, in nanoseconds, and arithmetic on times of one monotonic clock. */
final class Timing {
    static final long NEVER = Long.MAX_VALUE;

    /** SWIM's protocol period: each member probes its successor on the ring once in this time. */
    static final long PROBE_INTERVAL = millis(1000);

    /** No ack for this long after the first ping: ask other members to ping the target (SWIM section 3.1). */
    static final long PROBE_TIMEOUT = millis(500);

    /**
     * Between two pings of one probe; the second ping waits twice as long. With 20 % packet loss, one probe in 2,000 of a
     * live member fails. With a single ping it would be one in 14.
     */
    static final long PING_RESEND = millis(100);

    /** No ack for this long, direct or indirect: the target becomes a suspect. */
    static final long SUSPECT_AFTER = millis(850);

    /** How long a helper waits for the target's ack before it sends a nack. */
    static final long NACK_AFTER = millis(300);

    /** Minimum suspicion timeout with up to ten members; it grows with the decimal logarithm of their number. */
    static final long SUSPICION_MIN = millis(850);

    /** Maximum suspicion timeout, without confirmations, as a multiple of the minimum. */
    static final int SUSPICION_MAX_FACTOR = 5;

    /** A member that is to confirm a suspicion pings the suspect for this long before it does. */
    static final long CONFIRM_AFTER = millis(600);

    /** Between two pings of a suspect before this member has confirmed the suspicion. */
    static final long CONFIRM_PING = millis(100);

    /** Between two pings of a suspect after this member has confirmed, until the suspicion ends. */
    static final long SUSPECT_PING = millis(400);

    /** Minimum interval between two rounds of pings that verify what others say about a member. */
    static final long VERIFY = millis(100);

    /** Between two gossip rounds. */
    static final long GOSSIP_INTERVAL = millis(200);

    /** Between two gossip rounds while a broadcast is new. */
    static final long URGENT_GOSSIP_INTERVAL = millis(20);

    /** A tick that is later than this means that this process was paused. */
    static final long STALL = millis(150);

    /** After a pause, the time to read the messages that arrived meanwhile. */
    static final long CATCH_UP = millis(300);

    /** After a longer pause, this node may have missed members that left or came back. */
    static final long LONG_STALL = millis(5000);

    /** After a long pause, the time for news about such members to arrive. */
    static final long SETTLING = millis(2000);

    /**
     * After a long pause, the maximum time in which this node does not tell others about members it has not heard of since.
     * It is longer than declaring them dead takes.
     */
    static final long UNCONFIRMED = millis(30_000);

    /** A longer round trip means that the other member was paused; it says nothing about the network. */
    static final long MAX_ROUND_TRIP = millis(5000);

    /** Views are compared when nothing has changed here for this long, so that gossip can finish first. */
    static final long QUIET = millis(500);

    /** Views that have differed for this long are compared even if changes continue. */
    static final long MAX_DIFFERENT = millis(1500);

    /** Minimum interval between two syncs that this node starts, and between two full answers to one member. */
    static final long SYNC_INTERVAL = millis(500);

    /** How long a joining node waits for a complete view if the members it asks have only just started themselves. */
    static final long PARTIAL_VIEW = millis(3000);

    /** First interval between join attempts through one seed; it doubles up to one of the next two. */
    static final long JOIN_RETRY_MIN = millis(100);

    /** Longest interval between join attempts while no other member is known. */
    static final long JOIN_RETRY_ALONE = millis(1000);

    /** Longest interval between join attempts while other members are known. */
    static final long JOIN_RETRY_MAX = millis(10_000);

    /** Between two attempts to rejoin lost members. */
    static final long REJOIN = millis(1000);

    /** An address is tried less and less often once it has been lost for longer than this. */
    static final long REJOIN_BACKOFF_AFTER = TimeUnit.HOURS.toNanos(1);

    /** Longest average interval between two attempts at one lost address. */
    static final long REJOIN_MAX = millis(60_000);

    /** Upper bound of the time from a network partition until the other side is declared dead. */
    static final long MAX_DETECTION = millis(30_000);

    /** How long tombstones are kept. */
    static final long TOMBSTONE = TimeUnit.HOURS.toNanos(1);

    private Timing() {}

    private static long millis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** The earlier of two times, either of which may be {@link #NEVER}. */
    static long earlier(long one, long other) {
        if (one == NEVER || other == NEVER) {
            return one == NEVER ? other : one;
        }
        return one - other <= 0 ? one : other;
    }

    /** Whether that time has come; false for {@link #NEVER}. */
    static boolean due(long at, long now) {
        return at != NEVER && at - now <= 0;
    }
}
