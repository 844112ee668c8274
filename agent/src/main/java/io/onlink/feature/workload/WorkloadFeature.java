package io.onlink.feature.workload;

import io.onlink.base.config.Config;
import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Response;
import io.onlink.command.call.Command;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.extension.Subsystems;
import io.onlink.feature.workload.command.NetworkCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Containers and virtual machines get their addresses from this host's subnet, and reach the outside. */
public final class WorkloadFeature implements Extension {

    @Override
    public List<Command> commands() {
        return NetworkCommand.COMMANDS;
    }

    @Override
    public List<Endpoint> pages(Config config, Subsystems parts, Supplier<NodeStatus> status) {
        return List.of(Endpoint.below("/v1/network/", label -> network(parts, label)));
    }

    @Override
    public void prepare(AgentParts agent, HostParts host) {
        Workloads workloads = agent.add(new Workloads(agent.config(), host.links(), host.original(), agent.history()));
        agent.subsystems().find(Workloads.NatRules.class).ifPresent(more -> workloads.addToNat(more.rules()));
    }

    private static Response network(Subsystems parts, String label) {
        Optional<ContainerRuntime> runtime = ContainerRuntime.of(label);
        if (runtime.isEmpty()) {
            return Response.text(404, "the runtimes are " + ContainerRuntime.labels());
        }
        return parts.find(Workloads.class)
                .flatMap(Workloads::page)
                .map(page -> page.connect(runtime.get()))
                .orElse(Response.text(
                        503, "this host has no subnet yet; 'onlink status' shows what the agent waits for"));
    }
}
