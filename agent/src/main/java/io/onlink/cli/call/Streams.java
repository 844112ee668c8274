package io.onlink.cli.call;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The standard streams of a command. {@code terminal} says whether {@code out} is one. */
public record Streams(InputStream in, PrintStream out, PrintStream err, boolean terminal) {
    /** Whether this file descriptor is a terminal. {@link System#console} cannot tell that for a single one. */
    public static boolean isTerminal(int descriptor) {
        try {
            Path file = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor));
            return file.toString().matches("/dev/(pts/|tty|console).*");
        } catch (IOException e) {
            return false;
        }
    }
}
