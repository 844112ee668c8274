package io.onlink.feature.guard.rules;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.GuardRule;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What the guard checks besides plain IPIP on the tunnel.
 *
 * @param rules the rules of the carriers in use
 * @param addresses the subnets of the peers and of this node, in both families
 */
public record CarrierTable(Set<GuardRule> rules, GuardTable addresses) {
    /** No rules. The kernel holds nothing for it. */
    public static final CarrierTable NONE = new CarrierTable(Set.of(), GuardTable.EMPTY);

    public CarrierTable {
        rules = Set.copyOf(rules);
    }

    /** The rules of one kind, in no particular order. */
    public <T extends GuardRule> List<T> rulesOf(Class<T> kind) {
        return rules.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /**
     * The peers' subnets whose packets must come out of a tunnel. None overlaps another or a subnet of this node. Empty
     * without a {@link GuardRule.WithoutTunnel}; if there are several, a peer is exempt if all of them name it.
     */
    public SortedSet<Prefix> tunnelOnly() {
        List<GuardRule.WithoutTunnel> exemptions = rulesOf(GuardRule.WithoutTunnel.class);
        SortedSet<Prefix> subnets = new TreeSet<>();
        if (exemptions.isEmpty()) {
            return subnets;
        }
        for (AllowedSource pair : addresses.pairs()) {
            boolean exempt = isExempt(pair, exemptions);
            // A route of the previous run may lead to a subnet that this node has now.
            if (!exempt && addresses.own().stream().noneMatch(pair.inner()::overlaps)) {
                subnets.add(pair.inner());
            }
        }
        // While a route is replaced, its subnet has two senders. The one without a tunnel must pass too.
        subnets.removeAll(direct());
        return GuardTable.minimal(subnets, Prefix::contains);
    }

    /** The peers' subnets that may be reached without a tunnel. None overlaps another. */
    public SortedSet<Prefix> direct() {
        List<GuardRule.WithoutTunnel> exemptions = rulesOf(GuardRule.WithoutTunnel.class);
        SortedSet<Prefix> subnets = new TreeSet<>();
        addresses.pairs().stream()
                .filter(pair -> !exemptions.isEmpty() && isExempt(pair, exemptions))
                .forEach(pair -> subnets.add(pair.inner()));
        return GuardTable.minimal(subnets, Prefix::contains);
    }

    private static boolean isExempt(AllowedSource pair, List<GuardRule.WithoutTunnel> exemptions) {
        return pair.inner().family() == Family.IPV4
                && exemptions.stream().allMatch(rule -> rule.nodeIps().contains(pair.outer()));
    }
}
