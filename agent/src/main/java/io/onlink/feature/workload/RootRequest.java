package io.onlink.feature.workload;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * How the agent gets a file written that belongs to root, such as {@code /etc/hosts}. The agent creates an empty file in its run
 * directory. systemd then deletes that file and runs {@code onlink names}, which asks the agent for the values and checks them.
 *
 * <p>All requests share the empty file. Each user of this class has its own object, which knows how long that user has waited. Not thread-safe.
 */
public final class RootRequest {
    /** The name that onlink-names.path watches. */
    public static final String FILE = "hosts.pending";

    /** {@code onlink-containers} watches for this name. It runs already, so no JVM has to start. */
    public static final String QUICK_FILE = "names.pending";

    /** If {@code onlink-containers} has not done the work after this time, {@code onlink names} gets the request. */
    private static final Duration QUICK_TIME = Duration.ofSeconds(3);

    private final Path runDir;
    private final Duration patience;
    private OptionalLong since = OptionalLong.empty();

    /** {@code patience} is how long root may take. */
    public RootRequest(Path runDir, Duration patience) {
        this.runDir = runDir;
        this.patience = patience;
    }

    /** Asks for a run of {@code onlink names}. */
    public void send() throws IOException {
        // The control socket's check creates a deleted directory again, with the right permissions.
        if (Files.isDirectory(runDir)) {
            NetworkFiles.write(runDir.resolve(FILE), "");
        }
    }

    /** Works like {@link #send} for work that restarts no unit, but tries {@code onlink-containers} first. */
    public void sendQuickly() throws IOException {
        long now = System.nanoTime();
        if (!helperRuns() || now - since.orElse(now) > QUICK_TIME.toNanos()) {
            send();
        } else if (Files.isDirectory(runDir)) {
            NetworkFiles.write(runDir.resolve(QUICK_FILE), "");
        }
    }

    /** Returns whether systemd runs {@code onlink-containers}. */
    public static boolean helperRuns() {
        return Files.isSymbolicLink(Path.of("/run/systemd/units/invocation:onlink-containers.service"));
    }

    /** Notes whether the work is done. Returns true if it has been open for too long. */
    public boolean isLate(boolean done) {
        long now = System.nanoTime();
        since = done ? OptionalLong.empty() : OptionalLong.of(since.orElse(now));
        return now - since.orElse(now) >= patience.toNanos();
    }

    /** The work has changed, so root gets its full time again. */
    public void renew() {
        since = OptionalLong.empty();
    }
}
