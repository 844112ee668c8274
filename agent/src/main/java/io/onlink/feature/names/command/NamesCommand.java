package io.onlink.feature.names.command;

import static io.onlink.command.call.Options.PLACE;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.command.client.AgentLookup;
import java.util.List;

/** The command {@code onlink names} writes the files that the agent may not write. */
public final class NamesCommand {

    public static final List<Command> COMMANDS =
            List.of(new Command("names", Command.FOR_UNITS, PLACE, NamesCommand::names, """
                        Update /etc/hosts, dnsmasq and Podman's network. The service runs it.
                        Without systemd, run it regularly as root. To turn names on: onlink set names=true
                        $ onlink names"""));

    private NamesCommand() {}

    private static int names(Invocation call) throws ConfigException, ExitException {
        RootFiles.update(AgentLookup.find(call), call.streams().err());
        return 0;
    }
}
