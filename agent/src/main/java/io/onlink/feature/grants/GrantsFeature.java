package io.onlink.feature.grants;

import io.onlink.command.call.Command;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.mesh.Advertisement;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.feature.grants.command.GrantCommands;
import io.onlink.feature.grants.command.token.TokenCommands;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;

/** An authority signs what each host may claim, and join tokens let new hosts invite themselves. */
public final class GrantsFeature implements Extension {

    @Override
    public List<Command> commands() {
        return Stream.concat(GrantCommands.COMMANDS.stream(), TokenCommands.COMMANDS.stream())
                .toList();
    }

    @Override
    public void join(AgentParts agent, HostParts host, Advertisement self, GossipDriver gossip) {
        agent.add(new TokenReport(agent.config().stateDir(), InstantSource.system()));
        agent.subsystems()
                .get(GrantFiles.class)
                .authority()
                .ifPresent(authority -> agent.add(new GrantReport(agent.config(), authority, self)));
    }
}
