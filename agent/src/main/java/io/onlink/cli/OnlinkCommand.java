package io.onlink.cli;

import io.onlink.config.AgentLocation;
import io.onlink.config.Config;
import io.onlink.config.ConfigException;
import io.onlink.config.ConfigReader;
import io.onlink.config.InputText;
import io.onlink.config.Setting;
import io.onlink.config.StartupException;
import io.onlink.config.Suggestions;
import io.onlink.crypto.Key;
import io.onlink.host.workload.ContainerRuntime;
import io.onlink.inet.Ip;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The {@code onlink} command line: finds the command, runs it and returns its exit status. */
public final class OnlinkCommand {
    /** The agent did what it could and names what is left to do (RFC 9110 section 15.3.3). */
    private static final int HTTP_ACCEPTED = 202;

    private static final Set<String> HELP_FLAGS = Set.of("-h", "--help");

    /** What people type to stop the agent; none of these is a command. */
    private static final Set<String> STOP_WORDS = Set.of("stop", "quit", "exit", "shutdown", "down", "kill");

    private final Commands commands;
    private final InputStream in;
    private final PrintStream out;
    private final PrintStream err;

    public OnlinkCommand(Commands commands) {
        this(commands, System.in, System.out, System.err);
    }

    OnlinkCommand(Commands commands, InputStream in, PrintStream out, PrintStream err) {
        this.commands = commands;
        this.in = in;
        this.out = out;
        this.err = err;
    }

    /** Runs the command; returns the exit status. */
    public int run(String[] arguments, Map<String, String> environment) {
        List<String> words = new ArrayList<>(InputText.arguments(arguments));
        if (words.isEmpty()) {
            new CommandLine(Help.root()).usage(err);
            return StartupException.USAGE;
        }
        if (words.get(0).equals("help")) {
            words.remove(0);
            words.add("--help");
        }
        String command = words.get(0);
        // picocli prints help and reports errors. Other commands do without it: it would add a tenth to each start.
        if (Help.COMMANDS.contains(command) && words.stream().noneMatch(HELP_FLAGS::contains)) {
            return runCommand(command, words.subList(1, words.size()), environment);
        }
        if (Help.COMMANDS.contains(command) || command.equals(Help.AUTHORITY) || command.startsWith("-")) {
            return runPicocli(words);
        }
        return unknown(command);
    }

    private int unknown(String command) {
        List<String> names = new ArrayList<>(Help.COMMANDS);
        names.add(Help.AUTHORITY);
        String advice = STOP_WORDS.contains(command)
                ? "; to stop the agent: onlink leave"
                : Suggestions.suggest(command, names);
        err.println("onlink: there is no command '" + command + "'" + advice);
        err.println("'onlink help' lists all commands");
        return StartupException.USAGE;
    }

    private int runPicocli(List<String> words) {
        CommandLine root = new CommandLine(Help.root());
        try {
            if (words.get(0).equals(Help.AUTHORITY)) {
                return authority(words.subList(1, words.size()));
            }
            // Without the flags: help is printed even if one of them is wrong.
            ParseResult parsed = root.parseArgs(words.get(0));
            if (parsed.hasSubcommand()) {
                parsed.subcommand().commandSpec().commandLine().usage(out);
            } else if (parsed.isVersionHelpRequested()) {
                out.println(commands.version().get());
            } else {
                root.usage(out);
            }
            return 0;
        } catch (ParameterException e) {
            err.println("onlink: " + e.getMessage());
            CommandLine.UnmatchedArgumentException.printSuggestions(
                    e, new PrintWriter(err, true, StandardCharsets.UTF_8));
            err.println("'" + e.getCommandLine().getCommandSpec().qualifiedName() + " --help' lists what is possible");
            return StartupException.USAGE;
        }
    }

    private int authority(List<String> words) {
        CommandLine command = new CommandLine(AuthorityCommand.spec().name("onlink authority"));
        ParseResult parsed = command.parseArgs(words.toArray(String[]::new));
        return checkWritten(new AuthorityCommand(out, err).run(command, parsed));
    }

    private int runCommand(String command, List<String> flags, Map<String, String> environment) {
        try {
            return run(command, flags, environment);
        } catch (ConfigException e) {
            e.problems().forEach(problem -> err.println("onlink: " + problem));
            return StartupException.CONFIG;
        } catch (StartupException e) {
            err.println("onlink: " + e.text());
            return e.status();
        }
    }

    private int run(String command, List<String> flags, Map<String, String> environment)
            throws ConfigException, StartupException {
        ConfigReader reader = new ConfigReader();
        return switch (command) {
            case Help.KEYGEN -> {
                reader.location(flagsOf(command), flags, Map.of());
                out.println(Key.newText(new SecureRandom()));
                yield checkWritten(0);
            }
            case Help.INIT -> {
                new InitCommand(out, new AgentStarter(out)).run(flags, environment);
                yield checkWritten(0);
            }
            case Help.INVITE -> {
                new InviteCommand(out).run(flags, environment);
                yield checkWritten(0);
            }
            case Help.JOIN -> {
                new JoinCommand(in, out, new AgentStarter(out)).run(flags, environment);
                yield checkWritten(0);
            }
            case Help.AGENT -> commands.agent().applyAsInt(reader.read(flags, environment));
            case Help.DOCTOR -> doctor(flags, environment);
            case Help.CONFIG -> config(reader.read(flags, environment));
            case Help.CLEANUP -> commands.cleanup().applyAsInt(reader.location(flagsOf(command), flags, environment));
            // If the location is uncertain, this fails: the wrong agent might leave.
            case Help.LEAVE -> ask(reader.location(flagsOf(command), flags, environment), "POST", "/v1/leave");
            case Help.RENUMBER -> ask(runningAgent(command, flags, environment), "POST", "/v1/renumber");
            case Help.REKEY -> ask(runningAgent(command, flags, environment), "POST", "/v1/rekey");
            case Help.NETWORK -> network(flags, environment);
            default -> show(command, flags, environment);
        };
    }

    private int config(Config config) {
        config.effective().forEach(out::println);
        List<String> problems = commands.check().apply(config);
        problems.forEach(problem -> err.println("onlink: " + problem));
        return checkWritten(problems.isEmpty() ? 0 : StartupException.CONFIG);
    }

    private int doctor(List<String> flags, Map<String, String> environment) throws ConfigException, StartupException {
        List<String> settings = new ArrayList<>(flags);
        boolean fix = settings.remove(Help.FIX);
        String format = takeFormat(settings);
        if (format.isEmpty()) {
            return StartupException.CONFIG;
        }
        Config config = withoutSubnet(settings, environment);
        return checkWritten(commands.doctor().run(config, fix, format.equals("json"), out));
    }

    /** Reads the settings. A host can be checked before its subnet is chosen: an example takes its place. */
    private static Config withoutSubnet(List<String> flags, Map<String, String> environment) throws ConfigException {
        try {
            return new ConfigReader().read(flags, environment);
        } catch (ConfigException e) {
            boolean onlySubnet = e.problems().stream()
                    .allMatch(problem -> problem.setting().equals(Setting.SUBNET.key())
                            && problem.text().startsWith("missing"));
            if (!onlySubnet) {
                throw e;
            }
            List<String> more = new ArrayList<>(flags);
            more.addAll(List.of(Setting.SUBNET.flag(), "10.42.1.0/24"));
            return new ConfigReader().read(more, environment);
        }
    }

    /**
     * Removes {@code FLAG VALUE} or {@code FLAG=VALUE}, which may stand anywhere between other flags. Returns the last value,
     * or the default.
     */
    static String take(List<String> words, String flag, String defaultValue) {
        String value = defaultValue;
        for (int i = 0; i < words.size(); ) {
            if (words.get(i).equals(flag)) {
                words.remove(i);
                value = i < words.size() ? words.remove(i) : "";
            } else if (words.get(i).startsWith(flag + "=")) {
                value = words.remove(i).substring(flag.length() + 1);
            } else {
                i++;
            }
        }
        return value;
    }

    /** Removes {@code -o FORMAT}. Returns text or json, or reports the error and returns an empty text. */
    private String takeFormat(List<String> words) {
        String format = take(words, "-o", "text").toLowerCase(Locale.ROOT);
        if (format.equals("text") || format.equals("json")) {
            return format;
        }
        err.println("onlink: -o: '" + format + "' is not text or json");
        return "";
    }

    private int network(List<String> flags, Map<String, String> environment) throws ConfigException {
        List<String> settings = new ArrayList<>(flags);
        String runtime = takeArgument(settings);
        if (ContainerRuntime.of(runtime).isEmpty()) {
            err.println("onlink: network: "
                    + (runtime.isEmpty() ? "the runtime is missing" : "there is no runtime '" + runtime + "'")
                    + "; give one of " + ContainerRuntime.labels());
            return StartupException.CONFIG;
        }
        return ask(runningAgent(Help.NETWORK, settings, environment), "GET", "/v1/network/" + runtime);
    }

    /** Prints a page of the agent. */
    private int show(String command, List<String> flags, Map<String, String> environment) throws ConfigException {
        List<String> settings = new ArrayList<>(flags);
        String format = takeFormat(settings);
        if (format.isEmpty()) {
            return StartupException.CONFIG;
        }
        String page = "/v1/" + command + (format.equals("json") ? ".json" : "");
        if (command.equals(Help.EXPLAIN)) {
            try {
                page += "/" + Ip.parse(takeArgument(settings));
            } catch (IllegalArgumentException e) {
                err.println("onlink: explain: " + e.getMessage());
                return StartupException.CONFIG;
            }
        }
        return ask(runningAgent(command, settings, environment), "GET", page);
    }

    /** Removes the first word that is neither a flag nor its value; returns it, or an empty text if there is none. */
    private static String takeArgument(List<String> words) {
        for (int i = 0; i < words.size(); i += words.get(i).contains("=") ? 1 : 2) {
            if (!words.get(i).startsWith("-")) {
                return words.remove(i);
            }
        }
        return "";
    }

    /** Where the agent runs. A mistake in the YAML file, made after the agent's start, is only a warning here. */
    private AgentLocation runningAgent(String command, List<String> flags, Map<String, String> environment)
            throws ConfigException {
        ConfigReader reader = new ConfigReader();
        try {
            return reader.location(flagsOf(command), flags, environment);
        } catch (ConfigException e) {
            AgentLocation agent = reader.locationWithoutFile(flagsOf(command), flags, environment);
            e.problems()
                    .forEach(problem ->
                            err.println("onlink: warning: " + problem + "; asking the agent at " + agent.runDir()));
            return agent;
        }
    }

    /** Returns the status, or another one if the output was lost: a key file, for example, would be empty. */
    private int checkWritten(int status) {
        if (!out.checkError()) {
            return status;
        }
        err.println("onlink: cannot write the output: the disk is full, or the program that reads it has ended");
        return StartupException.NOT_WRITTEN;
    }

    static Set<Setting> flagsOf(String command) {
        return switch (command) {
            case Help.AGENT, Help.CONFIG, Help.DOCTOR -> EnumSet.allOf(Setting.class);
            case Help.CLEANUP -> EnumSet.of(Setting.RUN_DIR, Setting.STATE_DIR, Setting.TUNNEL, Setting.CONFIG);
            case Help.KEYGEN -> EnumSet.noneOf(Setting.class);
            // These accept all settings. Help lists those that differ from host to host.
            case Help.INIT ->
                EnumSet.of(
                        Setting.OVERLAY_CIDR,
                        Setting.NODE_NAME,
                        Setting.NODE_IP,
                        Setting.SUBNET,
                        Setting.BRIDGE,
                        Setting.MASQUERADE,
                        Setting.ENCRYPT,
                        Setting.CONFIG);
            case Help.JOIN ->
                EnumSet.of(
                        Setting.NODE_NAME,
                        Setting.NODE_IP,
                        Setting.SUBNET,
                        Setting.BRIDGE,
                        Setting.MASQUERADE,
                        Setting.CONFIG);
            default -> EnumSet.of(Setting.RUN_DIR, Setting.CONFIG);
        };
    }

    private int ask(AgentLocation agent, String method, String path) {
        ControlClient.Reply reply;
        try {
            reply = new ControlClient(agent.socket()).request(method, path);
        } catch (IOException e) {
            err.println("onlink: " + noAnswer(agent, path, e));
            return StartupException.UNAVAILABLE;
        }
        String end = reply.body().isEmpty() || reply.body().endsWith("\n") ? "" : "\n";
        if (reply.status() == 200) {
            out.print(reply.body() + end);
            out.flush();
            return method.equals("GET") ? checkWritten(0) : 0; // the agent has left, whether this was printed or not
        }
        boolean accepted = reply.status() == HTTP_ACCEPTED;
        String prefix = accepted ? "" : "the agent answers with status " + reply.status() + ": ";
        err.print("onlink: " + prefix + reply.body() + end);
        err.flush();
        return accepted ? StartupException.UNAVAILABLE : 1;
    }

    static String noAnswer(AgentLocation agent, String path, IOException failure) {
        Path socket = agent.socket();
        boolean missing = failure instanceof ConnectException;
        try {
            socket.getFileSystem().provider().checkAccess(socket, AccessMode.WRITE);
        } catch (AccessDeniedException e) {
            return "permission denied; run this command as root";
        } catch (IOException e) {
            missing = true;
        }
        if (!missing) {
            return "the agent at " + agent.runDir() + " does not answer: " + failure.getMessage() + "; see its log";
        }
        String next = path.equals("/v1/leave")
                ? "remove its routes with 'onlink cleanup'"
                : "start it with 'systemctl start onlink'";
        return "no agent is running at " + agent.runDir() + "; " + next + ", or give its --run-dir";
    }
}
