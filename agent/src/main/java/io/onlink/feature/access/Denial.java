package io.onlink.feature.access;

import io.onlink.base.config.AccessRule;
import io.onlink.base.config.AccessRule.Ports;
import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.core.mesh.NodeName;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A flow that a policy denies.
 *
 * @param sender the peer that has the source address now
 * @param rule would allow the flow
 */
public record Denial(Flow flow, Optional<NodeName> sender, AccessRule rule) {
    /** How many a person is shown. */
    public static final int MOST_SHOWN = 5;

    /** One denial for each missing rule. The senders with the fewest come first, so that a port scan hides no other host. */
    public static List<Denial> among(List<Flow> flows, AccessPolicy policy, Senders senders) {
        Map<AccessRule, Denial> byRule = new HashMap<>();
        for (Flow flow : flows.stream()
                .sorted(Comparator.comparing(Flow::source).thenComparing(Flow::destination))
                .toList()) {
            Optional<NodeName> sender = senders.owner(flow.source());
            if (isDenied(flow, sender, policy)) {
                byRule.computeIfAbsent(policy.ruleFor(flow, senders), rule -> new Denial(flow, sender, rule));
            }
        }
        Map<AccessRule.Hosts, Long> counts =
                byRule.keySet().stream().collect(Collectors.groupingBy(AccessRule::from, Collectors.counting()));
        return byRule.values().stream()
                .sorted(Comparator.<Denial>comparingLong(one -> counts.getOrDefault(one.rule.from(), 0L))
                        .thenComparing(one -> one.rule.toString()))
                .toList();
    }

    /** Returns the {@code count} missing rules with the most denied packets, and the number of those packets. */
    static Map<String, Long> mostFrequent(DenialLog log, AccessPolicy policy, Senders senders, int count) {
        Map<String, Long> byRule = new TreeMap<>();
        log.packets().forEach((flow, packets) -> {
            Optional<NodeName> sender = senders.owner(flow.source());
            if (isDenied(flow, sender, policy)) {
                byRule.merge(policy.ruleFor(flow, senders).toString(), packets, Long::sum);
            }
        });
        return byRule.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(count)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** The log still has a flow that a new rule allows. */
    private static boolean isDenied(Flow flow, Optional<NodeName> sender, AccessPolicy policy) {
        return !policy.decide(flow, sender).passes() && !policy.isSearch(flow);
    }

    /** The command that adds the rule. Such a rule has no character that a shell would change. */
    public String command(Config config) {
        return forHost(config, "onlink set allow+=") + rule;
    }

    /** Adds {@code --all} to a command that changes the rules, if a host with these settings follows the mesh. */
    static String forHost(Config config, String command) {
        return config.isFromMesh(Setting.ACCESS) ? command.replace(" set ", " set --all ") : command;
    }

    /** Such as "guest (10.50.5.2) to 10.50.1.2 tcp/5432". */
    @Override
    public String toString() {
        return sender.map(name -> name + " (" + flow.source() + ")")
                        .orElse(flow.source().toString()) + " to " + flow.destination() + " "
                + (flow.port().equals(Ports.ALL) ? "with a protocol other than TCP, UDP and ICMP" : flow.port());
    }
}
