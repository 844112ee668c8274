package io.onlink.core.gossip.swim;

import java.util.concurrent.TimeUnit;

/** SWIM's intervals and timeouts, in nanoseconds, and arithmetic on times of one monotonic clock. */
final class Timing {
    static final long NEVER = Long.MAX_VALUE;

    /** SWIM's protocol period: once in this time, each member pings the next one in a cyclic order of all members. */
    static final long PROBE_INTERVAL = millis(1000);

    /** If a probe has no ack after this time, other members are asked to ping the target (SWIM section 3.1). */
    static final long PROBE_TIMEOUT = millis(500);

    /**
     * An unanswered ping is resent at this interval; the first wait is twice as long. With 20 % packet loss, one probe
     * of a live member in 2,000 fails. With a single ping it would be one in 14.
     */
    static final long PING_RESEND = millis(100);

    /** If a probe has no direct or indirect ack after this time, its target becomes a suspect. */
    static final long SUSPECT_AFTER = millis(850);

    /** How long a member that pings for another one waits for the ack, before it reports the silence with a nack. */
    static final long NACK_AFTER = millis(300);

    /** A suspect's shortest time to refute, with up to ten members. It grows with log10 of their number. */
    static final long SUSPICION_MIN = millis(850);

    /** A suspect with only one accuser has this many times as long to refute as a suspect with enough accusers. */
    static final int SUSPICION_MAX_FACTOR = 5;

    /** A member that checks another's suspicion pings the suspect for this long before it becomes an accuser too. */
    static final long CONFIRM_AFTER = millis(600);

    /** The interval at which a member pings a suspect that only others accuse, until it becomes an accuser too. */
    static final long CONFIRM_PING = millis(100);

    /** The interval at which an accuser keeps pinging a suspect, so that the suspect can still refute. */
    static final long SUSPECT_PING = millis(400);

    /** Minimum interval between two rounds of pings that verify what others say about a member. */
    static final long VERIFY = millis(100);

    /** The usual interval between two gossip rounds. */
    static final long GOSSIP_INTERVAL = millis(200);

    /** The interval between two gossip rounds while a queued broadcast has been sent to only a few members. */
    static final long URGENT_GOSSIP_INTERVAL = millis(20);

    /** A gossip timer that is later than this shows a pause of this process. Pinged members then get more time. */
    static final long STALL = millis(150);

    /** After a pause of this process, the time allowed for reading the messages that arrived meanwhile. */
    static final long CATCH_UP = millis(300);

    /** If this process was paused for longer than this, it may have missed that members left or came back. */
    static final long LONG_STALL = millis(5000);

    /** After a pause of this process of over 5 s, the time to wait for news of members that left or came back. */
    static final long SETTLING = millis(2000);

    /**
     * The longest time for which this node tells nobody about {@link UnconfirmedMembers} after a long pause of its
     * process. It is long enough to declare dead those that have died during the pause.
     */
    static final long UNCONFIRMED = millis(30_000);

    /** Acks later than this are left out of the round-trip estimate: they show a paused member, not the network. */
    static final long MAX_ROUND_TRIP = millis(5000);

    /** Anti-entropy starts only once the member list is unchanged for this long, so that broadcasts can finish. */
    static final long QUIET = millis(500);

    /** Once this node's member list has differed from others' for this long, anti-entropy starts despite changes. */
    static final long MAX_DIFFERENT = millis(1500);

    /** A node starts anti-entropy at most once in this time, and answers each member's request at most as often. */
    static final long SYNC_INTERVAL = millis(500);

    /**
     * A joining node takes its member list for complete once the list has not grown for this long. That ends the wait
     * in a mesh that starts all at once, where no member has a complete list to send.
     */
    static final long PARTIAL_VIEW = millis(3000);

    /** The first interval between join attempts at one seed. It doubles after each attempt, up to a limit. */
    static final long JOIN_RETRY_MIN = millis(100);

    /** Longest interval between join attempts while no other member is known. */
    static final long JOIN_RETRY_ALONE = millis(1000);

    /** Longest interval between join attempts while other members are known. */
    static final long JOIN_RETRY_MAX = millis(10_000);

    /** The average interval at which a node decides whether to contact one of its rejoin targets. */
    static final long REJOIN = millis(1000);

    /** The address of a lost member is tried less and less often once the loss is older than this. */
    static final long REJOIN_BACKOFF_AFTER = TimeUnit.HOURS.toNanos(1);

    /** The longest average interval between two attempts to contact a rejoin target that was lost long ago. */
    static final long REJOIN_MAX = millis(60_000);

    /**
     * The longest time that it takes to declare an unreachable member dead. A member that returns may therefore have
     * missed leaves from this long before it was declared dead, and is told of those too.
     */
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
