package io.onlink.cli.system;

import io.onlink.base.error.ExitException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs other programs of this host, with empty standard input and with English output. Arguments are passed as a list
 * and not through a shell, so that no value can inject a command.
 */
public final class Programs {
    /** A shell returns this exit status for a command that does not exist. */
    private static final int NOT_FOUND = 127;

    /** The search path is $PATH plus the standard system directories, because cloud-init and cron omit some. */
    private static final String PATH =
            System.getenv().getOrDefault("PATH", "/usr/local/bin") + ":/usr/sbin:/usr/bin:/sbin:/bin";

    private Programs() {}

    /** A result has the exit status of a program, and its merged stdout and stderr without surrounding blanks. */
    public record Result(int status, String output) {
        public boolean succeeded() {
            return status == 0;
        }

        /** Returns the program's output if it has succeeded. Otherwise throws the error "cannot WHAT: OUTPUT". */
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

    /** Runs Onlink's helper script {@code onlink-units} with the subcommand {@code name} and these arguments. */
    static Result step(String name, String... arguments) {
        String script = System.getProperty("onlink.launcher.home") + "/bin/onlink-units";
        return run(Stream.concat(Stream.of(script, name), Stream.of(arguments)).toArray(String[]::new));
    }

    /**
     * Runs a shell script. The script must contain no text received from the agent process, which has fewer privileges
     * than the calling command. {@code ArchitectureTest} lists the classes that may call this method.
     */
    public static Result shell(String script) {
        return run("/bin/sh", "-c", script);
    }

    /** Starts a program whose standard output the caller reads. Its errors go to those of this process. */
    public static Process start(List<String> command) throws IOException {
        Process process =
                builder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        process.getOutputStream().close();
        return process;
    }

    private static ProcessBuilder builder(List<String> command) {
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command));
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().remove("LANGUAGE");
        builder.environment().put("PATH", PATH);
        // Docker commands must reach this host's daemon, even if the user's Docker context names another host.
        builder.environment().remove("DOCKER_CONTEXT");
        builder.environment().put("DOCKER_HOST", DockerNetwork.HOST);
        find(command.get(0)).ifPresent(file -> builder.command().set(0, file.toString()));
        return builder;
    }

    public static Result run(String... command) {
        try {
            Process process =
                    builder(List.of(command)).redirectErrorStream(true).start();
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
