package io.onlink.feature.services.command.containers;

import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Option;
import java.util.List;
import java.util.Map;

/** The command {@code onlink containers} follows the containers of Docker and Podman. */
public final class ContainersCommand {
    private static final Option FOLLOW =
            Option.optional("--follow", "", "Keep running, and keep the names and services of the containers current.");

    public static final List<Command> COMMANDS =
            List.of(new Command("containers", Command.FOR_UNITS, List.of(FOLLOW), ContainersCommand::containers, """
                        Follow the networks and containers of Docker and Podman. The service runs it.
                        Without --follow, it only lets new networks pass the filters while the agent is stopped.
                        $ onlink containers"""));

    private ContainersCommand() {}

    private static int containers(Invocation call) throws ConfigException, ExitException {
        new ConfigReader().location(call.settings(), call.flags(), Map.of()); // This call refuses all flags.
        if (call.has(FOLLOW)) {
            return ContainersDaemon.run();
        }
        ContainersDaemon.trustBridges();
        return 0;
    }
}
