package io.onlink.core.route.plan;

/** What the latest probes through one carrier to one peer have shown. A reply comes back by the same carrier. */
public enum Trial {
    /** There were too few probes, or their results are mixed. */
    UNKNOWN,
    /** The last three probes were lost. */
    FAILS,
    /** The last three probes were answered. */
    PASSES,
    /** The last ten probes were answered. */
    STABLE;

    public boolean passes() {
        return this == PASSES || this == STABLE;
    }
}
