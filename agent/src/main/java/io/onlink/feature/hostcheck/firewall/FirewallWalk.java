package io.onlink.feature.hostcheck.firewall;

import io.onlink.base.inet.Ip;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Place;
import io.onlink.feature.hostcheck.firewall.FirewallRules.BaseChain;
import io.onlink.feature.hostcheck.firewall.FirewallRules.Name;
import io.onlink.feature.hostcheck.firewall.FirewallRules.Rule;
import io.onlink.feature.hostcheck.firewall.FirewallSet.Hit;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.nft.NftUapi;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Follows one packet through the rules of a base chain.
 *
 * <p>A rule whose conditions are not understood, or that only some of these packets match, is followed both ways. So a
 * packet counts as dropped only if every way ends in a drop.
 */
final class FirewallWalk {
    /** Deepest jump, as in the kernel ({@code NFT_JUMP_STACK_SIZE}). */
    private static final int MAX_DEPTH = 16;

    /** The maximum number of rules that are evaluated for one packet. After that the answer is unknown. */
    private static final int MAX_RULES = 20_000;

    private final FirewallRules rules;
    private final BaseChain base;
    private final MeshPacket packet;

    /** Addresses with which rules compared the destination, although only its subnet is known. */
    private final Set<Ip> destinations = new TreeSet<>();

    private int evaluated;

    private Place place;

    FirewallWalk(FirewallRules rules, BaseChain base, MeshPacket packet) {
        this.rules = rules;
        this.base = base;
        this.packet = packet.in(base);
        this.place = new Place(base.hook(), 0, 0, true);
    }

    /** Returns where the packet has ended in the base chain. */
    Place place() {
        return place;
    }

    Set<Ip> destinations() {
        return destinations;
    }

    /** The possible ends of a packet in a chain. */
    private static final class Ends {
        private boolean accepted;
        private boolean returned;
        private @Nullable Rule dropped;
    }

    /** The rule of the base chain, or of a chain it jumps to, that drops the packet. Empty if it may be accepted. */
    Optional<Rule> drop() throws NetlinkException {
        Ends ends = follow(base.name(), 0);
        if (ends.returned) {
            if (!base.drops()) {
                return Optional.empty();
            }
            ends.dropped = new Rule(base.name(), 0, new byte[0]);
        }
        return ends.accepted ? Optional.empty() : Optional.ofNullable(ends.dropped);
    }

    private Ends follow(Name chain, int depth) throws NetlinkException {
        Ends ends = new Ends();
        int number = 0;
        for (Rule rule : rules.rules(chain)) {
            number++;
            if (++evaluated > MAX_RULES || depth > MAX_DEPTH) {
                ends.accepted = true;
                return ends;
            }
            FirewallCondition condition =
                    new FirewallCondition(rules, chain.table(), packet, rule.expressions(), destinations);
            boolean goesOn = condition.match() != Match.YES || condition.hits().isEmpty();
            if (condition.match() != Match.NO) {
                boolean certain = false;
                for (Hit hit : condition.hits()) {
                    goesOn |= apply(hit, rule, ends, depth);
                    certain |= hit.match() == Match.YES;
                }
                goesOn |= !certain;
            }
            if (!goesOn) {
                if (depth == 0) {
                    boolean dropsRest = condition.isUnconditional() && rule.equals(ends.dropped);
                    place = new Place(base.hook(), rule.handle, number, dropsRest);
                }
                return ends;
            }
        }
        ends.returned = true;
        return ends;
    }

    /** Adds the ends that a verdict leads to. Returns whether the packet may continue with the next rule. */
    private boolean apply(Hit hit, Rule rule, Ends ends, int depth) throws NetlinkException {
        FirewallVerdict verdict = hit.verdict();
        if (verdict == null) {
            return true;
        }
        switch (verdict.code()) {
            case NftUapi.NF_DROP -> ends.dropped = rule;
            case NftUapi.NFT_RETURN -> ends.returned = true;
            case NftUapi.NFT_CONTINUE, NftUapi.NFT_BREAK -> {
                return true;
            }
            case NftUapi.NFT_JUMP, NftUapi.NFT_GOTO -> {
                Ends there = follow(new Name(rule.chain.table(), verdict.chain()), depth + 1);
                ends.accepted |= there.accepted;
                ends.dropped = there.dropped == null ? ends.dropped : there.dropped;
                if (verdict.code() == NftUapi.NFT_JUMP) {
                    return there.returned;
                }
                ends.returned |= there.returned;
            }
            default -> ends.accepted = true;
        }
        return false;
    }
}
