package io.onlink.command.call;

import io.onlink.base.thread.Worker;
import java.io.PrintStream;

/** Until it is closed, a signal such as Ctrl-C makes the command say how to finish its work. */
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
            // The hook runs already.
        }
    }
}
