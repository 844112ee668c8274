package io.onlink;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Runs commands for tests. */
public final class Commands {
    private Commands() {}

    /**
     * What a command has printed. Tests compare only the output: {@code ip} prints errors, and succeeds, when another test creates or
     * deletes a namespace at the same time.
     */
    public record Result(int status, String output, String errors) {}

    /** Prepares a command. It has no JAVA_HOME, so that the launcher uses the Java that ships with it. */
    public static ProcessBuilder builder(String... command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().remove("JAVA_HOME");
        return builder;
    }

    /**
     * Runs a command for at most five minutes and returns its standard output.
     *
     * @throws IllegalStateException if the command fails
     */
    public static String output(String input, String... command) {
        Result result = run(builder(command), input, Duration.ofMinutes(5));
        if (result.status() != 0) {
            throw new IllegalStateException(String.join(" ", command) + ": status " + result.status() + ", "
                    + result.output() + result.errors());
        }
        return result.output();
    }

    /** Runs a command to its end, or kills it at the time limit. */
    public static Result run(ProcessBuilder command, String input, Duration limit) {
        try {
            Path errors = Files.createTempFile("onlink-stderr", null);
            try {
                Process process = command.redirectError(errors.toFile()).start();
                var unused = process.onExit()
                        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(late -> process.destroyForcibly());
                try (var in = process.getOutputStream()) {
                    in.write(input.getBytes(StandardCharsets.UTF_8));
                }
                String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                return new Result(process.waitFor(), output, Files.readString(errors));
            } finally {
                Files.delete(errors);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
