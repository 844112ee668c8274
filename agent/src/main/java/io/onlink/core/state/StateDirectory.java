package io.onlink.core.state;

import io.onlink.base.error.IoErrors;
import io.onlink.base.thread.Job;
import io.onlink.base.thread.Worker;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the {@link StateFile}s are written, and knows which writes have failed. Thread-safe.
 *
 * <p>Routing must go on while the disk is full, read-only or frozen for a snapshot. So an agent writes on a separate
 * thread.
 */
public final class StateDirectory implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofMinutes(1);

    /** The longest time that a caller waits for an urgent write of a state file, before it goes on without it. */
    private static final Duration WRITE_WAIT = Duration.ofSeconds(1);

    private static final Duration FLUSH_WAIT = Duration.ofSeconds(2);
    private static final Logger LOG = LoggerFactory.getLogger(StateDirectory.class);

    private final Path path;
    private final boolean background;
    private final Duration retry;
    private final Worker thread = new Worker("onlink-state");
    private final Job later = new Job(thread, this::writeAllPending);

    /** The newest write of each file that is still delayed, or that has failed and will be repeated. */
    private final Map<StateFile, Write> pending = new ConcurrentHashMap<>();

    private final Map<StateFile, String> failures = new ConcurrentSkipListMap<>();
    private final AtomicLong failureCount = new AtomicLong();
    private volatile boolean hangs;
    private volatile boolean closed;

    /** Writes or deletes one state file in the given state directory. It may run later, on another thread. */
    public interface Write {
        void to(Path directory) throws IOException;
    }

    StateDirectory(Path path, boolean background, Duration retry) {
        this.path = path;
        this.background = background;
        this.retry = retry;
    }

    /** Opens the state directory, which need not exist, for an agent's background writes. The caller must close it. */
    public static StateDirectory ofAgent(Path path) {
        return new StateDirectory(path, true, RETRY);
    }

    /** Opens the state directory for a command. Each write runs at once on the calling thread, without retry. */
    public static StateDirectory of(Path path) {
        return new StateDirectory(path, false, RETRY);
    }

    public Path path() {
        return path;
    }

    /** Runs the write within five seconds, unless a newer one replaces it. Returns at once. Retries every minute. */
    void soon(StateFile file, Write write) {
        pending.put(file, write);
        if (background) {
            later.runWithin(PAUSE);
        } else {
            writePending(file);
        }
    }

    /** Begins this file's delayed write now, if there is one. Does not wait for the disk. */
    void hurry(StateFile file) {
        if (background) {
            thread.execute(() -> writePending(file));
        }
    }

    /** Runs this file's delayed write now, and waits for one second at most. Returns whether the file is up to date. */
    boolean flush(StateFile file) {
        if (pending.containsKey(file)) {
            now(() -> writePending(file));
        }
        return !pending.containsKey(file);
    }

    /** Begins to replace the state file with this text in UTF-8, and returns at once. Retries every minute. */
    public void keep(StateFile file, String text) {
        soon(file, directory -> file.write(directory, text.getBytes(StandardCharsets.UTF_8)));
        hurry(file);
    }

    /** Begins to delete the state file if it exists, and returns at once. A failure is retried every minute. */
    public void delete(StateFile file) {
        if (Files.exists(file.in(path))) {
            soon(file, directory -> Files.deleteIfExists(file.in(directory)));
            hurry(file);
        }
    }

    /** Writes the state file without delay, and waits for one second at most. A failed write is not repeated. */
    void now(StateFile file, Write write) {
        now(() -> attempt(file, write));
    }

    /**
     * Runs a task that writes state files by {@link #attempt}, after all queued writes. Waits for one second at most,
     * and not at all while the disk hangs. There is no retry, which could overwrite a newer file of {@code onlink
     * join}.
     */
    void now(Runnable attempts) {
        if (!background) {
            attempts.run();
            return;
        }
        thread.execute(attempts);
        if (!hangs && !thread.await(WRITE_WAIT)) {
            hangs = true;
            thread.execute(() -> hangs = false);
            LOG.warn(
                    "a write to the state directory takes more than a second, so its disk or this host is slow; routing continues");
        }
    }

    /**
     * Writes a state file on the calling thread, for a caller that must not go on without it. A failure is logged,
     * shown in the status and thrown, but the write is not repeated.
     */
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

    /** Writes a state file on the calling thread. After a failure, logs it for the status and returns false. */
    boolean attempt(StateFile file, Write write) {
        try {
            beforeReturn(file, write);
            return true;
        } catch (IOException reported) {
            return false;
        }
    }

    private void writePending(StateFile file) {
        Write write = pending.get(file);
        if (write == null || closed) {
            return;
        }
        if (attempt(file, write)) {
            pending.remove(file, write);
        } else if (background) {
            later.runWithin(retry);
        }
    }

    private void failed(StateFile file, IOException cause) {
        String text = "cannot write " + file.in(path) + ": " + IoErrors.text(cause) + "; " + file.consequence();
        failureCount.incrementAndGet();
        if (failures.put(file, text) == null) {
            LOG.warn("{}", text);
        }
    }

    private void writeAllPending() {
        Stream.of(StateFile.values()).forEach(this::writePending);
    }

    /** Returns a note for {@code onlink status} that names the state files whose last write has failed, if any. */
    public Optional<Problem> problem() {
        // TreeMap's copy constructor relies on the size, and fails if another thread removes an entry meanwhile.
        Map<StateFile, String> failed = new TreeMap<>();
        failures.forEach(failed::put);
        String others =
                failed.keySet().stream().skip(1).map(StateFile::fileName).collect(Collectors.joining(", "));
        boolean repeated = pending.keySet().containsAll(failed.keySet());
        return failed.values().stream()
                .findFirst()
                .map(first -> Code.STATE_DIR
                        .note(first + (others.isEmpty() ? "" : ". These files were not written either: " + others))
                        .advise("make room on that disk, or make it writable"
                                + (repeated ? "" : "; then restart the agent")));
    }

    /** Returns how many writes of state files have failed since this directory was opened, including retries. */
    public long failureCount() {
        return failureCount.get();
    }

    /** Runs all delayed writes of state files now, and waits. Returns false if they take more than two seconds. */
    public boolean flush() {
        thread.execute(this::writeAllPending);
        return thread.await(FLUSH_WAIT);
    }

    /**
     * Runs the delayed writes, waits for two seconds at most, and drops those that remain. Writes that {@link #now} has
     * queued are not dropped, because the agent may restart within this process and need them.
     */
    @Override
    public void close() {
        if (!flush()) {
            LOG.warn("cannot write to {} within 2 s before stopping; the next start uses the previous state", path);
        }
        closed = true;
    }
}
