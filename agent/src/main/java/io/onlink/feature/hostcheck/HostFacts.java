package io.onlink.feature.hostcheck;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.hostcheck.firewall.BlockingRule;
import io.onlink.linux.model.Outer;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The settings of this host that decide whether packets of the mesh pass.
 *
 * @param tunnel name of the tunnel
 * @param underlay name of the link with the node IP
 * @param workloads name of the link with this node's subnet; may be empty
 * @param bridge the setting of that name; may be empty
 * @param notForwarding paths of the sysctls for forwarding that are 0, relative to {@code net.ipv4}
 * @param detours endpoints whose route leads through another link than the underlay, with the name of that link. Empty
 *     unless the underlay has a strict {@code rp_filter}
 * @param sources endpoints to which outer packets have another source than the node IP, with what they have
 * @param shadowed subnets whose packets go elsewhere, although their route exists
 * @param overlay the setting {@code overlay-cidr}; empty if it has its default, which other networks share
 * @param firewall rules that drop packets of the mesh
 * @param avoided rules that would drop them on a carrier that ranks above the tunnel
 * @param inUse the outer packets that traffic depends on now
 * @param tracked how full the connection tracking table is, in percent; 0 if there is none
 * @param fixed addresses of this host that do not move to other hosts
 * @param detectsNodeIp whether the setting {@code node-ip} is {@code auto}
 */
record HostFacts(
        String tunnel,
        String underlay,
        Ipv4 nodeIp,
        String workloads,
        String bridge,
        List<String> notForwarding,
        Map<Ipv4, String> detours,
        Map<Ipv4, WrongSource> sources,
        Map<Prefix, Shadows.Shadow> shadowed,
        List<Prefix> overlay,
        List<BlockingRule> firewall,
        List<BlockingRule> avoided,
        Set<Outer> inUse,
        int tracked,
        Set<Ipv4> fixed,
        boolean detectsNodeIp) {
    /** The one switch for all links. */
    static final String IPV6_FORWARDING = "../ipv6/conf/all/forwarding";

    /**
     * Outer packets to a peer have this source in place of the node IP.
     *
     * @param way the words of {@code ip route} for the way of packets from the node IP, such as
     *     {@code via 192.0.2.1 dev eth0}; empty if a host route in the main table cannot stand in for that way
     * @param otherNic whether that way leads through another NIC than the one with the node IP
     */
    record WrongSource(Ipv4 source, String way, boolean otherNic) {}

    /** Whether another route or rule takes the packets between workloads. */
    boolean shadowsWorkloads() {
        return shadowed.values().stream().anyMatch(shadow -> !shadow.fromNodeIp());
    }

    /** A rule for single addresses may be intended, and a host without workloads forwards nothing. */
    boolean cutsOffWorkloads() {
        return shadowsWorkloads()
                || (!workloads.isEmpty()
                        && (!notForwarding.isEmpty() || firewall.stream().anyMatch(BlockingRule::dropsAllWorkloads)));
    }
}
