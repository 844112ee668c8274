package io.onlink.core.state;

import io.onlink.base.error.IoErrors;
import io.onlink.base.thread.Job;
import io.onlink.base.thread.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the {@link StateFile}s are written, and knows which writes have failed. Any thread.
 *
 * <p>Routing must go on while the disk is full, read-only or frozen for a snapshot. So an agent writes on one thread of its own. It logs a failure once, and
 * tries again every minute.
 */
public final class StateDirectory implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofMinutes(1);
    private static final Duration WRITE_WAIT = Duration.ofSeconds(1);
    private static final Duration FLUSH_WAIT = Duration.ofSeconds(2);
    private static final Logger LOG = LoggerFactory.getLogger(StateDirectory.class);

    private final Path path;
    private final boolean background;
    private final Duration retry;
    private final Worker thread = new Worker("onlink-state");
    private final Job later = new Job(thread, this::writePending);

    /** The newest write of each file that has not succeeded yet. */
    private final Map<StateFile, Write> pending = new ConcurrentHashMap<>();

    private final Map<StateFile, String> failures = new ConcurrentSkipListMap<>();
    private final AtomicLong failureCount = new AtomicLong();
    private volatile boolean hangs;

    /** Brings one file up to date. It can run several times. */
    public interface Write {
        void to(Path directory) throws IOException;
    }

    StateDirectory(Path path, boolean background, Duration retry) {
        this.path = path;
        this.background = background;
        this.retry = retry;
    }

    /** For an agent, which must close it. The directory need not exist yet. */
    public static StateDirectory ofAgent(Path path) {
        return new StateDirectory(path, true, RETRY);
    }

    /** For a command. Each write runs at once on the calling thread, and is not repeated. */
    public static StateDirectory of(Path path) {
        return new StateDirectory(path, false, RETRY);
    }

    public Path path() {
        return path;
    }

    /** Writes within five seconds, so that a burst of changes is written once. Returns at once. */
    void soon(StateFile file, Write write) {
        pending.put(file, write);
        if (background) {
            later.runWithin(PAUSE);
        } else {
            attempt(file);
        }
    }

    /** Begins the pending write of this file without its pause. Returns at once. */
    void hurry(StateFile file) {
        if (background) {
            thread.execute(() -> attempt(file));
        }
    }

    /** Writes at once, and waits for one second at most. While the disk hangs, it does not wait at all. */
    public void now(StateFile file, Write write) {
        pending.put(file, write);
        if (!background) {
            attempt(file);
            return;
        }
        hurry(file);
        if (!hangs && !thread.await(WRITE_WAIT)) {
            hangs = true;
            thread.execute(() -> hangs = false);
            LOG.warn(
                    "the disk of the state directory does not respond; routing continues, state is written when it does");
        }
    }

    /** Writes on the calling thread, for a caller that must not go on without the file. A failure is reported, but the write is not repeated. */
    public void beforeReturn(StateFile file, Write write) throws IOException {
        try {
            write.to(path);
        } catch (IOException e) {
            failed(file, e);
            throw e;
        }
        if (failures.remove(file) != null) {
            LOG.info("{} can be written again", file.in(path));
        }
    }

    private void attempt(StateFile file) {
        Write write = pending.remove(file);
        try {
            if (write != null) {
                beforeReturn(file, write);
            }
        } catch (IOException reported) {
            pending.putIfAbsent(file, write);
        }
    }

    private void failed(StateFile file, IOException cause) {
        String text = "cannot write " + file.in(path) + ": " + IoErrors.text(cause) + "; " + file.consequence();
        failureCount.incrementAndGet();
        if (failures.put(file, text) == null) {
            LOG.warn("{}", text);
        }
        if (background) {
            thread.after(retry, () -> {
                if (!pending.containsKey(file)) {
                    failures.remove(file);
                }
            });
            later.runWithin(retry);
        }
    }

    private void writePending() {
        Stream.of(StateFile.values()).forEach(this::attempt);
    }

    /** Why a file could not be written lately, and what follows. Empty if all writes have succeeded. */
    public Optional<String> failure() {
        return failures.values().stream().findFirst();
    }

    /** How many attempts to write have failed. */
    public long failureCount() {
        return failureCount.get();
    }

    /** Writes all pending changes, and waits for two seconds at most. */
    public void flush() {
        thread.execute(this::writePending);
        if (!thread.await(FLUSH_WAIT)) {
            LOG.warn(
                    "cannot write to {} before stopping: the disk does not respond; the next start uses the previous state",
                    path);
        }
    }

    @Override
    public void close() {
        flush();
        thread.close();
    }
}
