package io.onlink.core.mesh.member;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The times of the questions to the host of a silent peer. They depend on each other; {@code TimingRelationsTest} says how. */
public final class LivenessTiming {
    /** How often the host of a silent peer is asked. */
    public static final Duration PERIOD = Duration.ofSeconds(2);

    /** A question without a result after this time is asked again. Only a starved agent needs longer for one. */
    public static final Duration TIMEOUT = Duration.ofSeconds(8);

    /** A host that takes longer than this is late, unless it is known to be slow. Its LANs then move to a standby gateway. */
    public static final int LATE_MILLIS = 1500;

    /** How long a host may take to answer at least. After a sudden delay of 3 s, the answers to three attempts arrive in time. */
    public static final int LEAST_MILLIS = 3750;

    /** How long a slow host may take to answer at most. */
    public static final int MOST_MILLIS = 5000;

    /**
     * Another node must be heard this soon after the question began to prove that this host is not isolated. Attempts go on
     * after that, so a network fault that ends in between does not look like a dead host.
     */
    public static final int HEARD_MILLIS = 1000;

    /** How long a host has for its ICMP error before it is asked by TCP through the tunnel too. */
    public static final long BEFORE_TCP_NANOS = TimeUnit.MILLISECONDS.toNanos(600);

    /** The probes of one question, and the time between two. */
    public static final int PROBES = 6;

    public static final int APART_MILLIS = 250;

    /** How long trials pause after a host has refused a probe. They would use up the ICMP errors that the next question needs. */
    public static final Duration TRIALS_PAUSE = Duration.ofSeconds(4);

    /** After this time without a packet, the kernel of a host behind shared NAT sends one. That keeps the mapping, and shows a new address. */
    public static final Duration KEEPALIVE = Duration.ofSeconds(4);

    /** How long a host behind shared NAT may take to answer. No packet reaches it while its router gets a new address. */
    public static final Duration BEHIND_NAT = Duration.ofSeconds(7);

    private LivenessTiming() {}
}
