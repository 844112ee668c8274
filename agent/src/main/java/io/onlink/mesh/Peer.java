package io.onlink.mesh;

import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import java.util.List;
import java.util.Set;

/**
 * Another node with at least one accepted subnet, to which this host has routes.
 *
 * @param name its name
 * @param nodeIp the gateway of its routes
 * @param subnets the accepted subnets, ascending, not empty
 * @param mtu path MTU through the tunnel, in bytes; 0 for the tunnel's own MTU
 * @param features what it advertises
 */
public record Peer(NodeName name, Ipv4 nodeIp, List<Prefix> subnets, int mtu, Set<Feature> features) {
    /** A peer with the tunnel's own MTU and no features. */
    public Peer(NodeName name, Ipv4 nodeIp, List<Prefix> subnets) {
        this(name, nodeIp, subnets, 0, Set.of());
    }

    public Peer {
        subnets = List.copyOf(subnets);
        features = Set.copyOf(features);
    }

    /** The same peer with another path MTU. */
    public Peer withMtu(int bytes) {
        return bytes == mtu ? this : new Peer(name, nodeIp, subnets, bytes, features);
    }

    /** The same peer with other subnets. */
    public Peer withSubnets(List<Prefix> others) {
        return others.equals(subnets) ? this : new Peer(name, nodeIp, others, mtu, features);
    }
}
