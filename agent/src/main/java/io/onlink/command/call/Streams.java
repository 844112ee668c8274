package io.onlink.command.call;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The standard streams of a command. {@code terminal} says whether {@code out} is a terminal. */
public record Streams(InputStream in, PrintStream out, PrintStream err, boolean terminal) {
    /** Returns whether this file descriptor is a terminal. {@link System#console} cannot test a single descriptor. */
    public static boolean isTerminal(int descriptor) {
        return leadsTo(descriptor, "/dev/(pts/|tty|console).*");
    }

    /** Whether another program reads {@code out}. */
    boolean writesToPipe() {
        return out.equals(System.out) && leadsTo(1, "(pipe|socket):.*");
    }

    private static boolean leadsTo(int descriptor, String pattern) {
        try {
            Path file = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor));
            return file.toString().matches(pattern);
        } catch (IOException e) {
            return false;
        }
    }
}
