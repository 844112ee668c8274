package io.onlink.feature.encryption.command;

import static io.onlink.command.call.Options.PLACE;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.command.client.AgentLookup;
import java.util.List;

/** The command {@code onlink rekey} replaces this host's IPsec keys. */
public final class RekeyCommand {

    public static final List<Command> COMMANDS =
            List.of(new Command("rekey", Command.RARE, PLACE, RekeyCommand::rekey, """
                        Replace this host's IPsec keys now. Does not change the mesh key.
                        No packet is lost, and no host is expelled. To change the mesh key, run 'onlink key rotate'.
                        $ onlink rekey"""));

    private RekeyCommand() {}

    /** Asks the agent for new IPsec keys. A failure to print the answer is no error, because the work is done. */
    private static int rekey(Invocation call) throws ConfigException, ExitException {
        AgentLookup.find(call).rekey().print(call.out());
        return 0;
    }
}
