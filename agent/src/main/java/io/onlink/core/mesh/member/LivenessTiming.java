package io.onlink.core.mesh.member;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The timing of liveness probes. The values depend on each other; {@code TimingRelationsTest} says how. */
public final class LivenessTiming {
    /** The time between two liveness probes of a silent peer. */
    public static final Duration PERIOD = Duration.ofSeconds(2);

    /** The loop repeats a liveness probe that has no result after this time, which happens only under overload. */
    public static final Duration TIMEOUT = Duration.ofSeconds(8);

    /**
     * If a gateway has not answered a liveness probe after this time, its LANs move to a standby, unless the gateway is
     * known to be slow.
     */
    public static final int LATE_MILLIS = 1500;

    /**
     * A liveness probe waits at least this long for an answer. That leaves time for the answers to its first three
     * packets, even if the network suddenly delays them by 3 s.
     */
    public static final int LEAST_MILLIS = 3750;

    /** A liveness probe waits at most this long for the answer of a slow host. */
    public static final int MOST_MILLIS = 5000;

    /**
     * A failed liveness probe counts as a death only if another node was heard within this time after the probe began.
     * Otherwise this host may be isolated. The probe still sends packets after this time, when the network is known to
     * work.
     */
    public static final int HEARD_MILLIS = 1000;

    /** A liveness probe waits this long for an answer through the tunnel before it also tries a TCP connection. */
    public static final long BEFORE_TCP_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

    /** One liveness probe sends at most this many packets through the tunnel, one every 250 ms. */
    public static final int PROBES = 6;

    public static final int APART_MILLIS = 250;

    /**
     * Trials to a silent host pause for this long after its kernel has answered a probe with an ICMP error. A kernel
     * limits the rate of such errors, and the trials could leave none for the next liveness probe.
     */
    public static final Duration TRIALS_PAUSE = Duration.ofSeconds(4);

    /**
     * The kernel of a host behind shared NAT sends a keepalive after this time without a packet. That keeps the NAT
     * mapping open, and shows the peer a new public address.
     */
    public static final Duration KEEPALIVE = Duration.ofSeconds(4);

    /** A liveness probe waits this long for a host behind shared NAT, whose router may be getting a new address. */
    public static final Duration BEHIND_NAT = Duration.ofSeconds(7);

    private LivenessTiming() {}
}
