package io.onlink.feature.fastpath;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * This record has what connection tracking knows about a busy connection, and decides what the agent changes there.
 *
 * <p>Connection tracking sees only samples of a fast TCP connection. It would find them outside the window, and call
 * them invalid. So the agent turns that check off before the connection gets leases, which is the <em>handover</em>.
 * The last segment that fitted the window leaves flags behind that no later segment corrects, so the agent does that.
 *
 * @param tcpState the state of TCP, or {@link #NOT_TCP}
 * @param originalFlags the flags of TCP for the direction of the first packet, and {@code replyFlags} the others
 * @param timeout the seconds until the kernel forgets the connection
 */
record TrackedFlow(boolean handedOver, boolean waits, int tcpState, int originalFlags, int replyFlags, int timeout) {
    static final int NOT_TCP = -1;

    // These values are from linux/netfilter/nf_conntrack_tcp.h.
    static final int ESTABLISHED = 3;
    static final int BE_LIBERAL = 0x08;

    /** This flag shortens the timeout of an idle connection from five days to five minutes. */
    static final int DATA_UNACKNOWLEDGED = 0x10;

    /** With this flag, a reset counts as invalid once the sequence numbers have advanced by more than 2 GiB. */
    static final int MAXACK_SET = 0x20;

    /** This is the kernel's default timeout of a closed connection, in seconds. */
    private static final int CLOSING_SECONDS = 120;

    /**
     * These are the host's timeouts for TCP, in seconds.
     *
     * @param troubled the longer one of the timeouts for unacknowledged data and for retransmissions
     */
    record Timeouts(int established, int troubled) {}

    /**
     * This record has the changes to one connection. Each change also removes the label {@link LeaseRules#WAITS}.
     *
     * @param handedOver whether the connection has the label {@link LeaseRules#HANDED_OVER} afterwards
     * @param setsFlags whether to set {@link #BE_LIBERAL}, and to clear the other two flags
     */
    record Update(boolean handedOver, boolean setsFlags, OptionalInt timeout) {}

    /** Returns what to change, or nothing if the connection is as it should be. */
    Optional<Update> update(Timeouts timeouts) {
        if (!handedOver && !waits) {
            // The connection that was busy has ended, and a new one has its addresses and ports.
            return Optional.empty();
        }
        if (tcpState == NOT_TCP) {
            return waits ? Optional.of(new Update(true, false, OptionalInt.empty())) : Optional.empty();
        }
        if (tcpState != ESTABLISHED) {
            // The connection may have closed just before the previous pass extended its timeout.
            return handedOver && timeout > Math.max(CLOSING_SECONDS, timeouts.established / 2)
                    ? Optional.of(new Update(false, false, OptionalInt.of(CLOSING_SECONDS)))
                    : Optional.empty();
        }
        if (waits) {
            // A connection with both labels has had a reset or a new SYN. If it goes on, it starts without labels.
            return Optional.of(new Update(!handedOver, !handedOver, OptionalInt.empty()));
        }
        boolean shortened = timeout <= timeouts.troubled && timeouts.troubled < timeouts.established;
        if (shortened || !isClean(originalFlags) || !isClean(replyFlags)) {
            return Optional.of(
                    new Update(true, true, shortened ? OptionalInt.of(timeouts.established) : OptionalInt.empty()));
        }
        return Optional.empty();
    }

    private static boolean isClean(int flags) {
        return (flags & (BE_LIBERAL | DATA_UNACKNOWLEDGED | MAXACK_SET)) == BE_LIBERAL;
    }
}
