package io.onlink.cli;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.InputText;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.NoAnswerException;
import io.onlink.base.error.Suggestions;
import io.onlink.base.log.Journal;
import io.onlink.cli.query.StoppedAgent;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Option;
import io.onlink.command.call.Streams;
import io.onlink.command.system.RunMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/** The {@code onlink} command line: finds the command, runs it and returns its exit status. */
public final class OnlinkCommand {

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
            e.problems().forEach(problem -> error(problem.toString()));
            return ExitException.CONFIG;
        } catch (ExitException e) {
            error(e.text());
            return e.status();
        } catch (NoAnswerException e) {
            error(e.text() + ", so this command is incomplete; repeat it when that program answers");
            return ExitException.UNAVAILABLE;
        }
    }

    private void error(String text) {
        streams.err().println(Journal.marked(Journal.ERROR, "onlink: " + text));
    }

    /** {@code path} is the command's full name, such as {@code onlink authority sign}. */
    private int run(Command command, String path, List<String> words, Map<String, String> environment)
            throws ConfigException, ExitException {
        boolean all = words.contains("--all");
        if (command.subcommands().isEmpty()) {
            // Help is printed even if another flag is wrong.
            if (words.contains("-h") || words.contains("--help")) {
                return Help.answer(command, path, List.of("--help"), all, streams);
            }
            Invocation call = Invocation.parse(command, words, environment, streams, StoppedAgent::problem);
            call.refuseSecondValues();
            try {
                return command.action().run(call);
            } catch (ConfigException e) {
                throw e.suggesting(command.options().stream().map(Option::name).toList());
            }
        }
        if (words.isEmpty() || words.get(0).startsWith("-")) {
            List<String> first = words.stream()
                    .filter(word -> !word.equals("--all"))
                    .limit(1)
                    .toList();
            return Help.answer(command, path, first, all, streams);
        }
        String name = words.get(0);
        Command subcommand = command.subcommand(name).orElseThrow(() -> unknown(command, path, name, environment));
        return run(subcommand, path + " " + name, words.subList(1, words.size()), environment);
    }

    private static ExitException unknown(Command parent, String path, String name, Map<String, String> environment) {
        List<String> names = parent.subcommands().stream().map(Command::name).toList();
        String advice = switch (parent.name().equals(path) ? name : "") {
            case "stop", "quit", "exit", "shutdown", "down", "kill" ->
                "; " + RunMode.of(environment).stop();
            case "start", "up" -> "; " + RunMode.of(environment).start();
            case "restart", "reload" -> "; " + RunMode.of(environment).restart();
            case "get", "show" -> "; to see the settings: onlink config";
            case "log", "logs" -> "; " + RunMode.of(environment).log();
            default -> Suggestions.suggest(name, names);
        };
        String help = path.replace("onlink", "onlink help");
        return new ExitException(
                ExitException.USAGE,
                "there is no command '" + name + "'" + advice + "\n'" + help + "' lists all commands");
    }
}
