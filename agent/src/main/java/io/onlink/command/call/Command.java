package io.onlink.command.call;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import java.util.List;
import java.util.Optional;

/**
 * Defines a command of {@code onlink}, for the parser and for the help.
 *
 * @param group the heading under which the help lists the command
 * @param help the first line is the summary; lines that start with {@code $} are examples
 */
public record Command(
        String name, String group, List<Option> options, Action action, List<Command> subcommands, String help) {
    public static final String SEEDS = "Set up a mesh with a seed list";
    public static final String INVITED = "Or set it up with invitations";
    public static final String SEE = "See what is going on";
    public static final String CHANGE = "Change this host";
    public static final String TAKE_OUT = "Take a host out";
    public static final String DETAILS = "See the details";
    public static final String RARE = "Less often needed";
    public static final String FOR_UNITS = "Run by units and pods";

    /** Does the work of a command and returns its exit status. */
    public interface Action {
        int run(Invocation call) throws ConfigException, ExitException;
    }

    public Command(String name, String group, List<Option> options, Action action, String help) {
        this(name, group, options, action, List.of(), help);
    }

    /** Creates a command that has only subcommands, and no action of its own. */
    public Command(String name, String group, List<Command> subcommands, String help) {
        this(name, group, List.of(), call -> ExitException.USAGE, subcommands, help);
    }

    public Optional<Command> subcommand(String word) {
        return subcommands.stream().filter(one -> one.name.equals(word)).findFirst();
    }
}
