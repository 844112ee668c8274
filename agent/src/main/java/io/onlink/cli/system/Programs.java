package io.onlink.cli.system;

import io.onlink.base.error.ExitException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Runs other programs of this host, without input and with English output. */
public final class Programs {
    /** The status of a command that does not exist, as in a shell. */
    private static final int NOT_FOUND = 127;

    private Programs() {}

    /** The exit status, and both outputs without the blanks around them. */
    public record Result(int status, String output) {
        public boolean succeeded() {
            return status == 0;
        }

        /** The output; throws with it unless the program has succeeded. */
        public String orThrow(String what) throws ExitException {
            if (!succeeded()) {
                throw ExitException.unavailable("cannot " + what + ": " + output);
            }
            return output;
        }
    }

    public static Result shell(String script) {
        return run("/bin/sh", "-c", script);
    }

    public static Result run(String... command) {
        try {
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment().put("LC_ALL", "C.UTF-8");
            builder.environment().remove("LANGUAGE");
            // cloud-init and cron leave these out.
            builder.environment().merge("PATH", "/usr/sbin:/usr/bin:/sbin:/bin", (given, more) -> given + ":" + more);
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
