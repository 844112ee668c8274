package io.onlink.host;

import io.onlink.host.HostProblem.Kind;
import io.onlink.linux.firewall.BlockingRule;
import io.onlink.linux.firewall.BlockingRule.Way;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Says how to let the mesh pass a firewall, with the command of the program that owns the rules. */
final class FirewallAdvice {
    /** What the names of the agent's links begin with, except for the tunnel and the bridge. */
    private static final String OTHER_LINKS = "ol-";

    private static final String DOCKER_NETWORK = "; 'onlink network docker' prints the whole command";

    private FirewallAdvice() {}

    /** One problem for each base chain and command that solves it. A drop has priority over a note. */
    static Collection<HostProblem> problems(List<BlockingRule> rules, String tunnel) {
        Map<String, HostProblem> problems = new LinkedHashMap<>();
        for (BlockingRule rule : rules) {
            problems.merge(
                    rule.base() + " " + command(rule, tunnel),
                    problem(rule, tunnel),
                    (first, next) -> first.isNote() ? next : first);
        }
        return problems.values();
    }

    private static HostProblem problem(BlockingRule rule, String tunnel) {
        Kind kind = rule.way().isForwarded() ? Kind.FIREWALL_FORWARD : Kind.FIREWALL_INPUT;
        String where = rule.handle() == 0
                ? "the policy of the firewall chain " + rule.chain()
                : "a rule of the firewall chain " + rule.chain() + " ('nft -a list chain " + rule.chain() + "', handle "
                        + rule.handle() + ")";
        String command = command(rule, tunnel);
        if (rule.way() == Way.SUBNET_SOURCE) {
            return new HostProblem(
                    kind,
                    "peers do not see the addresses of this node's workloads: " + where
                            + " replaces them; to keep them: " + command,
                    true);
        }
        if (rule.way() == Way.GOSSIP_IN && rule.passesReplies()) {
            return new HostProblem(
                    kind,
                    "new hosts cannot join through this one: port " + rule.port()
                            + " is open only for hosts that this one contacts; to open it: " + command,
                    true);
        }
        if (rule.way() == Way.FROM_PEER && rule.passesReplies()) {
            return new HostProblem(
                    kind,
                    where + " accepts IPIP from a peer only while this host sends to it; to accept it always: "
                            + command,
                    true);
        }
        String packets = switch (rule.way()) {
            case GOSSIP_IN -> "gossip (port " + rule.port() + ") from other hosts";
            case GOSSIP_OUT -> "gossip (port " + rule.port() + ") to other hosts";
            case FROM_PEER -> "IPIP (protocol 4) from peers";
            case TO_PEER -> "IPIP (protocol 4) to peers";
            case TO_SUBNET ->
                "packets from " + link(rule, tunnel) + " to "
                        + rule.destination().map(Object::toString).orElse("this node's subnet");
            case FROM_SUBNET, SUBNET_SOURCE -> "packets from this node's subnet to " + link(rule, tunnel);
        };
        return new HostProblem(kind, where + " drops " + packets + "; to allow this: " + command);
    }

    private static String link(BlockingRule rule, String tunnel) {
        return rule.link().isEmpty() ? tunnel : rule.link();
    }

    private static String command(BlockingRule rule, String tunnel) {
        String link = link(rule, tunnel);
        if (rule.way().isForwarded() && !link.equals(tunnel) && !link.startsWith(OTHER_LINKS)) {
            // A rule for the whole link would admit every host of the underlay.
            return "accept packets between the mesh's subnets on " + link + ", or set direct to off";
        }
        if (rule.way() == Way.TO_SUBNET && rule.base().endsWith(" raw PREROUTING")) {
            return "if Docker wrote the rule, set \"allow-direct-routing\": true in its daemon.json, or create the"
                    + " network with -o com.docker.network.bridge.trusted_host_interfaces=" + link + DOCKER_NETWORK;
        }
        String links = link.equals(tunnel) ? tunnel : wildcard(rule);
        return switch (rule.way()) {
            case GOSSIP_IN, GOSSIP_OUT -> gossip(rule);
            case FROM_PEER, TO_PEER -> peers(rule);
            case TO_SUBNET, FROM_SUBNET ->
                forward(rule, links) + (link.equals(tunnel) ? "  # repeat for " + wildcard(rule) : "");
            case SUBNET_SOURCE -> keepSource(rule, links);
        };
    }

    /** Links come and go with the peers, so one rule has to match all of them. */
    private static String wildcard(BlockingRule rule) {
        return rule.owner() == BlockingRule.Owner.NFTABLES ? "'" + OTHER_LINKS + "*'" : OTHER_LINKS + "+";
    }

    private static String gossip(BlockingRule rule) {
        int port = rule.port();
        return switch (rule.owner()) {
            case FIREWALLD ->
                "firewall-cmd --permanent --add-port=" + port + "/tcp --add-port=" + port
                        + "/udp; firewall-cmd --reload";
            case UFW -> "ufw allow " + (rule.way() == Way.GOSSIP_OUT ? "out " : "") + port;
            case DOCKER, IPTABLES ->
                iptables(rule, "-p tcp --dport " + port) + "; " + iptables(rule, "-p udp --dport " + port);
            case NFTABLES ->
                "nft insert rule " + rule.base() + " meta l4proto '{ tcp, udp }' th dport " + port + " accept";
        };
    }

    private static String forward(BlockingRule rule, String tunnel) {
        return switch (rule.owner()) {
            case FIREWALLD -> trust(tunnel);
            case UFW -> "ufw route allow in on " + tunnel + "; ufw route allow out on " + tunnel;
            case DOCKER ->
                iptables(rule, "-I DOCKER-USER", "-i " + tunnel) + "; "
                        + iptables(rule, "-I DOCKER-USER", "-o " + tunnel);
            case IPTABLES -> iptables(rule, "-i " + tunnel) + "; " + iptables(rule, "-o " + tunnel);
            case NFTABLES ->
                "nft insert rule " + rule.base() + " iifname " + tunnel + " accept; and the same with oifname";
        };
    }

    private static String keepSource(BlockingRule rule, String tunnel) {
        return switch (rule.owner()) {
            case FIREWALLD -> trust(tunnel);
            case DOCKER ->
                "if Docker wrote the rule, create the network with"
                        + " -o com.docker.network.bridge.enable_ip_masquerade=false" + DOCKER_NETWORK;
            case UFW, IPTABLES -> iptables(rule, "-o " + tunnel);
            case NFTABLES -> "nft insert rule " + rule.base() + " oifname " + tunnel + " accept";
        };
    }

    private static String trust(String tunnel) {
        return "firewall-cmd --permanent --zone=trusted --add-interface=" + tunnel
                + ", the same for the link of this node's subnet, and firewall-cmd --reload";
    }

    private static String peers(BlockingRule rule) {
        return switch (rule.owner()) {
            case FIREWALLD -> "firewall-cmd --permanent --add-protocol=ipencap; firewall-cmd --reload";
            case UFW -> "ufw allow " + (rule.way() == Way.TO_PEER ? "out to" : "from") + " PEER, for each peer";
            case DOCKER, IPTABLES -> iptables(rule, "-p 4");
            case NFTABLES -> "nft insert rule " + rule.base() + " ip protocol 4 accept";
        };
    }

    /** Inserts into the base chain, whose name is such as {@code ip filter INPUT}. */
    private static String iptables(BlockingRule rule, String packets) {
        String[] base = rule.base().split(" ", -1);
        return iptables(rule, (base[1].equals("filter") ? "" : "-t " + base[1] + " ") + "-I " + base[2], packets);
    }

    private static String iptables(BlockingRule rule, String chain, String packets) {
        return (rule.base().startsWith("ip6 ") ? "ip6tables " : "iptables ") + chain + " " + packets + " -j ACCEPT";
    }
}
