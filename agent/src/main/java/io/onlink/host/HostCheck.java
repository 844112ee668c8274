package io.onlink.host;

import io.onlink.host.HostProblem.Kind;
import io.onlink.inet.Family;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the problems in a host's settings. */
public final class HostCheck {
    /** {@code rp_filter}: the route to a packet's source must lead through the same link (RFC 3704 section 2.2). */
    static final int STRICT = 1;

    /** Percentage from which the connection tracking table counts as almost full. */
    static final int ALMOST_FULL = 95;

    private HostCheck() {}

    /** The effective {@code rp_filter}: the higher of {@code all} and the link's own. Loose (2) beats strict (1). */
    public static int effectiveFilter(int all, int own) {
        return Math.max(all, own);
    }

    /** All problems, in a fixed order. Of problems that concern single peers only the first of each kind is named. */
    public static List<HostProblem> problems(HostFacts facts) {
        List<HostProblem> problems = new ArrayList<>();
        new TreeMap<>(facts.forwarding()).forEach((link, on) -> {
            if (on == 0 && link.equals(HostFacts.IPV6_FORWARDING)) {
                problems.add(new HostProblem(
                        Kind.FORWARDING,
                        ProcFiles.sysctl(link)
                                + " is 0: IPv6 packets are not forwarded; set accept_ra to 2 on links that"
                                + " use router advertisements and then this to 1, or set ip-forward to true"));
            } else if (on == 0) {
                problems.add(new HostProblem(
                        Kind.FORWARDING,
                        ProcFiles.sysctl("conf/" + link + "/forwarding") + " is 0: packets that arrive on " + link
                                + " are not forwarded; set it to 1, or ip-forward to true"));
            }
        });
        // Only the underlay matters: the tunnel receives a peer's packets where the route to the peer leads.
        if (facts.underlayFilter() == STRICT) {
            new TreeMap<Ipv4, String>(facts.detours())
                    .entrySet().stream().limit(1).forEach(detour -> problems.add(strictFilter(facts, detour)));
        }
        new TreeMap<Ipv4, Ipv4>(facts.sources())
                .entrySet().stream().limit(1).forEach(source -> problems.add(wrongSource(facts, source)));
        new TreeMap<Prefix, String>(facts.shadowed())
                .entrySet().stream().limit(1).forEach(route -> problems.add(shadowed(facts, route)));
        if (facts.tracked() >= ALMOST_FULL) {
            problems.add(new HostProblem(
                    Kind.CONNTRACK,
                    "the connection tracking table is at least " + ALMOST_FULL
                            + "% full; when it is full, new connections are dropped; raise"
                            + " net.netfilter.nf_conntrack_max"));
        }
        problems.addAll(FirewallAdvice.problems(facts.firewall(), facts.tunnel()));
        if (facts.legacyFilter()) {
            problems.add(new HostProblem(
                    Kind.FIREWALL_FORWARD,
                    "legacy iptables drops packets, and the agent cannot read its conditions: check with"
                            + " 'iptables-legacy -S' that INPUT accepts protocol 4, and FORWARD packets from and to "
                            + facts.tunnel()));
        }
        return problems;
    }

    private static HostProblem strictFilter(HostFacts facts, Map.Entry<Ipv4, String> detour) {
        String underlay = facts.underlay();
        return new HostProblem(
                Kind.RP_FILTER,
                "rp_filter is strict on " + underlay + " (1, the higher value of net.ipv4.conf.all and "
                        + ProcFiles.sysctl("conf/" + underlay) + "), but the route to the peer " + detour.getKey()
                        + " leads through " + detour.getValue() + ": its packets that arrive on " + underlay
                        + " are dropped; set " + ProcFiles.sysctl("conf/" + underlay + "/rp_filter") + " to 2");
    }

    private static HostProblem wrongSource(HostFacts facts, Map.Entry<Ipv4, Ipv4> source) {
        return new HostProblem(
                Kind.SOURCE,
                "packets from " + facts.tunnel() + " to the peer " + source.getKey() + " have the source "
                        + source.getValue() + ", not the node IP: the peer's packet guard drops them; "
                        + (facts.fixed().contains(source.getValue())
                                ? "set node-ip to " + source.getValue() + ", or set"
                                : "set")
                        + " the node IP as src of the route to " + source.getKey());
    }

    private static HostProblem shadowed(HostFacts facts, Map.Entry<Prefix, String> route) {
        Prefix subnet = route.getKey();
        return new HostProblem(
                Kind.SHADOWED,
                "packets to the peer's subnet " + subnet + " leave through " + route.getValue() + ", not through "
                        + (subnet.family() == Family.IPV4 ? facts.tunnel() : "the mesh")
                        + ": another route or rule has priority; see 'ip rule' and 'ip route get " + subnet.base()
                        + "'");
    }
}
