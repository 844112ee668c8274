package io.onlink.cli.query;

import io.onlink.base.inet.Ip;
import io.onlink.command.client.AgentClient;
import io.onlink.feature.Features;
import java.util.List;

/** Resolves the names of services and workloads for {@code ip} and {@code explain}. The agent knows the services, but only DNS knows the workloads. */
record WorkloadNames(AgentClient agent) {
    private static final int MAX_NAME = 253;

    /** One address for each instance. None for an address, the name of a host, or an unknown name; the agent answers for those. */
    List<Ip> addresses(String word) {
        if (word.length() > MAX_NAME || !word.matches("[\\w-]{1,63}(\\.[\\w-]{1,63})*") || Ip.isMeant(word)) {
            return List.of();
        }
        return Features.all().stream()
                .flatMap(feature -> feature.lookUp(agent, word).stream())
                .toList();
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
