package io.onlink.state;

import io.onlink.thread.Worker;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs writes one after the other on a thread of its own. The caller waits for each, but at most one second: a disk that
 * hangs, for example while it is frozen for a snapshot, must not delay routing. While it hangs, callers do not wait at all.
 * All writes are done when the disk works again.
 */
public final class DiskWriter implements Executor {
    private static final int MAX_WAIT_SECONDS = 1;

    private static final Logger LOG = LoggerFactory.getLogger(DiskWriter.class);

    private final Worker thread = new Worker("onlink-disk");
    private volatile boolean hangs;

    /** Any thread. An exception from {@code write} ends the agent. */
    @Override
    public void execute(Runnable write) {
        thread.execute(() -> {
            write.run();
            hangs = false;
        });
        if (!hangs && !thread.await(Duration.ofSeconds(MAX_WAIT_SECONDS))) {
            hangs = true;
            LOG.warn(
                    "the disk of the state directory does not respond; routing continues, state is written when it does");
        }
    }
}
