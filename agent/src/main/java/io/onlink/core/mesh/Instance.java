package io.onlink.core.mesh;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.ServiceNames;
import java.util.List;

/**
 * A container or program that offers a service. The constructor throws an {@link IllegalArgumentException} for an invalid name.
 *
 * @param service see {@link ServiceNames#isName}
 * @param addresses at most one of each family, IPv4 first
 */
public record Instance(String service, List<Ip> addresses) {
    public Instance {
        if (!ServiceNames.isName(service)) {
            throw new IllegalArgumentException("the name of a service is invalid");
        }
        addresses = List.copyOf(addresses);
    }

    /** The same with only its addresses in these subnets. It may have none then. */
    public Instance within(List<Prefix> subnets) {
        return new Instance(
                service,
                addresses.stream()
                        .filter(address -> subnets.stream().anyMatch(subnet -> subnet.contains(address)))
                        .toList());
    }
}
