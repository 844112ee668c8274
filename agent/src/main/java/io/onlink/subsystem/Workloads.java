package io.onlink.subsystem;

import io.onlink.agent.PassReport;
import io.onlink.config.Config;
import io.onlink.config.IoErrors;
import io.onlink.host.workload.NetworkFiles;
import io.onlink.host.workload.NetworkSetup;
import io.onlink.host.workload.Problem;
import io.onlink.route.ReconcileResult;
import io.onlink.thread.Worker;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the network of this host's workloads after each pass. It has a thread of its own, because a slow disk must not
 * delay routing.
 */
public final class Workloads implements AutoCloseable {
    /** How often files and rules are compared without a pass. */
    private static final int REPAIR_SECONDS = 5;

    /** How often the bridge is checked for the log. That costs a request for each container. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int CLOSE_MILLIS = 2000;

    private static final Logger LOG = LoggerFactory.getLogger(Workloads.class);

    private final Semaphore wake = new Semaphore(0);
    private @Nullable Thread thread;
    private volatile boolean closed;
    private volatile @Nullable PassReport lastPass;
    private volatile @Nullable WorkloadPage page;

    // Of the thread.
    private List<Problem> logged = List.of();
    private long nextCheck = System.nanoTime();

    /** Starts the thread. The settings must have this host's subnets. */
    public void start(Config config) {
        thread = Worker.thread("onlink-workloads", () -> run(config));
        thread.start();
    }

    /** Takes the state after a pass, unless the tunnel is missing. Does not wait. */
    public void update(PassReport report) {
        ReconcileResult result = report.result();
        if (result != null && result.workloadMtu() > 0) {
            lastPass = report;
            wake.release();
        }
    }

    /** Empty before the first pass. Any thread. */
    public Optional<WorkloadPage> page() {
        return Optional.ofNullable(page);
    }

    /** The lines for {@code onlink status}. Any thread. */
    public String text() {
        return page().map(WorkloadPage::text).orElse("");
    }

    /** Stops the thread and deletes the files, because this host has no subnet now. Masquerading stays. */
    public void withdraw(Config config) {
        close();
        try {
            new NetworkFiles(config.runDir(), config.stateDir()).remove();
        } catch (IOException e) {
            LOG.warn("cannot delete subnet.env or the CNI configuration: {}; delete them by hand", IoErrors.text(e));
        }
    }

    private void run(Config config) {
        try (NetworkSetup setup = new NetworkSetup(config)) {
            while (!closed) {
                PassReport report = lastPass;
                ReconcileResult result = report == null ? null : report.result();
                if (report != null && result != null) {
                    publish(WorkloadPage.after(config, report.status(), result, setup::apply));
                }
                if (wake.tryAcquire(REPAIR_SECONDS, TimeUnit.SECONDS)) {
                    wake.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void publish(WorkloadPage next) {
        WorkloadPage before = page;
        page = next;
        if (before != null && before.setup().equals(next.setup()) && System.nanoTime() - nextCheck < 0) {
            return;
        }
        nextCheck = System.nanoTime() + CHECK_NANOS;
        List<Problem> problems = next.problems();
        for (Problem problem : problems) {
            if (!logged.contains(problem)) {
                (problem.isNote() ? LOG.atInfo() : LOG.atWarn()).log("workload: {}", problem.text());
            }
        }
        logged = problems;
    }

    /** Stops the thread, if it runs. Files and rules stay. */
    @Override
    public void close() {
        if (thread == null) {
            return;
        }
        closed = true;
        wake.release();
        try {
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
