package io.onlink.feature.path.probe;

/** Which of the latest probes to a peer were lost, and how many losses in a row are needed to draw a conclusion. */
final class LossWindow {
    /** Number of probes that are remembered. */
    static final int SIZE = 40;

    /** Losses after which a packet size counts as too large, on a path that loses little (RFC 8899 section 5.1.2). */
    static final int MAX_PROBES = 3;

    /** Losses in a row after which a peer counts as silent, on a path that has lost no small probe lately. */
    static final int SILENT = 5;

    private static final int SILENT_AFTER_LOSS = 7;
    private static final int SILENT_IF_LOSSY = 9;

    /** A path is lossy above this share of lost probes. The alert OnlinkPathLossy has the same threshold. */
    private static final double LOSSY = 0.2;

    /** One short outage causes up to two bursts of losses, because its last probes time out after the first reply. */
    private static final int BURSTS_OF_OUTAGE = 2;

    private final Results all = new Results();

    /** Only small probes tell how lossy a path is: a large one may also be lost because of its size. */
    private final Results small = new Results();

    void lost(int size) {
        all.add(true);
        if (size == Packet.SMALL) {
            small.add(true);
        }
    }

    /** Adds a reply, which may have arrived after its probe was counted as lost. */
    void answered(PendingProbes.Probe probe) {
        answered(all, probe);
        if (probe.size == Packet.SMALL) {
            answered(small, probe);
        }
    }

    private static void answered(Results results, PendingProbes.Probe probe) {
        if (probe.lost()) {
            results.removeLatestLoss();
        }
        results.add(false);
    }

    void clear() {
        all.clear();
        small.clear();
    }

    /** Starts a new count after the path MTU has fallen, because the size explains the large probes that were lost. */
    void mtuHasFallen() {
        all.clear();
    }

    /** Losses after which a packet size counts as too large. */
    int maxProbes() {
        double loss = small.share();
        return loss <= 0.1 ? MAX_PROBES : loss <= 0.25 ? 2 * MAX_PROBES - 1 : 2 * MAX_PROBES + 1;
    }

    /** Losses in a row after which the peer counts as silent. */
    int silentAfter() {
        return small.lost() == 0 ? SILENT : small.share() <= 0.1 ? SILENT_AFTER_LOSS : SILENT_IF_LOSSY;
    }

    /** Share of lost probes, 0 to 1; 0 before the first result. */
    double share() {
        return all.share();
    }

    boolean isLossy() {
        return all.count >= SIZE / 2 && all.share() > LOSSY && all.bursts() > BURSTS_OF_OUTAGE;
    }

    /** Such as "3 of the last 20". */
    @Override
    public String toString() {
        return all.lost() + " of the last " + all.count;
    }

    /** The latest results: one bit each, 1 for lost, the latest in bit 0. */
    private static final class Results {
        private static final long MASK = (1L << SIZE) - 1;

        private long bits;
        private int count;

        void add(boolean lost) {
            bits = (bits << 1 | (lost ? 1 : 0)) & MASK;
            count = Math.min(SIZE, count + 1);
        }

        void removeLatestLoss() {
            long latest = Long.lowestOneBit(bits);
            if (latest != 0) {
                bits = (bits & latest - 1) | (bits >>> 1 & -latest);
                count--;
            }
        }

        void clear() {
            bits = 0;
            count = 0;
        }

        int lost() {
            return Long.bitCount(bits);
        }

        int bursts() {
            return Long.bitCount(bits & ~(bits << 1));
        }

        double share() {
            return count == 0 ? 0 : (double) lost() / count;
        }
    }
}
