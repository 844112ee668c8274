package io.onlink.feature.subnet;

import io.onlink.command.call.Command;
import io.onlink.extension.Extension;
import io.onlink.feature.subnet.command.RenumberCommand;
import java.util.List;

/** A host with {@code subnet: auto} chooses a subnet that the members agree to. The agent's start needs the result,
 * so {@code daemon} runs the {@link SubnetSearch} itself. */
public final class SubnetFeature implements Extension {

    @Override
    public List<Command> commands() {
        return RenumberCommand.COMMANDS;
    }
}
