package io.onlink.command.system;

import io.onlink.base.config.ConfigReader;
import io.onlink.base.error.ExitException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Manages the scripts in {@code /etc/onlink/undo}. Each script reverts what a command of Onlink has changed in the
 * files of another program. {@code onlink reset} runs the scripts. A purge of the package runs them too, at a time when
 * the Onlink program is already deleted.
 */
public final class Undo {
    private static final Path DIRECTORY = ConfigReader.DEFAULT_FILE.resolveSibling("undo");

    private Undo() {}

    /**
     * Stores a shell script that reverts a change to this host. Call this before making the change, so that an
     * interrupted change can be reverted too.
     */
    public static void note(String name, String script) throws ExitException {
        HostFiles.update(DIRECTORY.resolve(name), script + "\n");
    }

    /** Sets the modification time of an existing undo script to now. */
    public static void touch(String name) {
        Programs.run("touch", "-c", DIRECTORY.resolve(name).toString());
    }

    /** Runs one undo script to revert a failed change, and deletes the script if it succeeds. */
    public static void run(String name) throws ExitException {
        if (Programs.run("/bin/sh", DIRECTORY.resolve(name).toString()).succeeded()) {
            HostFiles.delete(DIRECTORY.resolve(name));
        }
    }

    /** Returns whether a script is stored that reverts Onlink's changes to the files of the program {@code name}. */
    public static boolean has(String name) {
        return DIRECTORY.resolve(name).toFile().exists();
    }

    public static boolean exist() {
        return DIRECTORY.toFile().exists();
    }

    /** Runs and deletes all undo scripts, but reports and keeps a script that fails. Returns whether all succeeded. */
    public static boolean runAll(PrintStream out) throws ExitException {
        boolean all = true;
        for (String name : Stream.ofNullable(DIRECTORY.toFile().list())
                .flatMap(Stream::of)
                .sorted()
                .toList()) {
            Programs.Result result =
                    Programs.run("/bin/sh", DIRECTORY.resolve(name).toString());
            out.println(
                    result.succeeded()
                            ? "removed: what Onlink had added to " + name
                            : "kept: what Onlink had added to " + name + ": " + result.output());
            if (result.succeeded()) {
                HostFiles.delete(DIRECTORY.resolve(name));
            }
            all &= result.succeeded();
        }
        if (all) {
            HostFiles.delete(DIRECTORY);
        }
        return all;
    }
}
