package io.onlink.feature.hostcheck;

import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.hostcheck.firewall.BlockingRule;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Owner;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Way;
import io.onlink.feature.hostcheck.firewall.MeshTraffic.Port;
import io.onlink.linux.model.Outer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says which rules of a firewall drop packets of the mesh, and what to do. {@link FirewallFix} writes the commands. */
final class FirewallAdvice {
    private static final String DOCKER_NETWORK = "; 'onlink network docker --apply' does that";

    /** These differ only in whether they drop requests or answers. */
    private final List<BlockingRule> rules;

    private final BlockingRule rule;
    private final HostFacts facts;
    private final String link;

    private FirewallAdvice(List<BlockingRule> rules, HostFacts facts) {
        this.rules = rules;
        this.rule = rules.get(0);
        this.facts = facts;
        this.link = rule.link().isEmpty() ? facts.tunnel() : rule.link();
    }

    /** One problem for each base chain, code and fix. An error has priority over a note. */
    static Collection<Problem> problems(HostFacts facts) {
        Map<String, Problem> problems = new LinkedHashMap<>();
        for (List<BlockingRule> alike : grouped(
                Stream.concat(facts.firewall().stream(), facts.avoided().stream()),
                rule -> List.of(rule.chain(), rule.handle(), rule.way(), rule.link(), rule.outer(), rule.own()))) {
            Problem problem = new FirewallAdvice(alike, facts).problem();
            String fix = problem.code() + (problem.command().isEmpty() ? problem.advice() : problem.command());
            problems.merge(alike.get(0).base() + " " + fix, problem, (first, next) -> first.isNote() ? next : first);
        }
        return problems.values();
    }

    private static Collection<List<BlockingRule>> grouped(Stream<BlockingRule> rules, Function<BlockingRule, ?> key) {
        return rules.collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    /** Returns a note for each base chain. It is no error, because traffic may need none of these ports. */
    static List<Problem> closedPorts(List<BlockingRule> rules, List<Port> ports, HostFacts facts) {
        return grouped(
                        rules.stream(),
                        rule -> List.of(
                                rule.base(),
                                new FirewallFix(rule, facts).commands().isEmpty()))
                .stream()
                .map(closed -> new FirewallAdvice(closed, facts).closed(ports))
                .toList();
    }

    private Problem closed(List<Port> ports) {
        String names = ports.stream()
                .filter(port -> rules.stream().anyMatch(one -> one.outer().port() == port.number()))
                .map(port -> port.number()
                        + (port.tcp()
                                ? "/tcp for the metrics"
                                : port.inside() ? "/udp inside the mesh" : "/udp for a fallback"))
                .collect(Collectors.joining(", "));
        return fix(
                Code.FIREWALL_PORT.note(
                        "the firewall chain " + rule.base() + " closes ports that the settings use: " + names),
                rule.way().arrives() ? "to open them to all sources" : "to allow this");
    }

    private Problem problem() {
        Code code = switch (rule.way()) {
            case GOSSIP_IN, GOSSIP_OUT -> Code.FIREWALL_GOSSIP;
            case FROM_PEER, TO_PEER, TO_PORT, FROM_PORT -> Code.FIREWALL_INPUT;
            case TO_RESOLVER, FROM_RESOLVER -> Code.FIREWALL_DNS;
            case TO_SUBNET, FROM_SUBNET, SUBNET_SOURCE -> Code.FIREWALL_FORWARD;
        };
        String where = rule.handle() == 0
                ? "the policy of the firewall chain " + rule.chain()
                : "a rule of the firewall chain " + rule.chain() + " ('nft -a list chain " + rule.chain() + "', handle "
                        + rule.handle() + ")";
        int port = rule.outer().port();
        boolean passesReplies = rules.stream().allMatch(BlockingRule::passesReplies);
        if (rule.way() == Way.SUBNET_SOURCE) {
            return fix(
                    code.note("peers do not see the addresses of this node's workloads: " + where + " replaces them"),
                    "to keep them");
        }
        if (rule.way() == Way.GOSSIP_IN && passesReplies) {
            return fix(
                    code.note("new hosts cannot join through this one: port " + port
                            + " is open only for hosts that this one contacts"),
                    "to open it");
        }
        // Replies come to the port that a request came from, which is never the one for IPIP in UDP.
        if ((rule.way() == Way.FROM_PEER || rule.way() == Way.TO_PORT)
                && passesReplies
                && !rule.outer().equals(Outer.FOU)) {
            return fix(
                    code.note(where + " accepts " + rule.outer() + " from a peer only while this host sends to it"),
                    "to accept it always");
        }
        String service = (port == 53 ? "DNS" : "DHCP") + " (port " + port + ")";
        String drops = where + " drops " + (rule.answers() ? "the answers of " : "")
                + switch (rule.way()) {
                    case GOSSIP_IN -> "gossip (port " + port + ") from other hosts";
                    case GOSSIP_OUT -> "gossip (port " + port + ") to other hosts";
                    case FROM_PEER -> rule.outer() + " from peers";
                    case TO_PEER -> rule.outer() + " to peers";
                    case TO_PORT -> "probes (" + rule.outer() + ") from " + link;
                    case FROM_PORT -> "probes (" + rule.outer() + ") to " + link;
                    case TO_RESOLVER -> service + " from " + link;
                    case FROM_RESOLVER -> service + " to " + link;
                    case TO_SUBNET ->
                        "packets from " + link + " to "
                                + rule.destination().map(Object::toString).orElse("this node's subnet");
                    case FROM_SUBNET, SUBNET_SOURCE -> "packets from this node's subnet to " + link;
                };
        if (rule.admitsSomePorts()) {
            return fix(code.note(drops + ", except for some ports"), "to allow all ports");
        }
        boolean unused = !facts.firewall().contains(rule)
                || ((rule.way() == Way.FROM_PEER || rule.way() == Way.TO_PEER)
                        && !facts.inUse().contains(rule.outer()));
        return fix(unused ? code.note(drops + ", so they take another carrier") : code.error(drops), "to allow this");
    }

    private Problem fix(Problem problem, String purpose) {
        String commands = FirewallFix.line(rules, facts);
        if (commands.isEmpty()) {
            return problem.advise(inWords());
        }
        boolean hasSetting = rule.isForwardPolicy() && rule.owner() != Owner.UFW;
        String setting = hasSetting ? "run 'onlink set forward-rules=true', or until the next boot, " : "";
        String bridge = new FirewallFix(rule, facts).opensBridge() ? "to let workloads reach the outside, and " : "";
        return problem.run(setting + bridge + purpose, commands);
    }

    private String inWords() {
        FirewallFix fix = new FirewallFix(rule, facts);
        if (fix.waits()) {
            return "first mend the earlier rule of this chain, and then ask again";
        }
        if (rule.owner() == Owner.FIREWALLD && fix.isFromUsersBridge()) {
            return "put " + facts.workloads() + " into a zone that forwards its packets. The zone trusted does, but it"
                    + " also opens all ports of this host to that link";
        }
        if (fix.isOnUnderlay()) {
            return "accept packets between the mesh's subnets on " + link + ", or run 'onlink set direct=off'";
        }
        if (rule.way() == Way.SUBNET_SOURCE
                && (rule.owner() == Owner.DOCKER || rule.owner() == Owner.DOCKER_NFTABLES)) {
            return "if Docker wrote the rule, create the network with"
                    + " -o com.docker.network.bridge.enable_ip_masquerade=false" + DOCKER_NETWORK;
        }
        if (rule.owner() == Owner.DOCKER_NFTABLES
                || (rule.destination().isPresent() && rule.base().endsWith(" raw PREROUTING"))) {
            return "if Docker wrote the rule, set \"allow-direct-routing\": true in its daemon.json, or create the"
                    + " network with -o com.docker.network.bridge.trusted_host_interfaces=" + link + DOCKER_NETWORK;
        }
        return "unless that is intended, exempt these packets from the chain " + rule.chain()
                + switch (rule.owner()) {
                    case UFW -> ", with ufw";
                    case FIREWALLD -> ", with firewalld";
                    default -> "";
                };
    }
}
