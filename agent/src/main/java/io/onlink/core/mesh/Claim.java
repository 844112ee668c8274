package io.onlink.core.mesh;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.grant.GrantToken;
import java.util.List;

/**
 * The part of an {@link Advertisement} that asks for routes. {@code PeerView} admits or refuses the claim.
 *
 * @param nodeIp the next hop of routes to the node. For a neighbour behind the same NAT, this is the private address
 * @param subnets ascending; at most {@value Advertisement#MAX_SUBNETS}, or {@value Advertisement#MAX_SUBNETS_WITH_IPV6}
 *     with IPv6
 * @param seniority a node with a lower number has claimed its subnets earlier; 0 means that it has no rank yet
 * @param grant the authority's permission, not verified yet
 * @param established whether the run has seen the whole mesh and found its name unused
 * @param reservations the subnet that the node wants, and the subnets that it tells newcomers not to take
 */
public record Claim(
        Ipv4 nodeIp,
        List<Prefix> subnets,
        long seniority,
        GrantToken grant,
        boolean established,
        Reservations reservations) {
    public Claim {
        subnets = List.copyOf(subnets);
    }

    /** Throws an {@link IllegalArgumentException} if the node {@code name} claims more subnets than a node may. */
    void check(NodeName name) {
        int most = subnets.stream().anyMatch(subnet -> subnet.family() == Family.IPV6)
                ? Advertisement.MAX_SUBNETS_WITH_IPV6
                : Advertisement.MAX_SUBNETS;
        if (subnets.size() > most) {
            throw new IllegalArgumentException(
                    "node " + name + " advertises " + subnets.size() + " subnets, more than " + most);
        }
    }

    Claim at(Ipv4 address) {
        return new Claim(address, subnets, seniority, grant, established, reservations);
    }

    Claim withSubnets(List<Prefix> others, boolean isEstablished) {
        return new Claim(nodeIp, others, seniority, grant, isEstablished, reservations);
    }

    Claim withSeniority(long rank) {
        return new Claim(nodeIp, subnets, rank, grant, established, reservations);
    }

    Claim withReservations(Reservations others) {
        return new Claim(nodeIp, subnets, seniority, grant, established, others);
    }

    /** Returns whether the node neither claims nor wants a subnet, as happens when another host has its name. */
    public boolean hasGivenUp() {
        return subnets.isEmpty() && reservations.wanted().isEmpty();
    }
}
