package io.onlink.base.crypto;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A handshake that this agent has started: the HELLOs sent to one address, and the callbacks to run afterwards. */
final class Handshake {
    /** Maximum number of callbacks that wait for one handshake. */
    static final int MAX_WAITING = 32;

    /** Time until a handshake fails. Long, because an agent on a busy host can take seconds to answer. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Interval of the first repetitions, which make up for lost datagrams. */
    static final long FAST_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Interval of all later repetitions. */
    static final long SLOW_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int FAST_RETRIES = 4;

    /**
     * The agent to reach.
     *
     * @param boot its boot id, or 0 for any agent at that address
     */
    record Target(InetSocketAddress address, long boot) {}

    final Target target;
    final long startedAt;
    final List<SessionCallback> waiting = new ArrayList<>();

    /** Sequence numbers of the HELLOs sent. A CHALLENGE names the one that it answers. */
    final List<Long> hellos = new ArrayList<>();

    long nextHelloAt;

    Handshake(Target target, long now) {
        this.target = target;
        this.startedAt = now;
        this.nextHelloAt = now;
    }

    /** Records a HELLO that was sent with this sequence number. */
    void helloSent(long sequence, long now) {
        nextHelloAt = now + (hellos.size() < FAST_RETRIES ? FAST_RETRY_NANOS : SLOW_RETRY_NANOS);
        hellos.add(sequence);
    }
}
