package io.onlink.mesh.grant;

import io.onlink.inet.Family;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import java.util.List;

/**
 * What one node may claim.
 *
 * @param node its name, 1 to 63 characters of {@code A-Z a-z 0-9 . _ -}
 * @param nodeIps the node IPs it may use, ascending, 1 to {@value #MAX_NODE_IPS}
 * @param subnets prefixes in which its subnets must lie, ascending, 1 to {@value #MAX_SUBNETS}; at most {@value
 *     #MAX_IPV6_SUBNETS} of them are IPv6
 */
public record Grant(String node, List<Ipv4> nodeIps, List<Prefix> subnets) {
    /** The largest number of node IPs in a grant. */
    public static final int MAX_NODE_IPS = 8;

    /** The largest number of prefixes in a grant. One prefix covers any number of subnets. */
    public static final int MAX_SUBNETS = 16;

    /** The largest number of IPv6 prefixes among them. */
    public static final int MAX_IPV6_SUBNETS = 8;

    /** Sorts the lists and removes duplicates; throws with a message for people if a part is invalid. */
    public Grant {
        if (!node.matches("[A-Za-z0-9._-]{1,63}")) {
            throw new IllegalArgumentException("a grant is for a node name of 1 to 63 characters of A-Z a-z 0-9 . _ -");
        }
        nodeIps = nodeIps.stream().sorted().distinct().toList();
        subnets = subnets.stream().sorted().distinct().toList();
        if (nodeIps.isEmpty() || nodeIps.size() > MAX_NODE_IPS) {
            throw new IllegalArgumentException("a grant has 1 to " + MAX_NODE_IPS + " node IPs, not " + nodeIps.size());
        }
        if (subnets.isEmpty() || subnets.size() > MAX_SUBNETS) {
            throw new IllegalArgumentException("a grant has 1 to " + MAX_SUBNETS + " subnets, not " + subnets.size()
                    + "; a shorter prefix covers more");
        }
        if (Family.IPV6.among(subnets).size() > MAX_IPV6_SUBNETS) {
            throw new IllegalArgumentException(
                    "a grant has at most " + MAX_IPV6_SUBNETS + " IPv6 subnets; a shorter prefix covers more");
        }
    }

    /** The first part of a claim that this grant does not cover, for people; empty if it covers everything. */
    public String excess(String name, Ipv4 nodeIp, List<Prefix> claimed) {
        if (!name.equals(node)) {
            return "the grant is for node " + node;
        }
        if (!nodeIps.contains(nodeIp)) {
            return "the grant is for node IP " + nodeIps + ", not " + nodeIp;
        }
        return claimed.stream()
                .filter(subnet -> subnets.stream().noneMatch(granted -> granted.contains(subnet)))
                .findFirst()
                .map(subnet -> "the grant is for " + subnets + ", not " + subnet)
                .orElse("");
    }

    @Override
    public String toString() {
        return "node " + node + ", node IP " + nodeIps + ", subnets " + subnets;
    }
}
