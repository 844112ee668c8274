package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import java.util.Set;

/**
 * This host's own addresses and networks, which no accepted claim may conflict with.
 *
 * @param self this node's own advertisement
 * @param rules the mesh's rules for what a node may claim
 * @param connected connected networks of this host, without those of the tunnel and of its own bridge
 * @param reserved addresses that no subnet may contain: default gateways, seeds given by address, and seeds given by
 *     name at which a member is known
 * @param local this host's own addresses, which cannot be the node IP of another host
 */
public record LocalConstraints(
        Advertisement self, ClaimPolicy rules, Set<Prefix> connected, Set<Ipv4> reserved, Set<Ipv4> local) {
    public LocalConstraints {
        local = Set.copyOf(local);
        connected = Set.copyOf(connected);
        reserved = Set.copyOf(reserved);
    }
}
