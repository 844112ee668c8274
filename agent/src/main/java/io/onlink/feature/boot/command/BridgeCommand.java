package io.onlink.feature.boot.command;

import static io.onlink.command.call.Options.ALL;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.feature.boot.BootSettings;
import io.onlink.feature.boot.EarlyAccess;
import io.onlink.feature.boot.EarlyBridge;
import io.onlink.feature.boot.EarlyRoutes;
import io.onlink.feature.boot.EarlyWorkloads;
import java.util.List;
import java.util.Optional;

/** The command {@code onlink bridge} prepares the network of the workloads at boot. */
public final class BridgeCommand {

    public static final List<Command> COMMANDS =
            List.of(new Command("bridge", Command.FOR_UNITS, ALL, BridgeCommand::bridge, """
                        Create the bridge, the packet filters and the unreachable routes.
                        The service runs it at boot. Guests can then attach to the bridge. \
                        They reach the outside as in the last run of the agent.
                        $ onlink bridge"""));

    private BridgeCommand() {}

    private static int bridge(Invocation call) throws ConfigException, ExitException {
        Config config = BootSettings.read(
                call.flags(), call.environment(), call.streams().err()::println);
        // The access rules come first, so that workloads never get an unprotected bridge.
        EarlyAccess.write(config);
        Optional<EarlyWorkloads> workloads = EarlyWorkloads.read(config.stateDir());
        EarlyRoutes.restore(config);
        call.out().println(EarlyBridge.create(config));
        if (workloads.isPresent()) {
            workloads.get().restore();
        }
        return call.written(0);
    }
}
