package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.Outer;
import java.util.Set;

/** What the packet guard has to check for a carrier, besides plain IPIP on the tunnel. */
public sealed interface GuardRule {
    /**
     * A link that receives from one node IP only. Its packets must come from that peer's subnets and go to this node's.
     * The link may not exist yet.
     */
    record PeerLink(String link, Ipv4 nodeIp) implements GuardRule {}

    /** A link that checks source addresses itself, as WireGuard does. Its packets must go to this node's subnets. */
    record Authenticated(String link) implements GuardRule {}

    /**
     * Packets that the kernel decapsulates whatever their outer source is. The outer source must own the inner one, and
     * the inner destination must be in this node's subnets.
     *
     * @param outer how to recognize such packets
     * @param innerOffset bytes from the start of the outer header to the inner one
     * @param inner the only family that may be inside
     * @param link on which the inner packets arrive; empty for any ipip link
     */
    record Shared(Outer outer, int innerOffset, Family inner, String link) implements GuardRule {}

    /**
     * Limits the source ports of the packets that this host sends in UDP. The kernel takes any ephemeral port for an inner flow, and
     * connection tracking would need an entry for each.
     *
     * @param count a power of two
     */
    record SourcePorts(Outer outer, int count) implements GuardRule {}

    /**
     * Drops packets from peers' subnets that arrive without a tunnel.
     *
     * @param nodeIps the peers whose IPv4 subnets are exempt; may be empty
     */
    record WithoutTunnel(Set<Ipv4> nodeIps) implements GuardRule {}

    /**
     * Drops large probes that arrive in fragments; see {@link Hop#mayFragment}. Packets of L4S (RFC 9331) look the
     * same, so the rule is only for peers that lower their MTU when such probes are lost.
     *
     * @param nodeIps the peers to which the rule applies
     * @param mixedLinks the WireGuard links that other peers use too. The outer source is checked only on these links,
     *     because relays and NAT gateways change it
     */
    record WholeProbes(Set<Ipv4> nodeIps, Set<String> mixedLinks) implements GuardRule {}
}
