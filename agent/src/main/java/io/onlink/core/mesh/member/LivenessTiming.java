package io.onlink.core.mesh.member;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The timing of liveness probes. The values depend on each other; {@code TimingRelationsTest} says how. */
public final class LivenessTiming {
    /** The time between two liveness probes of a silent peer. */
    public static final Duration PERIOD = Duration.ofSeconds(2);

    /** A liveness probe without a result after this time is repeated. Only an overloaded agent needs longer. */
    public static final Duration TIMEOUT = Duration.ofSeconds(8);

    /** A host that needs longer to answer is late, unless it is known to be slow. Its LANs then move to a standby. */
    public static final int LATE_MILLIS = 1500;

    /**
     * A liveness probe waits at least this long for an answer. If the network suddenly delays packets by 3 s, the
     * answers to three attempts still arrive in time.
     */
    public static final int LEAST_MILLIS = 3750;

    /** A liveness probe waits at most this long for the answer of a slow host. */
    public static final int MOST_MILLIS = 5000;

    /**
     * Another node must be heard this soon after a liveness probe began, to prove that this host is not isolated.
     * Attempts go on after that, so a network fault that ends in between does not look like a dead host.
     */
    public static final int HEARD_MILLIS = 1000;

    /** A liveness probe waits this long for the host's ICMP error before it also tries TCP through the tunnel. */
    public static final long BEFORE_TCP_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

    /** One liveness probe sends at most this many probe packets through the tunnel, {@link #APART_MILLIS} apart. */
    public static final int PROBES = 6;

    public static final int APART_MILLIS = 250;

    /**
     * Trials to a host pause for this long after it has refused a probe. They would use up the rate-limited ICMP errors
     * that the next liveness probe needs.
     */
    public static final Duration TRIALS_PAUSE = Duration.ofSeconds(4);

    /**
     * The kernel of a host behind shared NAT sends a keepalive after this time without a packet. That keeps the NAT
     * mapping open, and shows the peer a new public address.
     */
    public static final Duration KEEPALIVE = Duration.ofSeconds(4);

    /** How long a host behind shared NAT may take to answer. No packet reaches it while its router gets a new address. */
    public static final Duration BEHIND_NAT = Duration.ofSeconds(7);

    private LivenessTiming() {}
}
