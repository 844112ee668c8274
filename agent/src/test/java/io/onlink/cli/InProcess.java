package io.onlink.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.onlink.command.call.Command;
import io.onlink.command.call.Streams;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** Runs the real command line in the test's process. */
public final class InProcess {
    private InProcess() {}

    /** Returns {@code STATUS: OUTPUT}, including standard error. The command has no input, and may start no agent. */
    public static String onlink(List<String> arguments, Map<String, String> environment) {
        Command root = CommandTable.root(config -> {
            throw new AssertionError("the command would start an agent");
        });
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream printer = new PrintStream(output, true, UTF_8);
        int status = new OnlinkCommand(root, new Streams(InputStream.nullInputStream(), printer, printer, false))
                .run(arguments.toArray(String[]::new), environment);
        return status + ": " + output.toString(UTF_8);
    }
}
