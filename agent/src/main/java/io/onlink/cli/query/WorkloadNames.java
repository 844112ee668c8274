package io.onlink.cli.query;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.ServiceNames;
import io.onlink.command.client.AgentClient;
import io.onlink.core.mesh.NodeName;
import io.onlink.feature.names.DnsAnswer;
import io.onlink.feature.names.ResolverFiles;
import io.onlink.feature.services.command.ServicesClient;
import io.onlink.feature.workload.Network;
import java.nio.file.Files;
import java.util.List;

/** Resolves the names of services and workloads for {@code ip} and {@code explain}. The agent knows the services, but only DNS knows the workloads. */
record WorkloadNames(AgentClient agent) {
    private static final int MAX_NAME = 253;

    /** One address for each instance. None for an address, the name of a host, or an unknown name; the agent answers for those. */
    List<Ip> addresses(String word) {
        if (word.length() > MAX_NAME || !word.matches("[\\w-]{1,63}(\\.[\\w-]{1,63})*") || Ip.isMeant(word)) {
            return List.of();
        }
        String label = ServiceNames.withoutDomain(word);
        if (ServiceNames.isName(label)) {
            List<Ip> instances = new ServicesClient(agent).instances(label);
            return instances.isEmpty() || agent.knowsHost(word) ? List.of() : instances;
        }
        // A workload's name has the form workload.host, and only DNS knows it.
        if (!Files.exists(ResolverFiles.APPLIED) || agent.knowsHost(word)) {
            return List.of();
        }
        return DnsAnswer.ask(Network.RESOLVER.toString(), label + NodeName.DOMAIN, 1)
                .addresses();
    }

    /** The first address, or else the word. */
    String first(String word) {
        return addresses(word).stream().findFirst().map(Ip::toString).orElse(word);
    }

    /** The same for {@code NAME:PORT}. */
    String withPort(String word) {
        String[] parts = word.split(":", -1);
        if (parts.length != 2) {
            return word;
        }
        String address = first(parts[0]);
        return (address.contains(":") ? "[" + address + "]" : address) + ":" + parts[1];
    }
}
