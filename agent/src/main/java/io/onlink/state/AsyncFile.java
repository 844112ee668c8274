package io.onlink.state;

import io.onlink.config.IoErrors;
import io.onlink.thread.Worker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A list that is kept in a file for the next run, and written by a thread of its own.
 *
 * <p>The file is written only if the list has changed, and at most once in {@value #PAUSE_SECONDS} s. If the disk is full,
 * read-only or slow, routing goes on: the failure is logged once and counted, and writing is tried again every minute.
 */
public abstract class AsyncFile<T> implements AutoCloseable {
    /** From a change until it is written; further changes in that time are written with it. */
    static final int PAUSE_SECONDS = 5;

    /** Between two attempts to write after a failure. */
    static final Duration RETRY = Duration.ofMinutes(1);

    /** How long {@link #close} waits for the last write. */
    private static final int CLOSE_SECONDS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(AsyncFile.class);

    final Path file;
    private final Duration retry;
    private final Function<List<T>, byte[]> encoder;
    private final String consequence;
    private final AtomicReference<@Nullable List<T>> pending = new AtomicReference<>();

    /** Whether the pending list waits for the next attempt after a failure. A new change does not wait that long. */
    private final AtomicBoolean retrying = new AtomicBoolean();

    private final Worker writer = new Worker("onlink-state");

    /** Content of the file; used by the writing thread only. */
    private byte[] written = {};

    private volatile Optional<String> failure = Optional.empty();

    private final AtomicLong failures = new AtomicLong();

    /**
     * A file that need not exist yet.
     *
     * @param retry between two attempts to write after a failure
     * @param consequence what it means for the user if the file cannot be written, for the log
     */
    AsyncFile(Path file, Duration retry, Function<List<T>, byte[]> encoder, String consequence) {
        this.file = file;
        this.retry = retry;
        this.encoder = encoder;
        this.consequence = consequence;
    }

    /**
     * What an earlier run has written. Empty if there is no file, or if it cannot be used, which is logged.
     *
     * @param max longest file, in bytes
     * @param consequence what it means for the user if the file cannot be used, for the log
     */
    static <T> List<T> read(Path file, int max, Function<byte[], List<T>> decoder, String consequence) {
        try {
            return AtomicFiles.read(file, max).map(decoder).orElse(List.of());
        } catch (IOException e) {
            LOG.warn("ignoring {}: {}; {}", file, IoErrors.text(e), consequence);
        } catch (IllegalArgumentException e) {
            LOG.warn("ignoring {}: {}; {}", file, e.getMessage(), consequence);
        }
        return List.of();
    }

    /** Writes this list soon, unless the file already contains it. Any thread; returns at once. */
    public void keep(List<T> list) {
        boolean idle = pending.getAndSet(List.copyOf(list)) == null;
        if (retrying.getAndSet(false) || idle) {
            writer.after(Duration.ofSeconds(PAUSE_SECONDS), this::write);
        }
    }

    /** How many attempts to write have failed. */
    public long failures() {
        return failures.get();
    }

    /** Why the last write has failed, and what follows; empty if it has not. */
    public Optional<String> failure() {
        return failure;
    }

    void hurry() {
        writer.execute(this::write);
    }

    private void write() {
        List<T> list = pending.getAndSet(null);
        if (list == null) {
            return;
        }
        byte[] bytes = encoder.apply(list);
        if (Arrays.equals(bytes, written)) {
            return;
        }
        try {
            AtomicFiles.replace(file, ByteBuffer.wrap(bytes));
            written = bytes;
            if (failure.isPresent()) {
                LOG.info("{} can be written again", file);
            }
            failure = Optional.empty();
        } catch (IOException e) {
            String text = "cannot write " + file + ": " + IoErrors.text(e) + "; " + consequence;
            if (failure.isEmpty()) {
                LOG.warn("{}", text);
            }
            failure = Optional.of(text);
            failures.incrementAndGet();
            retrying.set(true);
            if (pending.compareAndSet(null, list)) {
                writer.after(retry, this::write);
            }
        }
    }

    /** Writes the last change, and waits up to {@value #CLOSE_SECONDS} s for it. */
    @Override
    public void close() {
        writer.execute(this::write);
        if (!writer.await(Duration.ofSeconds(CLOSE_SECONDS))) {
            LOG.warn(
                    "cannot write {} before stopping: the disk does not respond; the next start uses its previous content",
                    file);
        }
        writer.close();
    }
}
