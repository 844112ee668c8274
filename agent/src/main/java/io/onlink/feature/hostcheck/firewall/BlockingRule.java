package io.onlink.feature.hostcheck.firewall;

import io.onlink.base.inet.Ip;
import io.onlink.linux.model.Outer;
import io.onlink.linux.nft.NftUapi;
import java.util.Optional;

/**
 * A rule of the host's firewall that drops packets of the mesh.
 *
 * @param owner the program that writes the table
 * @param base the base chain, with family and table, such as {@code ip filter FORWARD}
 * @param chain the chain with the rule: the base chain or one that it jumps to
 * @param handle the rule's number in {@code nft -a list}; 0 for the policy of the base chain
 * @param way the packets that it drops
 * @param link the link that carries them from or to the peer; empty if it is not known
 * @param outer their protocol and port. Gossip counts as UDP, also if the rule drops its TCP
 * @param destination the only address for which it drops them, if it is not the whole subnet
 * @param passesReplies whether it accepts these packets once connection tracking has seen both directions
 */
public record BlockingRule(
        Owner owner,
        String base,
        String chain,
        long handle,
        Way way,
        String link,
        Outer outer,
        Optional<Ip> destination,
        boolean passesReplies) {
    /** Whether it is the policy of iptables' FORWARD chain, which the setting {@code forward-rules} overcomes. */
    public boolean isForwardPolicy() {
        return handle == 0 && base.matches("ip6? filter FORWARD");
    }

    /** Whether it drops the forwarded packets of the whole subnet. */
    public boolean dropsAllWorkloads() {
        return (way == Way.TO_SUBNET || way == Way.FROM_SUBNET) && destination.isEmpty();
    }

    /** How the packets pass this host. */
    public enum Way {
        /** Gossip from other hosts. */
        GOSSIP_IN,
        /** Gossip to other hosts. */
        GOSSIP_OUT,
        /** Outer packets from a peer. */
        FROM_PEER,
        /** Outer packets to a peer. */
        TO_PEER,
        /** Packets for another port that the settings open, such as that of the metrics. */
        TO_PORT,
        /** DNS or DHCP for this host, from a peer or a workload. */
        TO_RESOLVER,
        /** Packets that leave the tunnel and are forwarded to the node's subnet. */
        TO_SUBNET,
        /** Packets from the node's subnet that are forwarded into the tunnel. */
        FROM_SUBNET,
        /** The source addresses of these packets. A rule for address translation replaces them instead of dropping them. */
        SUBNET_SOURCE;

        public boolean isForwarded() {
            return this == TO_SUBNET || this == FROM_SUBNET || this == SUBNET_SOURCE;
        }

        /** Whether the packets pass a hook ({@code NF_INET_*}). */
        boolean passes(int hook) {
            return switch (hook) {
                case NftUapi.NF_INET_PRE_ROUTING ->
                    this == FROM_PEER || this == GOSSIP_IN || this == TO_SUBNET || this == FROM_SUBNET;
                case NftUapi.NF_INET_LOCAL_IN ->
                    this == TO_PORT || this == TO_RESOLVER || this == FROM_PEER || this == GOSSIP_IN;
                case NftUapi.NF_INET_FORWARD -> this == TO_SUBNET || this == FROM_SUBNET;
                case NftUapi.NF_INET_LOCAL_OUT -> this == TO_PEER || this == GOSSIP_OUT;
                case NftUapi.NF_INET_POST_ROUTING -> this == SUBNET_SOURCE;
                default -> false;
            };
        }
    }

    /** Programs that write firewall rules. Each overwrites or rejects changes by others. */
    public enum Owner {
        FIREWALLD,
        UFW,
        DOCKER,
        /** Docker 29 with its own table, which it rewrites at each start. */
        DOCKER_NFTABLES,
        IPTABLES,
        NFTABLES
    }
}
