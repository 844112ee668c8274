package io.onlink.feature.names;

import io.onlink.base.config.Config;
import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.ServiceNames;
import io.onlink.command.call.Command;
import io.onlink.command.client.AgentClient;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.AgentParts;
import io.onlink.extension.Extension;
import io.onlink.extension.HostParts;
import io.onlink.extension.Subsystems;
import io.onlink.feature.names.command.NamesCommand;
import io.onlink.feature.workload.Network;
import java.nio.file.Files;
import java.util.List;
import java.util.function.Supplier;

/** The names of hosts and workloads resolve on each host, through {@code /etc/hosts} or dnsmasq. */
public final class NamesFeature implements Extension {

    @Override
    public List<Command> commands() {
        return NamesCommand.COMMANDS;
    }

    @Override
    public List<Ip> lookUp(AgentClient agent, String name) {
        String label = ServiceNames.withoutDomain(name);
        // A workload's name has the form workload.host, and only DNS knows it. Other names are not looked up here.
        if (ServiceNames.isName(label) || !Files.exists(ResolverFiles.APPLIED) || agent.knowsHost(name)) {
            return List.of();
        }
        return DnsAnswer.ask(Network.RESOLVER.toString(), label + NodeName.DOMAIN, 1)
                .addresses();
    }

    @Override
    public List<Endpoint> pages(Config config, Subsystems parts, Supplier<NodeStatus> status) {
        return List.of(
                new Endpoint("GET", "/v1/names", false, () -> names(parts)),
                new Endpoint("GET", "/v1/dns", false, () -> dns(parts)));
    }

    @Override
    public void join(AgentParts agent, HostParts host, Advertisement self, GossipDriver gossip) {
        Config config = agent.config();
        Peer own = new Peer(self.name(), self.nodeIp(), host.links().subnets(), 0, self.features());
        agent.add(new HostNames(
                config, own, HostsFile.SYSTEM, () -> agent.status().get().paths()));
        if (NameService.isNeeded(config)) {
            Supplier<String> services = agent.subsystems()
                    .find(NameService.ServiceAnswers.class)
                    .map(NameService.ServiceAnswers::hostsFile)
                    .orElse(() -> "");
            agent.add(new NameService(config, own, () -> agent.status().get().paths(), services, agent.history()));
        }
    }

    private static Response names(Subsystems parts) {
        return parts.find(HostNames.class)
                .flatMap(HostNames::wanted)
                .map(lines -> Response.lines(200, String.join("\n", lines)))
                .orElse(Response.text(503, "this host does not know the whole mesh yet; see 'onlink status'"));
    }

    private static Response dns(Subsystems parts) {
        return parts.find(NameService.class)
                .flatMap(NameService::wanted)
                .map(files -> Response.json(files.json()))
                .orElse(Response.text(503, "the agent has no files for dnsmasq"));
    }
}
