package io.onlink.cli.system;

import io.onlink.base.config.ConfigReader;
import io.onlink.base.error.ExitException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The scripts in {@code /etc/onlink/undo}. Each takes back what a command has changed in the files of another program.
 * {@code onlink reset} runs them, and so does a purge of the package, when the program is gone already.
 */
public final class Undo {
    private static final Path DIRECTORY = ConfigReader.DEFAULT_FILE.resolveSibling("undo");

    private Undo() {}

    /** Call it before the change, so that an interrupted one is taken back too. */
    public static void note(String name, String script) throws ExitException {
        HostFiles.update(DIRECTORY.resolve(name), script + "\n");
    }

    /** Gives the script the present time. */
    static void touch(String name) {
        Programs.run("touch", "-c", DIRECTORY.resolve(name).toString());
    }

    /** Takes back a change that has failed. */
    static void run(String name) throws ExitException {
        if (Programs.run("/bin/sh", DIRECTORY.resolve(name).toString()).succeeded()) {
            HostFiles.delete(DIRECTORY.resolve(name));
        }
    }

    /** Whether a command has changed that program. */
    static boolean has(String name) {
        return DIRECTORY.resolve(name).toFile().exists();
    }

    public static boolean exist() {
        return DIRECTORY.toFile().exists();
    }

    /** Runs and deletes all scripts. One that fails is named, and stays. Returns whether all have succeeded. */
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
