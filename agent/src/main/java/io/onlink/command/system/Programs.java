package io.onlink.command.system;

import io.onlink.base.error.ExitException;
import io.onlink.base.error.NoAnswerException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs other programs of this host, with empty standard input and with English output. Arguments are passed as a list
 * and not through a shell, so that no value can inject a command.
 *
 * <p>A program that misses its deadline is killed with its children, and the call throws {@link NoAnswerException}.
 */
public final class Programs {
    /** The socket of this host's Docker daemon. All programs get it, whatever Docker context the user has chosen. */
    public static final String DOCKER_HOST = "unix:///run/docker.sock";

    /** A shell returns this exit status for a command that does not exist. */
    private static final int NOT_FOUND = 127;

    /** The search path is $PATH plus the standard system directories, because cloud-init and cron omit some. */
    private static final String PATH =
            System.getenv().getOrDefault("PATH", "/usr/local/bin") + ":/usr/sbin:/usr/bin:/sbin:/bin";

    private static final Duration QUESTION = Duration.ofMinutes(1);

    /** The deadline for shell scripts and systemctl's changes. A unit can wait two minutes for the network alone. */
    private static final Duration CHANGE = Duration.ofMinutes(5);

    /** After this time, the command prints on standard error which program it is waiting for. */
    private static final Duration NOTICE = Duration.ofSeconds(10);

    private Programs() {}

    /** The exit status of a program, and its merged stdout and stderr without surrounding blanks. */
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
    public static Result step(String name, String... arguments) {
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
        builder.environment().put("DOCKER_HOST", Programs.DOCKER_HOST);
        find(command.get(0)).ifPresent(file -> builder.command().set(0, file.toString()));
        return builder;
    }

    /** Returns a program's standard output, whatever its exit status is. Its errors go to those of this process. */
    public static byte[] output(List<String> command, Duration deadline) throws IOException {
        return await(start(command), command, deadline, notice -> {});
    }

    /** Runs a program and waits for it: five minutes for a script or a change by systemctl, otherwise one minute. */
    public static Result run(String... command) {
        return run(List.of(command), deadline(command), System.err::println);
    }

    static Duration deadline(String... command) {
        String changes = "(?s)(/bin/sh|systemctl (start|stop|restart|try-restart|enable|disable|daemon-reload)) .*";
        return (String.join(" ", command) + " ").matches(changes) ? CHANGE : QUESTION;
    }

    static Result run(List<String> command, Duration deadline, Consumer<String> notices) {
        try {
            Process process = builder(command).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(await(process, command, deadline, notices), StandardCharsets.UTF_8);
            return new Result(process.exitValue(), output.strip());
        } catch (IOException e) {
            return new Result(NOT_FOUND, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Waits for a program, and returns its output. It never blocks in a read, because a child of the program can keep
     * the pipe open forever.
     */
    private static byte[] await(Process process, List<String> command, Duration deadline, Consumer<String> notices)
            throws IOException {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        long start = System.nanoTime();
        boolean told = false;
        try (InputStream pipe = process.getInputStream()) {
            while (true) {
                boolean ended = process.waitFor(pipe.available() > 0 ? 0 : 50, TimeUnit.MILLISECONDS);
                output.write(pipe.readNBytes(pipe.available()));
                long waited = System.nanoTime() - start;
                if (ended) {
                    return output.toByteArray();
                } else if (waited > deadline.toNanos()) {
                    // Kill the parent before its children, so that a script does not go on with its next line.
                    Stream.concat(Stream.of(process.toHandle()), process.descendants())
                            .toList()
                            .forEach(ProcessHandle::destroyForcibly);
                    throw new NoAnswerException(name(command), deadline);
                } else if (!told && waited > Math.min(NOTICE.toNanos(), deadline.toNanos() / 2)) {
                    told = true;
                    notices.accept("waiting up to " + deadline.toSeconds() + " s for " + name(command));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Returns a command's first 80 characters, for messages. For a script, uses the last line, which does the work. */
    private static String name(List<String> command) {
        String text = String.join(" ", command).replaceFirst("(?s)^/bin/sh -c (.*\\n)?", "");
        return "'" + (text.length() > 80 ? text.substring(0, 80) + "..." : text) + "'";
    }
}
