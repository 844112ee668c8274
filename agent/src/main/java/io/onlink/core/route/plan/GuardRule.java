package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.Outer;
import java.util.Set;

/** A rule that a carrier adds to the packet guard. The guard checks plain IPIP on the tunnel without such a rule. */
public sealed interface GuardRule {
    /**
     * Makes the packet guard check a tunnel link to the one peer at {@code nodeIp}. Its packets must come from that
     * peer's subnets and go to this node's subnets. The link may not exist yet.
     */
    record PeerLink(String link, Ipv4 nodeIp) implements GuardRule {}

    /** Lets a link that verifies senders itself, as WireGuard does, deliver packets only to this node's subnets. */
    record Authenticated(String link) implements GuardRule {}

    /**
     * Makes the packet guard check tunnel packets that the kernel decapsulates from any sender. The peer at the outer
     * source address must own the inner source address, and the inner destination must be in this node's subnets.
     *
     * @param outer the IP protocol and UDP port of such packets
     * @param innerOffset bytes from the start of the outer header to the inner one
     * @param inner the only address family that may be inside
     * @param link the link on which the inner packets arrive; empty for any ipip link
     */
    record Shared(Outer outer, int innerOffset, Family inner, String link) implements GuardRule {}

    /**
     * Limits how many source ports this host's UDP tunnel packets use. Otherwise the kernel takes any ephemeral port
     * for each inner flow, and connection tracking needs an entry for each port.
     *
     * @param outer the IP protocol and destination port of those packets
     * @param count the number of ports, a power of two
     */
    record SourcePorts(Outer outer, int count) implements GuardRule {}

    /**
     * Drops packets from peers' subnets that arrive without a tunnel.
     *
     * @param nodeIps the peers that may send IPv4 without a tunnel, and so are exempt; may be empty
     */
    record WithoutTunnel(Set<Ipv4> nodeIps) implements GuardRule {}

    /**
     * Drops MTU probes that arrive in fragments, so that their sender learns that they are too large. The probes are
     * recognized by the ECN mark ECT(1), which L4S traffic (RFC 9331) has too. So the rule is only for peers that lower
     * their MTU when such probes are lost.
     *
     * @param nodeIps the peers to which the rule applies
     * @param mixedLinks the WireGuard links that other peers use too. There the outer source must be in {@code
     *     nodeIps}. On other WireGuard links any source matches, because relays and NAT gateways change it
     */
    record WholeProbes(Set<Ipv4> nodeIps, Set<String> mixedLinks) implements GuardRule {}
}
