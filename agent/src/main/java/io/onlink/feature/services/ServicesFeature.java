package io.onlink.feature.services;

import io.onlink.base.config.Config;
import io.onlink.base.http.Endpoint;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.ServiceNames;
import io.onlink.command.call.Command;
import io.onlink.command.client.AgentClient;
import io.onlink.core.mesh.Stored;
import io.onlink.core.state.ListFile;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.extension.Subsystem;
import io.onlink.extension.Subsystems;
import io.onlink.feature.access.AccessControl;
import io.onlink.feature.names.NameService;
import io.onlink.feature.services.command.ServiceCommands;
import io.onlink.feature.services.command.ServicesClient;
import io.onlink.feature.services.command.containers.ContainersCommand;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Hosts offer services, and the name servers of all hosts answer with their healthy instances. */
public final class ServicesFeature implements Extension {

    @Override
    public List<Command> commands() {
        return Stream.concat(ServiceCommands.COMMANDS.stream(), ContainersCommand.COMMANDS.stream())
                .toList();
    }

    @Override
    public List<Ip> lookUp(AgentClient agent, String name) {
        String service = ServiceNames.withoutDomain(name);
        if (!ServiceNames.isName(service)) {
            return List.of();
        }
        List<Ip> instances = new ServicesClient(agent).instances(service);
        return instances.isEmpty() || agent.knowsHost(name) ? List.of() : instances;
    }

    @Override
    public List<Endpoint> pages(Config config, Subsystems parts, Supplier<NodeStatus> status) {
        return ServicesPage.endpoints(() -> parts.find(Services.class));
    }

    @Override
    public void prepare(AgentParts agent, HostParts host) {
        ListFile<String> drained = ListFile.drained(host.disk());
        Services services = agent.add(new Services(
                agent.config(),
                host.links().subnets(),
                new Stored<>(drained.last(), drained::keepNow),
                agent.events()::pathsChanged));
        services.local()
                .restartBy(() -> agent.subsystems().all().stream().noneMatch(Subsystem::isBusy), agent.restart());
        agent.subsystems().provide(new AccessControl.Instances(services.local()::running));
        agent.subsystems().provide(new NameService.ServiceAnswers(services::hostsFile));
    }
}
