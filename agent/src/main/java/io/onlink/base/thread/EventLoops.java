package io.onlink.base.thread;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Netty's threads, tasks and listeners under the rule of {@link Worker}: whatever they throw ends the agent. */
public final class EventLoops {
    private EventLoops() {}

    /** A group of one event loop. Its thread starts with the first task. */
    public static IoEventLoopGroup create(String name, IoHandlerFactory io) {
        IoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory(name, true), io);
        onDone(group.next().terminationFuture(), ended -> {
            if (!ended.isSuccess()) {
                throw new IllegalStateException("the event loop " + name + " has ended", ended.cause());
            }
        });
        return group;
    }

    /** Runs the task on the loop, unless that has been shut down. */
    public static void execute(EventExecutor loop, Runnable task) {
        try {
            loop.execute(FatalErrors.reporting(task));
        } catch (RejectedExecutionException closed) {
            // The sockets that the task would use are closed too.
        }
    }

    /**
     * Runs the task on the loop after so many nanoseconds.
     *
     * @return for cancelling the task; has failed already if the loop has been shut down
     */
    public static Future<?> schedule(EventExecutor loop, long nanos, Runnable task) {
        try {
            return loop.schedule(FatalErrors.reporting(task), nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            return loop.newFailedFuture(closed);
        }
    }

    /** Calls back when the future has succeeded, failed or been cancelled. */
    public static <F extends Future<?>> void onDone(F future, Consumer<F> callback) {
        var unused = future.addListener(done -> FatalErrors.run(() -> callback.accept(future)));
    }
}
