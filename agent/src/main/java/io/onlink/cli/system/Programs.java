package io.onlink.cli.system;

import io.onlink.base.error.ExitException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs other programs of this host, without input and with English output. A program gets a list of arguments, so that no value
 * can become a command.
 */
public final class Programs {
    /** A shell returns this exit status for a command that does not exist. */
    private static final int NOT_FOUND = 127;

    /** The search path gets the usual directories, because cloud-init and cron leave out some of them. */
    private static final String PATH =
            System.getenv().getOrDefault("PATH", "/usr/local/bin") + ":/usr/sbin:/usr/bin:/sbin:/bin";

    private Programs() {}

    /** A result has the exit status of a program, and its merged stdout and stderr without surrounding blanks. */
    public record Result(int status, String output) {
        public boolean succeeded() {
            return status == 0;
        }

        /** Returns the output of a successful program. Otherwise throws an error that contains the output. */
        public String orThrow(String what) throws ExitException {
            if (!succeeded()) {
                throw ExitException.unavailable("cannot " + what + ": " + output);
            }
            return output;
        }
    }

    /** Returns whether a directory of the search path has this program. */
    public static boolean exists(String program) {
        return find(program).isPresent();
    }

    private static Optional<Path> find(String program) {
        return Stream.of(PATH.split(":", -1))
                .map(directory -> Path.of(directory).resolve(program))
                .filter(file -> file.isAbsolute() && Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /** Runs a step of the script {@code onlink-units}. */
    static Result step(String name, String... arguments) {
        String script = System.getProperty("onlink.launcher.home") + "/bin/onlink-units";
        return run(Stream.concat(Stream.of(script, name), Stream.of(arguments)).toArray(String[]::new));
    }

    /**
     * Runs a shell script. The script must contain no text from the agent, which has fewer rights than the caller.
     * {@code ArchitectureTest} lists the allowed callers.
     */
    public static Result shell(String script) {
        return run("/bin/sh", "-c", script);
    }

    public static Result run(String... command) {
        try {
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment().put("LC_ALL", "C.UTF-8");
            builder.environment().remove("LANGUAGE");
            builder.environment().put("PATH", PATH);
            // Docker commands must reach this host's daemon, even if the user's Docker context names another host.
            builder.environment().remove("DOCKER_CONTEXT");
            builder.environment().put("DOCKER_HOST", DockerNetwork.HOST);
            find(command[0]).ifPresent(file -> builder.command().set(0, file.toString()));
            Process process = builder.start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.waitFor(), output.strip());
        } catch (IOException e) {
            return new Result(NOT_FOUND, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Result(NOT_FOUND, "interrupted");
        }
    }
}
