package io.onlink.feature.services.command;

import static io.onlink.command.call.Options.PAGE;
import static io.onlink.command.call.Options.PLACE;
import static io.onlink.command.call.Options.with;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Option;
import io.onlink.command.call.Options;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.client.Printout;
import java.util.List;

/** Defines the commands {@code onlink services} and {@code onlink drain}. */
public final class ServiceCommands {
    public static final Option DRAINED =
            Option.optional("", "SERVICE", "The name of a service.\nDefault: all services of this host.");
    public static final Option UNDO = Option.optional("--undo", "", "Put the instances back into DNS.");
    public static final Option UNTIL_RESTART = Option.optional(
            "--until-restart", "", "Drain all services until the agent starts again, and wait only 5 s for the peers.");

    public static final List<Command> COMMANDS = List.of(
            new Command("services", Command.DETAILS, PAGE, ServiceCommands::services, """
                        List the services with their instances and hosts.
                        $ onlink services --json"""),
            new Command(
                    "drain",
                    Command.RARE,
                    with(PLACE, DRAINED, UNDO, UNTIL_RESTART, Options.YES),
                    DrainCommand::run,
                    """
                        Take this host's instances out of DNS, before you stop them.
                        Waits up to 30 s for the name servers of all hosts, and then 5 s for the caches of clients.
                        Ends with exit status 1 if a host has not confirmed. The drain lasts until --undo.
                        With a name, --undo also ends with 1 if this host has no working instance of that service.
                        $ onlink drain web
                        $ onlink drain web --undo"""));

    private ServiceCommands() {}

    private static int services(Invocation call) throws ConfigException, ExitException {
        return new ServicesClient(AgentLookup.find(call))
                .services(Printout.Style.of(call))
                .show(call);
    }
}
