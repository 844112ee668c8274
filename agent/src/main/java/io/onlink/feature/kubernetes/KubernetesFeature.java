package io.onlink.feature.kubernetes;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Command;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.feature.kubernetes.command.KubernetesCommand;
import io.onlink.feature.workload.Workloads;
import java.util.List;

/** In a Kubernetes pod, the agent takes its seeds from the cluster's Nodes, and notices when a Node is deleted. */
public final class KubernetesFeature implements Extension {

    @Override
    public List<Command> commands() {
        return KubernetesCommand.COMMANDS;
    }

    @Override
    public void awaitStart(Config config) throws InterruptedException {
        if (config.kubernetes()) {
            Cluster.awaitKey(config);
        }
    }

    @Override
    public void open(AgentParts agent) throws ExitException {
        if (agent.config().kubernetes()) {
            Runnable withdraw = () -> agent.subsystems().find(Workloads.class).ifPresent(one -> one.leave(false));
            Cluster.Loop loop =
                    new Cluster.Loop(agent.ready(), agent.events()::deleted, agent.events()::stop, withdraw);
            agent.add(Cluster.ofPod(agent.config(), loop, agent.history()));
        }
    }

    @Override
    public void connect(AgentParts agent, GossipSockets sockets, GossipDriver gossip) {
        if (agent.config().kubernetes()) {
            gossip.awaitDiscovery();
        }
    }
}
