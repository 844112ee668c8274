package io.onlink.linux.firewall;

import io.onlink.inet.Family;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.nft.NatTable;
import io.onlink.linux.nft.NftGuard;
import io.onlink.linux.nft.NftUapi;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Chains, rules and sets of this host's firewall, as the kernel's messages describe them. */
final class FirewallRules {
    /**
     * Most rules and jumps of a table that is read. Larger ones, such as those of kube-proxy, would need too much memory.
     */
    private static final int MAX_RULES = 10_000;

    private final List<BaseChain> baseChains = new ArrayList<>();
    private final Set<Name> chains = new HashSet<>();
    private final Map<Table, Integer> sizes = new HashMap<>();
    private final Map<Name, List<Rule>> rules = new HashMap<>();
    private final Map<Name, FirewallSet> sets = new HashMap<>();

    /** The sets in which rules look packets up. No others are read. */
    private final Set<Name> usedSets = new HashSet<>();

    private OptionalInt generation = OptionalInt.empty();

    /** Whether a set has elements that packets add or that expire. Neither starts a new generation. */
    private boolean hasChangingSet;

    /** The name of a table. */
    record Table(int family, String name) {
        /** Whether its rules apply to packets of this IP version. */
        boolean filters(Family version) {
            return family == NftUapi.NFPROTO_INET || family == protocol(version);
        }

        /** As nft prints it. */
        @Override
        public String toString() {
            return (family == NftUapi.NFPROTO_INET ? "inet " : filters(Family.IPV4) ? "ip " : "ip6 ") + name;
        }
    }

    /** The name of a chain or set. */
    record Name(Table table, String name) {}

    /**
     * A chain that the kernel calls.
     *
     * @param hook {@code NF_INET_*}
     * @param drops whether its policy is drop
     */
    record BaseChain(Name name, int hook, boolean drops) {}

    /** A rule. {@code handle} is its number in {@code nft -a list}; 0 stands for the policy of the chain. */
    static final class Rule {
        final Name chain;
        final long handle;
        private final byte[] expressions;

        Rule(Name chain, long handle, byte[] expressions) {
            this.chain = chain;
            this.handle = handle;
            this.expressions = expressions;
        }

        AttributeReader expressions() {
            ByteBuffer buffer = ByteBuffer.wrap(expressions).order(ByteOrder.nativeOrder());
            return new AttributeReader(buffer, 0, expressions.length);
        }
    }

    /** The {@code NFPROTO_*} of an IP version. */
    static int protocol(Family version) {
        return version == Family.IPV4 ? NftUapi.NFPROTO_IPV4 : NftUapi.NFPROTO_IPV6;
    }

    List<BaseChain> baseChains() {
        return baseChains.stream()
                .filter(chain -> !isTooLarge(chain.name().table()))
                .toList();
    }

    private boolean isTooLarge(Table table) {
        return sizes.getOrDefault(table, 0) > MAX_RULES;
    }

    /** Whether these rules still hold at the generation of a later reading. */
    boolean holdAt(FirewallRules later) {
        return !hasChangingSet && generation.isPresent() && generation.equals(later.generation);
    }

    /** A sentence for each table and set of another program that is too large, sorted. */
    List<String> unjudged() {
        Set<String> sentences = new TreeSet<>();
        for (BaseChain base : baseChains) {
            Table table = base.name().table();
            if (isTooLarge(table) && !table.name().equals(NatTable.NAME)) {
                sentences.add(String.format(
                        Locale.ROOT,
                        "the firewall table %s has more than %,d rules, so it was not judged",
                        table,
                        MAX_RULES));
            }
        }
        sets.forEach((name, set) -> {
            if (set.isTooLarge() && !name.table().name().equals(NatTable.NAME)) {
                sentences.add(String.format(
                        Locale.ROOT,
                        "the firewall set %s %s has more than %,d elements, so rules that use it were not judged",
                        name.table(),
                        name.name(),
                        FirewallSet.MAX_ELEMENTS));
            }
        });
        return List.copyOf(sentences);
    }

    List<Rule> rules(Name chain) {
        return rules.getOrDefault(chain, List.of());
    }

    /** Whether a table has a chain whose name starts like that. */
    boolean hasChain(Table table, String prefix) {
        return chains.stream()
                .anyMatch(name -> name.table().equals(table) && name.name().startsWith(prefix));
    }

    /** The set, or null if its content is unknown. */
    @Nullable
    FirewallSet set(Name name) {
        FirewallSet set = sets.get(name);
        return set == null || set.isTooLarge() ? null : set;
    }

    /** The sets of a table that its rules use. */
    List<Name> sets(Table table) {
        return sets.keySet().stream().filter(name -> name.table().equals(table)).toList();
    }

    /** Adds what a message of the kernel describes. A table's rules must come before its sets. */
    void add(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(NftUapi.NFGENMSG_BYTES);
        int family = message.u8(0);
        switch (message.type()) {
            case NftUapi.NFT_MSG_NEWGEN -> addGeneration(attributes);
            case NftUapi.NFT_MSG_NEWCHAIN -> addChain(family, attributes);
            case NftUapi.NFT_MSG_NEWRULE -> addRule(family, attributes);
            case NftUapi.NFT_MSG_NEWSET -> addSet(family, attributes);
            case NftUapi.NFT_MSG_NEWSETELEM -> addElements(family, attributes);
            default -> throw new NetlinkException("message type " + message.type() + " in a dump of the firewall");
        }
    }

    private void addGeneration(AttributeReader attributes) throws NetlinkException {
        while (attributes.next()) {
            if (attributes.type() == NftUapi.NFTA_GEN_ID) {
                generation = OptionalInt.of(attributes.be32());
            }
        }
    }

    private void addChain(int family, AttributeReader attributes) throws NetlinkException {
        String table = "";
        String name = "";
        String type = "";
        int hook = -1;
        int uses = 0;
        boolean drops = false;
        while (attributes.next()) {
            switch (attributes.type()) {
                case NftUapi.NFTA_TABLE -> table = text(attributes);
                case NftUapi.NFTA_CHAIN_NAME -> name = text(attributes);
                case NftUapi.NFTA_CHAIN_TYPE -> type = text(attributes);
                case NftUapi.NFTA_CHAIN_USE -> uses = attributes.be32();
                case NftUapi.NFTA_CHAIN_POLICY -> drops = attributes.be32() == NftUapi.NF_DROP;
                case NftUapi.NFTA_CHAIN_HOOK -> {
                    AttributeReader at = attributes.nest();
                    while (at.next()) {
                        hook = at.type() == NftUapi.NFTA_HOOK_HOOKNUM ? at.be32() : hook;
                    }
                }
                default -> {
                    // Handle and counters.
                }
            }
        }
        Table of = new Table(family, table);
        chains.add(new Name(of, name));
        sizes.merge(of, uses, Integer::sum);
        // Chains of type nat translate addresses. Only a changed source matters to the mesh.
        boolean relevant = type.equals("nat") == (hook == NftUapi.NF_INET_POST_ROUTING);
        boolean isGuard = table.equals(NftGuard.TABLE);
        if (hook >= 0 && (of.filters(Family.IPV4) || of.filters(Family.IPV6)) && relevant && !isGuard) {
            baseChains.add(new BaseChain(new Name(of, name), hook, drops));
        }
    }

    private void addRule(int family, AttributeReader attributes) throws NetlinkException {
        String table = "";
        String chain = "";
        long handle = 0;
        byte[] expressions = {};
        while (attributes.next()) {
            switch (attributes.type()) {
                case NftUapi.NFTA_TABLE -> table = text(attributes);
                case NftUapi.NFTA_RULE_CHAIN -> chain = text(attributes);
                case NftUapi.NFTA_RULE_HANDLE -> handle = attributes.be64();
                case NftUapi.NFTA_RULE_EXPRESSIONS -> expressions = attributes.bytes();
                default -> {
                    // Position and comments.
                }
            }
        }
        Name name = new Name(new Table(family, table), chain);
        Rule rule = new Rule(name, handle, expressions);
        rules.computeIfAbsent(name, any -> new ArrayList<>()).add(rule);
        AttributeReader list = rule.expressions();
        while (list.next()) {
            FirewallExpression expression = FirewallExpression.decode(list.nest());
            if (expression.name.equals("lookup")) {
                usedSets.add(new Name(name.table(), expression.text(NftUapi.NFTA_LOOKUP_SET)));
            }
        }
    }

    private void addSet(int family, AttributeReader attributes) throws NetlinkException {
        String table = "";
        String name = "";
        int flags = 0;
        while (attributes.next()) {
            switch (attributes.type()) {
                case NftUapi.NFTA_TABLE -> table = text(attributes);
                case NftUapi.NFTA_SET_NAME -> name = text(attributes);
                case NftUapi.NFTA_SET_FLAGS -> flags = attributes.be32();
                default -> {
                    // The elements contain what matters.
                }
            }
        }
        Name set = new Name(new Table(family, table), name);
        if (usedSets.contains(set)) {
            sets.put(set, new FirewallSet((flags & NftUapi.NFT_SET_INTERVAL) != 0));
            hasChangingSet |= (flags & (NftUapi.NFT_SET_TIMEOUT | NftUapi.NFT_SET_EVAL)) != 0;
        }
    }

    private void addElements(int family, AttributeReader attributes) throws NetlinkException {
        String table = "";
        String name = "";
        while (attributes.next()) {
            switch (attributes.type()) {
                case NftUapi.NFTA_TABLE -> table = text(attributes);
                case NftUapi.NFTA_SET_ELEM_LIST_SET -> name = text(attributes);
                case NftUapi.NFTA_SET_ELEM_LIST_ELEMENTS -> {
                    FirewallSet set = sets.get(new Name(new Table(family, table), name));
                    AttributeReader list = attributes.nest();
                    while (set != null && !set.isTooLarge() && list.next()) {
                        set.add(list.nest());
                    }
                }
                default -> {
                    // No other attributes are known.
                }
            }
        }
    }

    static String text(AttributeReader attribute) throws NetlinkException {
        return attribute.text(NftUapi.MAX_NAME_BYTES);
    }

    /** The value of a {@code NFTA_DATA_VALUE} inside an attribute. */
    static byte[] value(AttributeReader attribute) throws NetlinkException {
        AttributeReader data = attribute.nest();
        if (!data.next() || data.type() != NftUapi.NFTA_DATA_VALUE) {
            throw new NetlinkException("attribute " + attribute.type() + " has no value");
        }
        return data.bytes();
    }
}
