package io.onlink.feature.hostcheck.command;

import static io.onlink.command.call.Options.ALL;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import java.util.List;

/** The command {@code onlink hide-links} keeps network managers away from the mesh's links. */
public final class HideLinksCommand {

    public static final List<Command> COMMANDS =
            List.of(new Command("hide-links", Command.FOR_UNITS, ALL, HideLinksCommand::hideLinks, """
                        Keep network managers away from the links of the mesh.
                        The service runs it for new settings. \
                        A link that another program has configured stays with that program.
                        $ onlink hide-links"""));

    private HideLinksCommand() {}

    private static int hideLinks(Invocation call) throws ConfigException, ExitException {
        NetworkManagers.hideLinks(call.config());
        return 0;
    }
}
