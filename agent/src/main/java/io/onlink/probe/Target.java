package io.onlink.probe;

import io.onlink.inet.Ip;
import io.onlink.inet.Ipv4;
import io.onlink.mesh.NodeName;
import io.onlink.route.SharedIpip;
import java.util.List;
import java.util.Map;

/**
 * A peer to probe.
 *
 * @param name its node name
 * @param addresses the tunnel addresses of its subnets of one family, not empty; its tunnel has one of them, usually the first
 * @param alive whether gossip considers it alive
 * @param routed whether its routes are in the kernel
 * @param nodeIp the outer source address that its packets should have
 * @param mtu the MTU that its routes have from the agent's previous run, in bytes; 0 for none
 * @param carrier how packets go there
 */
public record Target(
        NodeName name, List<Ip> addresses, boolean alive, boolean routed, Ipv4 nodeIp, int mtu, Carrier carrier) {
    /**
     * The carrier in use, and the other candidates.
     *
     * @param name for people
     * @param needs what the underlay must allow, for people
     * @param link the link in use
     * @param maxMtu the largest packet that it takes, in bytes; 0 for the tunnel's MTU
     * @param links the link of each candidate, by the id of its format
     */
    public record Carrier(String name, String needs, String link, int maxMtu, Map<Integer, String> links) {}

    /** A peer behind the tunnel. */
    public Target(NodeName name, List<Ip> addresses, boolean alive, boolean routed, Ipv4 nodeIp, int mtu) {
        this(name, addresses, alive, routed, nodeIp, mtu, new Carrier("", SharedIpip.FORMAT.needs(), "", 0, Map.of()));
    }

    public Target {
        addresses = List.copyOf(addresses);
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException(name + " has no address");
        }
    }

    /** Whether both have the same addresses and link, so that measurements of one hold for the other. */
    boolean hasSamePath(Target other) {
        return nodeIp.equals(other.nodeIp)
                && addresses.equals(other.addresses)
                && carrier.link.equals(other.carrier.link);
    }
}
