package io.onlink.core.mesh;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.ServiceNames;
import java.util.List;

/**
 * A container or program that offers a service. The constructor throws an {@link IllegalArgumentException} for an
 * invalid name.
 *
 * @param service the name of the service, which must pass {@link ServiceNames#isName}
 * @param addresses at most one of each family, IPv4 first
 */
public record Instance(String service, List<Ip> addresses, Role role) {
    /** Says whether DNS answers for a service include an instance, and whether they may include others too. */
    public enum Role {
        /** The instance is one of any number that DNS returns together for the service's name. */
        REPLICA,
        /** A replica that is named by its container's alias. The user is told if several hosts use the same alias. */
        ALIAS,
        /** The service allows only one active instance, and this is the instance that DNS answers with. */
        SINGLE,
        /**
         * The service allows only one active instance. This one is active provisionally, until its host has heard the
         * peers. DNS answers with it, unless another instance is {@link #SINGLE}.
         */
        PRESUMED,
        /** The service allows only one active instance, and this instance waits until no other is active. */
        STANDBY,
        /** {@code onlink drain} or a shutdown has taken the instance out of the DNS answers. */
        DRAINED;

        /** Returns whether DNS must leave out an instance with this role. */
        public boolean isWithheld() {
            return this == STANDBY || this == DRAINED;
        }

        /** Returns whether an instance with this role claims to be the only one in the DNS answers. */
        public boolean servesAlone() {
            return this == SINGLE || this == PRESUMED;
        }
    }

    /** Creates an instance that may serve its service together with any number of other instances. */
    public Instance(String service, List<Ip> addresses) {
        this(service, addresses, Role.REPLICA);
    }

    public Instance as(Role other) {
        return new Instance(service, addresses, other);
    }

    public Instance {
        if (!ServiceNames.isName(service)) {
            throw new IllegalArgumentException("the name of a service is invalid");
        }
        addresses = List.copyOf(addresses);
    }

    /** Returns a copy with only the addresses that lie in {@code subnets}. The copy may have no address. */
    public Instance within(List<Prefix> subnets) {
        return new Instance(
                service,
                addresses.stream()
                        .filter(address -> subnets.stream().anyMatch(subnet -> subnet.contains(address)))
                        .toList(),
                role);
    }
}
