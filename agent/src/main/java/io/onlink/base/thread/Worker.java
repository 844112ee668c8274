package io.onlink.base.thread;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Runs tasks in the background. Whatever a task throws ends the agent with status 70, because a restart loses no packet.
 *
 * <p>A worker has a thread only while it has tasks, and ignores new ones once it is closed. Any thread may call it.
 */
public final class Worker implements AutoCloseable {
    /** A thread ends after this time without tasks. */
    private static final int IDLE_SECONDS = 10;

    private final ScheduledThreadPoolExecutor executor;

    /** Runs one task after the other, on a thread with this name. */
    public Worker(String name) {
        this(name, 1);
    }

    /** Runs up to {@code threads} tasks at once; that is 1 or more. */
    public Worker(String name, int threads) {
        executor = new ScheduledThreadPoolExecutor(
                threads, task -> thread(name, task), new ThreadPoolExecutor.DiscardPolicy());
        executor.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        executor.allowCoreThreadTimeOut(true);
    }

    /** A daemon thread for a task that has its own loop. The caller starts it. */
    public static Thread thread(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Runs the task after those that are already due. */
    public void execute(Runnable task) {
        executor.execute(FatalErrors.reporting(task));
    }

    /** Runs the task once, after the delay. */
    public void after(Duration delay, Runnable task) {
        var unused = executor.schedule(FatalErrors.reporting(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Repeats the task, with this pause before each run. The pause must be positive. */
    public void every(Duration pause, Runnable task) {
        long nanos = pause.toNanos();
        var unused = executor.scheduleWithFixedDelay(FatalErrors.reporting(task), nanos, nanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Waits for the tasks that are due now, on a worker with one thread.
     *
     * @return false if they have not ended within the limit, or the caller was interrupted
     */
    public boolean await(Duration limit) {
        CountDownLatch done = new CountDownLatch(1);
        execute(done::countDown);
        try {
            return executor.isShutdown()
                    ? executor.awaitTermination(limit.toNanos(), TimeUnit.NANOSECONDS)
                    : done.await(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Drops the waiting tasks and returns at once. A running task is not interrupted, which could make it fail. */
    @Override
    public void close() {
        executor.getQueue().clear();
        executor.shutdown();
    }
}
