package io.onlink.base.thread;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Stands in for the handler that ends an agent. */
public final class Uncaught implements AutoCloseable {
    private final Thread.UncaughtExceptionHandler original = Thread.getDefaultUncaughtExceptionHandler();
    private final CompletableFuture<Throwable> first = new CompletableFuture<>();

    public Uncaught() {
        Thread.setDefaultUncaughtExceptionHandler((thread, fault) -> first.complete(fault));
    }

    /** Waits for the fault that would end an agent. */
    public Throwable fault() throws Exception {
        return first.get(30, TimeUnit.SECONDS);
    }

    public boolean agentEnded() {
        return first.isDone();
    }

    @Override
    public void close() {
        Thread.setDefaultUncaughtExceptionHandler(original);
    }
}
