package io.onlink.feature.path.probe;

/**
 * Binary search for the largest packet that passes. Sizes are those of whole IP packets, in bytes.
 *
 * <p>A reply always counts, even a late one. A size is given up only after several losses, so that random loss does not
 * lower the result.
 */
final class MtuSearch {
    /** Smallest path MTU that Linux accepts ({@code ip_rt_min_pmtu} in {@code net/ipv4/route.c}). */
    static final int FLOOR = 552;

    private final int max;

    /** The likeliest result. It is tried early, and then one byte more. */
    private final int expected;

    /** Largest size that has passed. */
    private int low;

    /** Smallest size known not to pass. */
    private int high;

    private int size;
    private int losses;

    /** MTU from an ICMP error, 0 if there was none. */
    private int reported;

    /** A search between a size that passes and {@code max}, which is tried first. */
    MtuSearch(int passed, int expected, int max) {
        this.expected = expected;
        this.max = max;
        this.low = passed;
        this.high = max + 1;
        this.size = max;
    }

    /** Size of the next probe. */
    int size() {
        return size;
    }

    /** Largest size that has passed. */
    int largestPassed() {
        return low;
    }

    boolean isDone() {
        return high <= Math.max(FLOOR, low + 1);
    }

    void passed(int probed) {
        if (probed <= low) {
            return;
        }
        low = probed;
        if (probed >= high) {
            high = Math.max(probed, max) + 1;
        }
        next();
    }

    /** Counts a lost probe. After {@code maxProbes} losses the size counts as too large. */
    void lost(int probed, int maxProbes) {
        if (probed != size || isDone()) {
            return;
        }
        losses++;
        if (losses < maxProbes) {
            return;
        }
        high = size;
        next();
    }

    /** An ICMP error reports this MTU. The search ends if no larger size than it can pass. */
    void tooBig(int mtu) {
        reported = mtu;
        if (mtu < high - 1) {
            low = Math.min(low, mtu);
            high = mtu + 1;
            losses = 0;
            size = mtu;
        }
    }

    /** Whether the result is the MTU that an ICMP error reported. */
    boolean foundReportedMtu() {
        return low == reported;
    }

    private void next() {
        losses = 0;
        boolean possible = low <= expected && expected < high;
        size = Math.max(FLOOR, possible ? Math.max(low + 1, expected) : (low + high) / 2);
    }
}
