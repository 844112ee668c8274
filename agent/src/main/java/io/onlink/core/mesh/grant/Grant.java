package io.onlink.core.mesh.grant;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import java.util.List;
import java.util.Optional;

/**
 * A grant says what one node may claim.
 *
 * @param node the node's name, 1 to 63 characters of {@code A-Z a-z 0-9 . _ -}
 * @param nodeIps the node IPs that the node may use, ascending, 1 to {@value #MAX_NODE_IPS}
 * @param subnets prefixes in which the node's subnets must lie, ascending, 1 to {@value #MAX_SUBNETS}; at most {@value
 *     #MAX_IPV6_SUBNETS} of them are IPv6
 * @param nodeKey the {@link NodeKey#fingerprint} of the only key that may use the grant. It takes the room of {@value
 *     #KEY_ENTRIES} node IPs
 */
public record Grant(String node, List<Ipv4> nodeIps, List<Prefix> subnets, Optional<String> nodeKey) {
    /** The largest number of node IPs in a grant. */
    public static final int MAX_NODE_IPS = 8;

    /** A node key's fingerprint is encoded as this many fake node IPs; see {@link GrantCodec}. */
    static final int KEY_ENTRIES = 5;

    /** The largest number of node IPs in a grant that names a node key. */
    public static final int MAX_NODE_IPS_WITH_KEY = MAX_NODE_IPS - KEY_ENTRIES;

    /** The largest number of prefixes in a grant. One prefix covers any number of subnets. */
    public static final int MAX_SUBNETS = 16;

    /** The largest number of IPv6 prefixes in a grant. They count towards {@link #MAX_SUBNETS}. */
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
        if (nodeKey.filter(key -> !key.matches("[0-9a-f]{30}")).isPresent()) {
            throw new IllegalArgumentException(
                    "a node key is given as the 30 hexadecimal digits that 'onlink key list' shows");
        }
        if (nodeKey.isPresent()
                && (nodeIps.size() > MAX_NODE_IPS_WITH_KEY || !nodeIps.stream().allMatch(Ipv4::isUnicast))) {
            throw new IllegalArgumentException(
                    "a grant with a node key has 1 to " + MAX_NODE_IPS_WITH_KEY + " unicast node IPs");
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

    /** Creates a grant that is valid for any node key. */
    public Grant(String node, List<Ipv4> nodeIps, List<Prefix> subnets) {
        this(node, nodeIps, subnets, Optional.empty());
    }

    /** Describes the first part of a claim, node key included, that this grant does not cover; empty if none. */
    public String excess(String name, Ipv4 nodeIp, List<Prefix> claimed, Optional<NodeKey> key) {
        return nodeKey.isEmpty() || nodeKey.equals(key.map(NodeKey::fingerprint))
                ? excess(name, nodeIp, claimed)
                : "the grant is for the node key " + nodeKey.get() + ", not "
                        + key.map(NodeKey::fingerprint).orElse("for an agent without one");
    }

    /** Describes the first part of a claim that this grant does not cover; empty if none. Ignores the node key. */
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
        return "node " + node + ", node IP " + nodeIps + ", subnets " + subnets
                + nodeKey.map(key -> ", node key " + key).orElse("");
    }
}
