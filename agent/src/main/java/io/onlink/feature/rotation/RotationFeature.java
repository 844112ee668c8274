package io.onlink.feature.rotation;

import io.onlink.base.config.Config;
import io.onlink.base.http.Endpoint;
import io.onlink.command.call.Command;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.extension.Subsystems;
import io.onlink.feature.grants.GrantFiles;
import io.onlink.feature.rotation.command.RotationCommands;
import io.onlink.feature.rotation.protocol.Self;
import java.util.List;
import java.util.function.Supplier;

/** An operator changes the mesh key, and removes or forgets hosts, with one command for the whole mesh. */
public final class RotationFeature implements Extension {

    @Override
    public List<Command> commands() {
        return RotationCommands.COMMANDS;
    }

    @Override
    public List<Endpoint> pages(Config config, Subsystems parts, Supplier<NodeStatus> status) {
        return new KeysApi(() -> parts.find(Rotations.class)).endpoints();
    }

    @Override
    public void join(AgentParts agent, HostParts host, Advertisement self, GossipDriver gossip) {
        Config config = agent.config();
        Self own = new Self(
                new HostEntry(KnownNode.of(self, 0), HostEntry.State.ALIVE, self.boot()),
                host.nodeKey(),
                config.acceptKeys() && !config.insecure(),
                agent.subsystems().get(GrantFiles.class).authority());
        Rotations.Loop loop = new Rotations.Loop(
                agent.events()::pathsChanged, agent.events()::leave, host.register(), host.exclusions());
        agent.add(new Rotations(own, agent.subsystems().get(KeyReloader.class), host.disk(), loop, agent.history()));
    }
}
