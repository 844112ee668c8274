package io.onlink.feature.encryption.ipsec;

import io.onlink.base.message.Retry;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The messages between this agent and one run of a peer: keeps the peer's newest, repeats ours until acknowledged. */
final class EspChannel {
    private static final Retry RETRY = new Retry(Duration.ofSeconds(1), 15, Duration.ofSeconds(10));

    /** The peer's boot id. */
    final long boot;

    private @Nullable EspMessage received;
    private long newestSequence;
    private boolean owesReply;
    private EspMessage.@Nullable Side sent;

    /** The sequence number that the peer has to acknowledge. */
    private long awaited;

    private long retryAt;
    private int retries;
    private int answeredPolls;

    EspChannel(long boot) {
        this.boot = boot;
    }

    void receive(EspMessage message) {
        if (message.sequence() > newestSequence) {
            newestSequence = message.sequence();
            received = message;
            owesReply |= message.wantsReply();
        }
    }

    /** Forgets the peer's newest message; older ones stay invalid. False if there is none. */
    boolean drop() {
        boolean had = received != null;
        received = null;
        return had;
    }

    /** The peer's state; null before its first message. */
    EspMessage.@Nullable Side theirs() {
        return received == null ? null : received.side();
    }

    /** Whether the peer knew this state of ours when it sent {@link #theirs}. */
    boolean knows(EspMessage.Side ours) {
        return ours.equals(sent) && received != null && received.acknowledged() >= awaited;
    }

    /** How many polls the peer has answered since our state last changed. */
    int answeredPolls() {
        return answeredPolls;
    }

    /**
     * The message to send now, if any.
     *
     * @param poll whether to keep asking for the peer's state even if it knows ours
     */
    Optional<EspMessage> next(EspMessage.Side ours, boolean poll, long sequence, Timers timers) {
        boolean changed = !ours.equals(sent);
        boolean retry = !changed && (poll || !knows(ours)) && timers.reached(retryAt);
        if (changed) {
            sent = ours;
            awaited = sequence;
            retries = 0;
            answeredPolls = 0;
        } else if (retry && knows(ours)) {
            awaited = sequence;
            answeredPolls++;
        }
        if (changed || retry) {
            retryAt = timers.after(RETRY.nanosAfter(retries++));
        } else if (!owesReply) {
            return Optional.empty();
        }
        owesReply = false;
        return Optional.of(new EspMessage(sequence, received == null ? 0 : received.sequence(), !knows(ours), ours));
    }
}
