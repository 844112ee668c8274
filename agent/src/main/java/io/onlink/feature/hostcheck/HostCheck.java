package io.onlink.feature.hostcheck;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.linux.rtnetlink.ForwardingSwitch;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** Finds the problems in a host's settings. */
final class HostCheck {
    /** Percentage from which the connection tracking table counts as almost full. */
    private static final int ALMOST_FULL = 95;

    private HostCheck() {}

    /** All problems, in a fixed order. Of problems that concern single peers only the first of each kind is named. */
    static List<Problem> problems(HostFacts facts) {
        List<Problem> problems = new ArrayList<>();
        facts.notForwarding().forEach(path -> problems.add(notForwarding(path)));
        first(facts.detours(), (peer, link) -> problems.add(strictFilter(facts.underlay(), peer, link)));
        first(facts.sources(), (peer, wrong) -> problems.add(wrongSource(peer, wrong, facts)));
        facts.shadowed().entrySet().stream()
                .min(Comparator.comparing((Map.Entry<Prefix, Shadows.Shadow> one) ->
                                one.getValue().sparesWorkloads())
                        .thenComparing(Map.Entry::getKey))
                .ifPresent(worst -> problems.add(shadowed(worst.getKey(), worst.getValue(), facts)));
        if (facts.tracked() >= ALMOST_FULL) {
            String max = "net.netfilter.nf_conntrack_max";
            problems.add(Code.CONNTRACK
                    .error("the connection tracking table is at least " + ALMOST_FULL
                            + "% full; when it is full, new connections are dropped")
                    .run("to double it", "sysctl -w " + max + "=$((2 * $(sysctl -n " + max + ")))"));
        }
        problems.addAll(FirewallAdvice.problems(facts));
        return problems;
    }

    /** The command covers all peers with the same way, and never moves the tunnel to another NIC. */
    private static Problem wrongSource(Ipv4 peer, HostFacts.WrongSource wrong, HostFacts facts) {
        Problem problem = Code.SOURCE.error("packets from " + facts.tunnel() + " to the peer " + peer
                + " have the source " + wrong.source() + ", not the node IP: the peer's packet guard drops them");
        String restart = otherNodeIp(facts, wrong.source());
        if (wrong.otherNic()) {
            return problem.advise(restart + "add a route to " + peer + " through " + facts.underlay()
                    + ", which has the node IP, with 'src " + facts.nodeIp() + "'");
        }
        if (wrong.way().isEmpty()) {
            return problem.advise(restart + "give the route that 'ip route get fibmatch " + peer + "' shows the src "
                    + facts.nodeIp() + ", in the file or routing daemon that it comes from");
        }
        List<String> peers = new TreeMap<>(facts.sources())
                .entrySet().stream()
                        .filter(one -> one.getValue().way().equals(wrong.way()))
                        .map(one -> one.getKey().toString())
                        .toList();
        return problem.run(
                restart + "set the node IP as src of the route to " + peer + "; until the next boot",
                forEach(
                        "peer",
                        peers,
                        one -> "ip route replace " + one + " " + wrong.way() + " src " + facts.nodeIp()));
    }

    private static String forEach(String variable, List<String> values, UnaryOperator<String> command) {
        return values.size() == 1
                ? command.apply(values.get(0))
                : "for " + variable + " in " + String.join(" ", values) + "; do " + command.apply("$" + variable)
                        + "; done";
    }

    /** Never the setting node-ip: the address may come from DHCP, and the agent would not start without it. */
    private static String otherNodeIp(HostFacts facts, Ipv4 source) {
        return facts.detectsNodeIp() && facts.fixed().contains(source)
                ? "if the route to the seed has the source " + source
                        + " too, restart the agent, which then takes that node IP; otherwise "
                : "";
    }

    private static <K, V> void first(Map<K, V> byPeer, BiConsumer<K, V> action) {
        new TreeMap<>(byPeer).entrySet().stream().limit(1).forEach(one -> action.accept(one.getKey(), one.getValue()));
    }

    private static Problem shadowed(Prefix subnet, Shadows.Shadow shadow, HostFacts facts) {
        String link = shadow.exit().link();
        String right = shadow.own() ? facts.workloads() : subnet.family() == Family.IPV4 ? facts.tunnel() : "the mesh";
        Problem problem = (shadow.fromNodeIp() ? Code.SHADOWED_NODE_IP : Code.SHADOWED)
                .error("packets " + (shadow.fromNodeIp() ? "from the node IP " : "") + "to "
                        + (shadow.own() ? "this host's" : "the peer's") + " subnet "
                        + subnet
                        + (link.isEmpty() ? " are refused" : " leave through " + link + ", not through " + right)
                        + ": another route or rule has priority");
        if (!shadow.exit().byRule()) {
            return problem.advise("see 'ip rule' and 'ip route get " + subnet.base() + "'");
        }
        List<String> mesh = subnet.family().among(List.copyOf(facts.shadowed().keySet())).stream()
                .map(one -> facts.overlay().stream()
                        .filter(prefix -> prefix.contains(one))
                        .findFirst()
                        .orElse(one))
                .sorted()
                .distinct()
                .map(Prefix::toString)
                .toList();
        String ip = subnet.family() == Family.IPV4 ? "ip" : "ip -6";
        return (shadow.sparesWorkloads() ? problem.asNote() : problem)
                .run(
                        "'ip rule' shows the rule; exclude " + Problem.some(mesh)
                                + " where that rule is configured, or until the next boot, run",
                        forEach(
                                "to",
                                mesh,
                                one -> ip + " rule add to " + one + " lookup main suppress_prefixlength 0"));
    }

    private static Problem notForwarding(String path) {
        String name = ProcFiles.sysctl(path);
        // No command for IPv6: without accept_ra, the host would lose its default route.
        return path.equals(HostFacts.IPV6_FORWARDING)
                ? Code.FORWARDING
                        .error(name + " is 0, so IPv6 packets between the mesh and this node's subnet are dropped")
                        .advise("run 'onlink set ip-forward=true', or set accept_ra to 2 on links that use"
                                + " router advertisements and then this to 2")
                : Code.FORWARDING
                        .error(name + " is 0, so packets between the mesh and this node's subnet are dropped")
                        .run(
                                "run",
                                "sysctl -w " + name + "="
                                        + (path.equals("ip_forward") ? ForwardingSwitch.FOR_MESH : 1));
    }

    /** Only the underlay matters: the tunnel receives a peer's packets where the route to the peer leads. */
    private static Problem strictFilter(String underlay, Ipv4 peer, String link) {
        return Code.RP_FILTER
                .error("rp_filter is strict on " + underlay + " (1, the higher value of net.ipv4.conf.all and "
                        + ProcFiles.sysctl("conf/" + underlay) + "), but the route to the peer " + peer
                        + " leads through " + link
                        + ": its packets that arrive on " + underlay + " are dropped")
                .run(
                        "to make it loose",
                        "sysctl -w " + Problem.word(ProcFiles.sysctl("conf/" + underlay + "/rp_filter") + "=2"));
    }
}
