package io.onlink.control;

import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Detects a thread that hangs. The route loop runs a pass at every resync at the latest.
 *
 * <p>It counts checks since the last pass instead of time. While the process or the host is paused there are no checks, so
 * a pause does not count as a hang.
 */
public final class LoopWatchdog {
    /** The one thread that every agent has. */
    public static final String ROUTES = "the route loop";

    static final int CHECK_SECONDS = 5;

    /** Resync periods without a pass that are tolerated. */
    private static final int MAX_RESYNCS = 3;

    /** Additional time for a slow start or a slow pass. */
    private static final int EXTRA_SECONDS = 120;

    private final int maxChecks;
    private final Map<String, Integer> checks = new ConcurrentSkipListMap<>(Map.of(ROUTES, 0));

    private final String restartCommand;

    /** Only an agent of the systemd service has a command for its restart. */
    public LoopWatchdog(Duration resync, boolean isService) {
        this.restartCommand = isService ? "systemctl restart onlink" : "";
        this.maxChecks = (int) (MAX_RESYNCS * resync.toSeconds() + EXTRA_SECONDS) / CHECK_SECONDS;
    }

    /** To be called after each pass. A thread is watched from its first call on. */
    public void passed(String thread) {
        checks.put(thread, 0);
    }

    /** To be called every {@link #CHECK_SECONDS}. */
    void check() {
        checks.replaceAll((thread, count) -> count + 1);
    }

    /** One for each thread that hangs. */
    List<Problem> problems() {
        return checks.entrySet().stream()
                .filter(thread -> thread.getValue() > maxChecks)
                .map(thread -> Code.LOOP_HANGS
                        .error(thread.getKey() + " hangs: no pass for more than " + maxChecks * CHECK_SECONDS + " s")
                        .run("restart the agent (a restart changes no route)", restartCommand))
                .toList();
    }
}
