package io.onlink.host;

import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.firewall.BlockingRule;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The settings of this host that decide whether packets of the mesh pass.
 *
 * @param tunnel name of the tunnel
 * @param underlay name of the link with the node IP
 * @param forwarding the sysctl {@code conf/LINK/forwarding} of the tunnel and the bridge by link, and {@link #IPV6_FORWARDING}
 * @param underlayFilter the effective {@code rp_filter} of the underlay
 * @param detours node IPs of peers whose route leads through another link than the underlay, with the name of that link
 * @param sources node IPs of peers to which outer packets have another source than the node IP, with that source
 * @param shadowed subnets of peers whose packets leave through another link although our route exists, with that link
 * @param firewall rules that drop packets of the mesh
 * @param legacyFilter whether legacy iptables has a filter table that drops packets
 * @param tracked how full the connection tracking table is, in percent; 0 if there is none
 * @param fixed addresses of this host that do not move to other hosts
 */
public record HostFacts(
        String tunnel,
        String underlay,
        Map<String, Integer> forwarding,
        int underlayFilter,
        Map<Ipv4, String> detours,
        Map<Ipv4, Ipv4> sources,
        Map<Prefix, String> shadowed,
        List<BlockingRule> firewall,
        boolean legacyFilter,
        int tracked,
        Set<Ipv4> fixed) {
    /** The one switch for all links, relative to {@code net.ipv4}. */
    static final String IPV6_FORWARDING = "../ipv6/conf/all/forwarding";

    public HostFacts {
        forwarding = Map.copyOf(forwarding);
        detours = Map.copyOf(detours);
        sources = Map.copyOf(sources);
        shadowed = Map.copyOf(shadowed);
        firewall = List.copyOf(firewall);
        fixed = Set.copyOf(fixed);
    }
}
