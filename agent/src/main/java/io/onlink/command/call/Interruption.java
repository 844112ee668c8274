package io.onlink.command.call;

import io.onlink.base.thread.Worker;
import java.io.PrintStream;

/** While open, makes a signal such as Ctrl-C print that the user must run the command again to finish it. */
public final class Interruption implements AutoCloseable {
    private final Thread hook;

    public Interruption(PrintStream err) {
        hook = Worker.thread(
                "interruption", () -> err.println("onlink: interrupted; to finish the change, run the command again"));
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The JVM is shutting down, so the hook is already running.
        }
    }
}
