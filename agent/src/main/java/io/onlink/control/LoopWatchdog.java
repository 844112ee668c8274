package io.onlink.control;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a loop that hangs. The loop runs a pass at every resync at the latest.
 *
 * <p>It counts checks since the last pass instead of time. While the process or the host is paused there are no checks, so
 * a pause does not count as a hang.
 */
public final class LoopWatchdog {
    public static final int CHECK_SECONDS = 5;

    /** Resync periods without a pass that are tolerated. */
    private static final int MAX_RESYNCS = 3;

    /** Additional time for a slow start or a slow pass. */
    private static final int EXTRA_SECONDS = 120;

    private static final Logger LOG = LoggerFactory.getLogger(LoopWatchdog.class);

    private final int maxChecks;
    private final AtomicInteger checks = new AtomicInteger();

    public LoopWatchdog(Duration resync) {
        this.maxChecks = (int) (MAX_RESYNCS * resync.toSeconds() + EXTRA_SECONDS) / CHECK_SECONDS;
    }

    /** To be called after each pass. */
    public void passed() {
        if (checks.getAndSet(0) > maxChecks) {
            LOG.warn("the route loop is running again");
        }
    }

    /** To be called every {@link #CHECK_SECONDS}. */
    public void check() {
        if (checks.incrementAndGet() == maxChecks + 1) {
            LOG.error("{}", problem());
        }
    }

    /** Empty if the loop runs. */
    public String problem() {
        int now = checks.get();
        return now <= maxChecks
                ? ""
                : "the route loop hangs: no pass for " + now * CHECK_SECONDS
                        + " s; restart the agent (a restart changes no route)";
    }
}
