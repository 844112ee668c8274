package io.onlink.feature.services.command;

import io.onlink.base.http.Tree;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.ServiceNames;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.NodeName;
import io.onlink.feature.services.Listing;
import io.onlink.feature.services.LocalServices;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What {@code onlink drain} needs to know from the agent.
 *
 * @param drained the drained services of this host; {@link LocalServices#ALL} stands for all
 * @param servers the address of each host's name server
 * @param listings the instances on all hosts
 */
public record ServiceFacts(NodeName host, List<String> drained, Map<NodeName, Ipv4> servers, List<Listing> listings) {
    /** Reads the agent's two pages. Throws {@link IllegalArgumentException} for an invalid name or address. */
    public static ServiceFacts parse(String drainJson, String servicesJson) {
        Tree drain = Tree.parse(drainJson.getBytes(StandardCharsets.UTF_8));
        Map<NodeName, Ipv4> servers = new TreeMap<>();
        drain.list("servers")
                .forEach(one -> servers.put(new NodeName(one.text("host")), Ipv4.parse(one.text("address"))));
        List<Listing> listings = new ArrayList<>();
        for (Tree service :
                Tree.parse(servicesJson.getBytes(StandardCharsets.UTF_8)).list("services")) {
            for (Tree one : service.list("instances")) {
                List<Ip> addresses = one.list("addresses").stream()
                        .map(address -> Ip.parse(address.text()))
                        .toList();
                String state = one.text("state").toUpperCase(Locale.ROOT).replace('-', '_');
                listings.add(new Listing(
                        new Instance(service.text("name"), addresses),
                        new NodeName(one.text("host")),
                        Listing.State.valueOf(state)));
            }
        }
        List<String> drained = drain.list("drained").stream()
                .map(one -> one.text().equals(LocalServices.ALL) ? LocalServices.ALL : ServiceNames.name(one.text()))
                .toList();
        return new ServiceFacts(new NodeName(drain.text("host")), drained, servers, listings);
    }

    /** Returns this host's instances of that service, or of all services if the name is empty. */
    public List<Listing> own(String service) {
        return listings.stream()
                .filter(one -> one.host().equals(host)
                        && (service.isEmpty() || one.service().equals(service)))
                .toList();
    }
}
