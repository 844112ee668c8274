package io.onlink.base.thread;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes faults to the thread's handler for uncaught exceptions, which in an agent ends the process. Executors and futures
 * would keep them to themselves, and the agent would continue without the task.
 */
public final class FatalErrors {
    private FatalErrors() {}

    /** Runs the task now, and reports whatever it throws. */
    public static void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable fault) {
            report(fault);
        }
    }

    /** Calls back with the result, unless the stage is cancelled. Reports a failure of the stage or of the callback. */
    public static <T> void onResult(CompletionStage<T> stage, Consumer<T> callback) {
        onDone(stage, (result, failure) -> {
            if (failure == null) {
                callback.accept(result);
            } else if (!(failure instanceof CancellationException)) {
                report(failure);
            }
        });
    }

    /** Calls back as {@link CompletionStage#whenComplete} does. Reports a failure of the callback. */
    public static <T> void onDone(CompletionStage<T> stage, BiConsumer<T, @Nullable Throwable> callback) {
        var unused = stage.whenComplete((result, failure) -> run(() -> callback.accept(result, failure)));
    }

    static Runnable reporting(Runnable task) {
        return () -> run(task);
    }

    /** Does not return in an agent. */
    static void report(Throwable fault) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, fault);
    }
}
