package io.onlink.base.thread;

import java.time.Duration;
import java.util.OptionalLong;

/** A task that runs in the background when it is asked for. Requests that overlap lead to one run. Any thread. */
public final class Job implements AutoCloseable {
    /** How long closing waits for a run. */
    private static final Duration CLOSE_TIME = Duration.ofSeconds(2);

    private final Worker worker;
    private final Runnable task;

    /** When the next run is due, by {@link System#nanoTime}. */
    private OptionalLong dueAt = OptionalLong.empty();

    /** Whatever the task throws ends the agent. */
    public Job(String thread, Runnable task) {
        this(new Worker(thread), task);
    }

    /** The same on a worker with one thread, which other tasks may share. Closing the job closes the worker. */
    public Job(Worker worker, Runnable task) {
        this.worker = worker;
        this.task = task;
    }

    /** Runs the task after the delay, unless a run is due earlier. The task may call this too. */
    public synchronized void runWithin(Duration delay) {
        long at = System.nanoTime() + delay.toNanos();
        if (dueAt.isEmpty() || at - dueAt.getAsLong() < 0) {
            dueAt = OptionalLong.of(at);
            worker.after(delay, () -> {
                if (begin(at)) {
                    task.run();
                }
            });
        }
    }

    /** False if an earlier request has replaced this one. */
    private synchronized boolean begin(long at) {
        boolean current = dueAt.equals(OptionalLong.of(at));
        dueAt = current ? OptionalLong.empty() : dueAt;
        return current;
    }

    /** Ends all runs. Returns false if one is still under way after two seconds. */
    public boolean stop() {
        worker.close();
        return worker.await(CLOSE_TIME);
    }

    @Override
    public void close() {
        stop();
    }
}
