package io.onlink.feature.hostcheck.firewall;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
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
 * @param place where the packets end in the base chain
 * @param way the packets that it drops
 * @param link the link that carries them from or to the peer; empty if it is not known
 * @param outer their protocol and port. Gossip counts as UDP, also if the rule drops its TCP
 * @param answers whether that port is their source port
 * @param own their prefix on this host
 * @param destination the only address for which it drops them, if it is not the whole subnet
 * @param passesReplies whether it accepts these packets once connection tracking has seen both directions
 * @param inZoneOfSource whether firewalld has chosen the rule's zone by their source
 */
public record BlockingRule(
        Owner owner,
        String base,
        String chain,
        long handle,
        Place place,
        Way way,
        String link,
        Outer outer,
        boolean answers,
        Prefix own,
        Optional<Ip> destination,
        boolean passesReplies,
        boolean inZoneOfSource) {
    /** Whether it is the policy of iptables' FORWARD chain, which the setting {@code forward-rules} overcomes. */
    public boolean isForwardPolicy() {
        return handle == 0 && base.matches("ip6? filter FORWARD");
    }

    /** Whether it drops the forwarded packets of the whole subnet. */
    public boolean dropsAllWorkloads() {
        return (way == Way.TO_SUBNET || way == Way.FROM_SUBNET) && destination.isEmpty() && !admitsSomePorts();
    }

    /** Returns whether earlier rules accept the forwarded packets for some ports, which may be all that is wanted. */
    public boolean admitsSomePorts() {
        return way.isForwarded() && outer.port() != 0;
    }

    /**
     * The rule of a base chain that drops the packets, or jumps to the chain that does.
     *
     * @param hook {@code NF_INET_*}
     * @param handle its number for nft; 0 if the packets reach the end of the chain
     * @param number its number for iptables, from 1
     * @param dropsRest whether all packets that get so far are dropped
     */
    public record Place(int hook, long handle, int number, boolean dropsRest) {}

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
        /** The packets that this host sends for such a port. */
        FROM_PORT,
        /** DNS or DHCP for this host, from a peer or a workload. */
        TO_RESOLVER,
        /** DNS or DHCP from this host. */
        FROM_RESOLVER,
        /** Packets that leave the tunnel and are forwarded to the node's subnet. */
        TO_SUBNET,
        /** Packets from the node's subnet that are forwarded into the tunnel. */
        FROM_SUBNET,
        /** The source addresses of these packets. A rule for address translation replaces them instead of dropping them. */
        SUBNET_SOURCE;

        public boolean isForwarded() {
            return this == TO_SUBNET || this == FROM_SUBNET || this == SUBNET_SOURCE;
        }

        /** Returns whether the packets come from the other end. */
        public boolean arrives() {
            return this == GOSSIP_IN
                    || this == FROM_PEER
                    || this == TO_PORT
                    || this == TO_RESOLVER
                    || this == TO_SUBNET;
        }

        Way opposite() {
            return switch (this) {
                case GOSSIP_IN -> GOSSIP_OUT;
                case GOSSIP_OUT -> GOSSIP_IN;
                case FROM_PEER -> TO_PEER;
                case TO_PEER -> FROM_PEER;
                case TO_PORT -> FROM_PORT;
                case FROM_PORT -> TO_PORT;
                case TO_RESOLVER -> FROM_RESOLVER;
                case FROM_RESOLVER -> TO_RESOLVER;
                case TO_SUBNET -> FROM_SUBNET;
                case FROM_SUBNET, SUBNET_SOURCE -> TO_SUBNET;
            };
        }

        /** Returns whether the packets pass a base chain. */
        boolean passes(FirewallRules.BaseChain chain) {
            return chain.translates() == (this == SUBNET_SOURCE)
                    && switch (chain.hook()) {
                        case NftUapi.NF_INET_PRE_ROUTING -> isForwarded() || arrives();
                        case NftUapi.NF_INET_LOCAL_IN -> !isForwarded() && arrives();
                        case NftUapi.NF_INET_FORWARD -> isForwarded();
                        case NftUapi.NF_INET_LOCAL_OUT -> !isForwarded() && !arrives();
                        case NftUapi.NF_INET_POST_ROUTING -> isForwarded() || !arrives();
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
