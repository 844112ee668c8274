package io.onlink.cli.admin;

import io.onlink.base.build.Version;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.NoAnswerException;
import io.onlink.cli.query.AgentCommands;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Outcome;
import io.onlink.command.call.Streams;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.system.Programs;
import io.onlink.command.system.Service;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** {@code onlink report}: prints what a bug report needs. A part that fails prints its error, and the next part follows. */
public final class ReportCommand {
    /** No part prints a secret by itself. But an error message repeats a key or an invitation that someone has put into a setting. */
    private static final Pattern SECRET = Pattern.compile(
            "(?i)(" + Invitation.START + "|onlink-keys-)\\S*|[a-z0-9+/]{43,}=*|[a-z0-9+/]{20,}=(?![\\w])");

    private static final int MAX_LINES = 200;

    private ReportCommand() {}

    public static int run(Invocation call) throws ConfigException, ExitException {
        // Refuses unknown flags.
        var unused = new ConfigReader().locationWithoutFile(call.settings(), call.flags(), call.environment());
        call.out().println("This report has names and addresses of your hosts, but no key.");
        print(
                call,
                "versions",
                Version.read() + "\nJava " + Runtime.version() + "\nLinux " + System.getProperty("os.version") + " "
                        + System.getProperty("os.arch") + "\n"
                        + Programs.run("sed", "-n", "s/^PRETTY_NAME=//p", "/etc/os-release")
                                .output()
                                .replace("\"", ""));
        print(call, "settings of the running agent", output(call, inner -> {
            AgentLookup.find(inner).settingsAsText().print(inner.out());
            return 0;
        }));
        print(call, "onlink config", output(call, Outcome.of(HostCommands::config)));
        print(
                call,
                "onlink status",
                shortened(output(call, one -> AgentCommands.status(one, AgentLookup.find(one))), ReportCommand::label));
        print(call, "onlink doctor", output(call, HostCommands::doctor));
        print(call, "onlink history", output(call, AgentCommands::history));
        print(call, "Onlink's routes", shortened(output(call, ReportCommand::routes), line -> ""));
        print(
                call,
                "addresses, rules and routes",
                Programs.run("ip", "-br", "address").output() + "\n"
                        + Programs.run("ip", "rule").output() + "\n"
                        + Programs.run("ip", "route", "show", "table", "all")
                                .output()
                                .lines()
                                .filter(line -> !line.matches(".*(table local|proto (114|onlink)).*"))
                                .limit(MAX_LINES)
                                .collect(Collectors.joining("\n")));
        Programs.Result log = Programs.run(
                "journalctl", "--unit=" + Service.NAME + "*", "--lines=200", "--no-pager", "--no-hostname");
        print(
                call,
                "log",
                log.succeeded()
                        ? log.output()
                        : "the journal has no log of Onlink; add the agent's output, for example from 'podman logs' or 'kubectl logs'");
        return call.written(0);
    }

    /** The container image has no program ip. */
    private static int routes(Invocation call) throws ConfigException, ExitException {
        try (LinuxKernel kernel = LinuxKernel.open(call.location().tunnel())) {
            kernel.dump().table().all().forEach(call.out()::println);
            return 0;
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }

    static String label(String line) {
        return line.split(" ", 2)[0];
    }

    /** Keeps the first lines of each kind, and counts the others. A large mesh has several lines for each peer. */
    static String shortened(String text, UnaryOperator<String> kind) {
        Map<String, Integer> seen = new HashMap<>();
        List<String> all = text.lines().toList();
        List<String> kept = all.stream()
                .filter(line -> seen.merge(kind.apply(line), 1, Integer::sum) <= MAX_LINES)
                .toList();
        return String.join("\n", kept)
                + (kept.size() < all.size() ? "\n(" + (all.size() - kept.size()) + " more lines like these)" : "");
    }

    private static String output(Invocation call, Command.Action action) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream to = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        try {
            var unused = action.run(
                    call.with(List.of(), call.flags(), new Streams(InputStream.nullInputStream(), to, to, false)));
        } catch (ConfigException | ExitException | NoAnswerException e) {
            to.println(e.getMessage());
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static void print(Invocation call, String title, String text) {
        call.out().println("\n== " + title + "\n" + SECRET.matcher(text.strip()).replaceAll("(hidden)"));
    }
}
