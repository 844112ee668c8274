package io.onlink.core.gossip.swim;

import java.util.concurrent.TimeUnit;

/** The protocol's intervals and timeouts, in nanoseconds, and arithmetic on times of one monotonic clock. */
final class Timing {
    static final long NEVER = Long.MAX_VALUE;

    /** SWIM's protocol period: each member probes its successor on the ring once in this time. */
    static final long PROBE_INTERVAL = millis(1000);

    /** If a probe has no ack after this time, other members are asked to ping the target (SWIM section 3.1). */
    static final long PROBE_TIMEOUT = millis(500);

    /**
     * The interval between the pings of one probe. The first interval is twice as long. With 20 % packet loss, one
     * probe of a live member in 2,000 fails. With a single ping it would be one in 14.
     */
    static final long PING_RESEND = millis(100);

    /** If a probe has no direct or indirect ack after this time, its target becomes a suspect. */
    static final long SUSPECT_AFTER = millis(850);

    /** How long a helper waits for the target's ack before it sends a nack. */
    static final long NACK_AFTER = millis(300);

    /** Minimum suspicion timeout with up to ten members; it grows with the decimal logarithm of their number. */
    static final long SUSPICION_MIN = millis(850);

    /** Maximum suspicion timeout, without confirmations, as a multiple of the minimum. */
    static final int SUSPICION_MAX_FACTOR = 5;

    /** A member that must confirm a suspicion first pings the suspect for this long. */
    static final long CONFIRM_AFTER = millis(600);

    /** The interval between the pings of a suspect until this member has confirmed the suspicion. */
    static final long CONFIRM_PING = millis(100);

    /** The interval between the pings of a suspect after this member has confirmed the suspicion. */
    static final long SUSPECT_PING = millis(400);

    /** Minimum interval between two rounds of pings that verify what others say about a member. */
    static final long VERIFY = millis(100);

    /** The usual interval between two gossip rounds. */
    static final long GOSSIP_INTERVAL = millis(200);

    /** The interval between two gossip rounds while a queued broadcast has been sent to only a few members. */
    static final long URGENT_GOSSIP_INTERVAL = millis(20);

    /** A tick that is later than this means that this process was paused. */
    static final long STALL = millis(150);

    /** After a pause of this process, the time allowed for reading the messages that arrived meanwhile. */
    static final long CATCH_UP = millis(300);

    /** If this process was paused for longer than this, it may have missed that members left or came back. */
    static final long LONG_STALL = millis(5000);

    /** After a {@link #LONG_STALL}, the time allowed for news to arrive about members that left or came back. */
    static final long SETTLING = millis(2000);

    /**
     * After a {@link #LONG_STALL}, this node tells nobody about {@link UnconfirmedMembers} for at most this time. The
     * time is long enough to declare such members dead.
     */
    static final long UNCONFIRMED = millis(30_000);

    /** A longer round trip means that the other member was paused; it says nothing about the network. */
    static final long MAX_ROUND_TRIP = millis(5000);

    /** Differing member lists are synced once this node's list is unchanged for this long, so gossip can finish. */
    static final long QUIET = millis(500);

    /** Member lists that have differed for this long are synced even if they keep changing. */
    static final long MAX_DIFFERENT = millis(1500);

    /** Minimum interval between two syncs that this node starts, and between two full answers to one member. */
    static final long SYNC_INTERVAL = millis(500);

    /** A joining node that gets only incomplete member lists stops waiting once its list has not grown for so long. */
    static final long PARTIAL_VIEW = millis(3000);

    /** The first interval between join attempts at one seed. It doubles after each attempt, up to a limit. */
    static final long JOIN_RETRY_MIN = millis(100);

    /** Longest interval between join attempts while no other member is known. */
    static final long JOIN_RETRY_ALONE = millis(1000);

    /** Longest interval between join attempts while other members are known. */
    static final long JOIN_RETRY_MAX = millis(10_000);

    /** The interval between two attempts to rejoin lost members. */
    static final long REJOIN = millis(1000);

    /** The address of a lost member is tried less and less often once the loss is older than this. */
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

    /** Returns whether the time {@code at} has come, which is never true for {@link #NEVER}. */
    static boolean due(long at, long now) {
        return at != NEVER && at - now <= 0;
    }
}
