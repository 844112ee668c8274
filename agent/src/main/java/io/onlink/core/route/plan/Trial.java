package io.onlink.core.route.plan;

/** What the latest probes through one carrier to one peer have shown. A reply comes back by the same carrier. */
public enum Trial {
    /** Too few probes, or mixed results. */
    UNKNOWN,
    /** The last three were lost. */
    FAILS,
    /** The last three were answered. */
    PASSES,
    /** The last ten were answered. */
    STABLE;

    public boolean passes() {
        return this == PASSES || this == STABLE;
    }
}
