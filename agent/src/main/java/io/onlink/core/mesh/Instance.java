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
public record Instance(String service, List<Ip> addresses, Role role) {
    /** The role tells the peers how to treat the instance. */
    public enum Role {
        /** The instance is one of any number. */
        REPLICA,
        /** It counts like a replica, but has the service's name as an alias, which suggests that it is the only one. */
        ALIAS,
        /** It is the one instance of a single service that is in the answers. */
        SINGLE,
        /** It serves a single service, but its host has not heard the peers, so it loses against {@link #SINGLE}. */
        PRESUMED,
        /** It waits until no other instance serves its single service. */
        STANDBY,
        /** {@code onlink drain} or a shutdown has taken it out of the answers. */
        DRAINED;

        /** Returns whether DNS must leave out an instance with this role. */
        public boolean isWithheld() {
            return this == STANDBY || this == DRAINED;
        }

        /** Returns whether an instance with this role claims to be the only one in the answers. */
        public boolean servesAlone() {
            return this == SINGLE || this == PRESUMED;
        }
    }

    /** Creates a replica. */
    public Instance(String service, List<Ip> addresses) {
        this(service, addresses, Role.REPLICA);
    }

    /** Returns this instance with another role. */
    public Instance as(Role other) {
        return new Instance(service, addresses, other);
    }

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
                        .toList(),
                role);
    }
}
