package io.onlink.linux;

import io.onlink.Commands;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import jnr.ffi.LibraryLoader;
import org.jspecify.annotations.Nullable;

/**
 * Runs tests in a temporary network namespace, which exists as long as its thread.
 *
 * <p>Sockets and processes that the thread opens belong to the namespace. It has a veth pair, {@code tunl1} and {@code
 * far}, both up. The name tunl0 may be taken: the ipip module creates that link in every namespace.
 */
public final class Namespace {
    public static final String TUNNEL = "tunl1";

    private static final int CLONE_NEWNET = 0x40000000;

    /** Timeout for a test. */
    private static final int SECONDS = 600;

    static final C LIBRARY = LibraryLoader.create(C.class).failImmediately().load("c");

    private Namespace() {}

    /** C functions for jnr-ffi. */
    public interface C {
        int unshare(int flags);

        int open(String path, int flags);

        int ioctl(int fd, long request, long argument);
    }

    /** The code of a test. */
    public interface Body {
        void run() throws Exception;
    }

    /** Runs the code on a new thread in a new network namespace. Throws what the code throws. */
    public static void inside(Body body) throws Exception {
        Throwable[] thrown = new Throwable[1];
        Thread thread = new Thread(
                () -> {
                    try {
                        enter();
                        body.run();
                    } catch (Throwable e) {
                        thrown[0] = e;
                    }
                },
                "namespace");
        thread.setDaemon(true);
        thread.start();
        thread.join(TimeUnit.SECONDS.toMillis(SECONDS));
        if (thread.isAlive()) {
            AssertionError hung = new AssertionError("not done within " + SECONDS + " s");
            hung.setStackTrace(thread.getStackTrace());
            throw hung;
        }
        rethrow(thrown[0]);
    }

    private static void rethrow(@Nullable Throwable thrown) throws Exception {
        if (thrown instanceof Exception exception) {
            throw exception;
        }
        if (thrown instanceof Error error) {
            throw error;
        }
    }

    private static void enter() throws Exception {
        if (LIBRARY.unshare(CLONE_NEWNET) != 0) {
            throw new IllegalStateException("unshare(CLONE_NEWNET) failed; these tests need root");
        }
        // Reading a link makes the kernel send its pending carrier notification now. Otherwise that could arrive later
        // and look like an effect of the test.
        feed("ip -batch -", """
                link set lo up
                link add tunl1 type veth peer name far
                link set far up
                address add 10.42.1.0/32 dev tunl1
                link set tunl1 up
                link show far
                link show tunl1
                """);
    }

    /** Runs a command and returns its standard output. Throws if the command fails. */
    public static String run(String command) throws IOException, InterruptedException {
        return feed(command, "");
    }

    /** Runs a command with the given input. {@code ip} names Onlink's protocol only if the package is installed, so this gives its number. */
    public static String feed(String command, String input) throws IOException, InterruptedException {
        String output = Commands.output(input, command.split(" ", -1));
        return output.replace("proto onlink", "proto 114")
                .replaceAll("[ \t]+\n", "\n")
                .strip();
    }
}
