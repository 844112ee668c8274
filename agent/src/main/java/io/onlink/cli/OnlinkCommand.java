package io.onlink.cli;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.InputText;
import io.onlink.base.config.Suggestions;
import io.onlink.base.error.ExitException;
import io.onlink.cli.call.Command;
import io.onlink.cli.call.Invocation;
import io.onlink.cli.call.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/** The {@code onlink} command line: finds the command, runs it and returns its exit status. */
public final class OnlinkCommand {
    /** What people type to stop the agent; none of these is a command. */
    private static final Set<String> STOP_WORDS = Set.of("stop", "quit", "exit", "shutdown", "down", "kill");

    /** What an agent returns in place of an exit status, to be started again with the settings as they are now. */
    public static final int RELOAD = -1;

    private final Command root;
    private final Streams streams;

    /** {@code agent} runs an agent until it stops, and returns the exit status. */
    public OnlinkCommand(ToIntFunction<Config> agent) {
        this(CommandTable.root(agent), new Streams(System.in, System.out, System.err, Streams.isTerminal(1)));
    }

    OnlinkCommand(Command root, Streams streams) {
        this.root = root;
        this.streams = streams;
    }

    /** Runs the command; returns the exit status. */
    public int run(String[] arguments, Map<String, String> environment) {
        List<String> words = new ArrayList<>(InputText.arguments(arguments));
        if (words.indexOf("help") == 0 || words.equals(List.of("version"))) {
            words.add("--" + words.remove(0));
        }
        try {
            return run(root, root.name(), words, environment);
        } catch (ConfigException e) {
            e.problems().forEach(problem -> streams.err().println("onlink: " + problem));
            e.advice().lines().forEach(streams.err()::println);
            return ExitException.CONFIG;
        } catch (ExitException e) {
            streams.err().println("onlink: " + e.text());
            return e.status();
        }
    }

    /** {@code path} is the command's full name, such as {@code onlink authority sign}. */
    private int run(Command command, String path, List<String> words, Map<String, String> environment)
            throws ConfigException, ExitException {
        if (command.subcommands().isEmpty()) {
            // Help is printed even if another flag is wrong.
            return words.contains("-h") || words.contains("--help")
                    ? Help.answer(command, path, List.of("--help"), streams)
                    : command.action().run(Invocation.parse(command, words, environment, streams));
        }
        if (words.isEmpty() || words.get(0).startsWith("-")) {
            return Help.answer(command, path, words.stream().limit(1).toList(), streams);
        }
        String name = words.get(0);
        Command subcommand = command.subcommand(name).orElseThrow(() -> unknown(command, path, name));
        return run(subcommand, path + " " + name, words.subList(1, words.size()), environment);
    }

    private static ExitException unknown(Command parent, String path, String name) {
        List<String> names = parent.subcommands().stream().map(Command::name).toList();
        String advice =
                STOP_WORDS.contains(name) ? "; to stop the agent: onlink leave" : Suggestions.suggest(name, names);
        String help = path.replace("onlink", "onlink help");
        return new ExitException(
                ExitException.USAGE,
                "there is no command '" + name + "'" + advice + "\n'" + help + "' lists all commands");
    }
}
