package io.onlink.feature.hostcheck.firewall;

import io.onlink.base.inet.Family;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.TableNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chains, rules and sets of this host's firewall, as the kernel's messages describe them. */
final class FirewallRules {
    /**
     * Most rules and jumps of a table that is read. Larger ones, such as those of kube-proxy, would need too much memory.
     */
    private static final int MAX_RULES = 10_000;

    /** iptables writes none of these expressions, and cannot list a table that has one. */
    private static final Set<String> ONLY_OF_NFT = Set.of("ct", "lookup", "reject", "masq", "nat");

    private final Set<Table> writtenByNft = new HashSet<>();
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
     * @param translates whether its type is nat
     */
    record BaseChain(Name name, int hook, int priority, boolean drops, boolean translates) {
        /** {@code NF_IP_PRI_CONNTRACK} in linux/netfilter_ipv4.h. */
        private static final int TRACKING = -200;

        boolean precedesTracking() {
            return priority < TRACKING && (hook == NftUapi.NF_INET_PRE_ROUTING || hook == NftUapi.NF_INET_LOCAL_OUT);
        }
    }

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
            return new AttributeReader(expressions);
        }
    }

    /** The {@code NFPROTO_*} of an IP version. */
    static int protocol(Family version) {
        return version == Family.IPV4 ? NftUapi.NFPROTO_IPV4 : NftUapi.NFPROTO_IPV6;
    }

    List<BaseChain> baseChains() {
        return baseChains.stream()
                .filter(chain -> !isTooLarge(chain.name().table()))
                // After a boot, this chain of NatTable closes the mesh until the first pass.
                .filter(chain -> !(chain.name().table().name().equals(TableNames.NAT)
                        && chain.hook() == NftUapi.NF_INET_FORWARD))
                .toList();
    }

    /** Returns whether a table of the family {@code ip} has this chain. */
    boolean hasChain(String table, String chain) {
        return chains.contains(new Name(new Table(NftUapi.NFPROTO_IPV4, table), chain));
    }

    boolean isWrittenByNft(Table table) {
        return writtenByNft.contains(table);
    }

    /** Returns whether the chain has a rule that can do more than to accept a packet, or to return. */
    boolean mayDrop(Name chain) throws NetlinkException {
        for (Rule rule : rules(chain)) {
            for (AttributeReader list = rule.expressions(); list.next(); ) {
                FirewallExpression e = FirewallExpression.decode(list.nest());
                FirewallVerdict verdict = e.name.equals("immediate") ? e.verdict(NftUapi.NFTA_IMMEDIATE_DATA) : null;
                if (e.name.equals("target")
                        || (verdict != null
                                && verdict.code() != NftUapi.NF_ACCEPT
                                && verdict.code() != NftUapi.NFT_RETURN)) {
                    return true;
                }
            }
        }
        return false;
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
            if (isTooLarge(table) && !table.name().equals(TableNames.NAT)) {
                sentences.add(String.format(
                        Locale.ROOT,
                        "the firewall table %s has more than %,d rules, so it was not judged",
                        table,
                        MAX_RULES));
            }
        }
        sets.forEach((name, set) -> {
            if (set.isTooLarge() && !name.table().name().equals(TableNames.NAT)) {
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

    Stream<Rule> all() {
        return rules.values().stream().flatMap(List::stream);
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
        if (message.type() == NftUapi.NFT_MSG_NEWGEN) {
            generation = attributes.find(NftUapi.NFTA_GEN_ID) ? OptionalInt.of(attributes.be32()) : generation;
            return;
        }
        Table table = new Table(message.u8(0), NftUapi.findName(attributes, NftUapi.NFTA_TABLE));
        // These drop only what they should. The guard has a chain for each peer, and the relay one for each pair.
        if (List.of(
                        TableNames.GUARD,
                        TableNames.SOURCES,
                        TableNames.RELAY,
                        TableNames.DNS,
                        TableNames.ACCESS,
                        TableNames.TRANSIT,
                        TableNames.NICS)
                .contains(table.name())) {
            return;
        }
        switch (message.type()) {
            case NftUapi.NFT_MSG_NEWCHAIN -> addChain(name(table, attributes, NftUapi.NFTA_CHAIN_NAME), attributes);
            case NftUapi.NFT_MSG_NEWRULE -> addRule(name(table, attributes, NftUapi.NFTA_RULE_CHAIN), attributes);
            case NftUapi.NFT_MSG_NEWSET -> addSet(name(table, attributes, NftUapi.NFTA_SET_NAME), attributes);
            case NftUapi.NFT_MSG_NEWSETELEM ->
                addElements(name(table, attributes, NftUapi.NFTA_SET_ELEM_LIST_SET), attributes);
            default -> throw new NetlinkException("message type " + message.type() + " in a dump of the firewall");
        }
    }

    private static Name name(Table table, AttributeReader attributes, int type) throws NetlinkException {
        return new Name(table, NftUapi.findName(attributes, type));
    }

    private void addChain(Name name, AttributeReader attributes) throws NetlinkException {
        Table of = name.table();
        String type = NftUapi.findName(attributes, NftUapi.NFTA_CHAIN_TYPE);
        int hook = attributes.findNest(NftUapi.NFTA_CHAIN_HOOK).findBe32(NftUapi.NFTA_HOOK_HOOKNUM, -1);
        int priority = attributes.findNest(NftUapi.NFTA_CHAIN_HOOK).findBe32(NftUapi.NFTA_HOOK_PRIORITY, 0);
        boolean drops = attributes.findBe32(NftUapi.NFTA_CHAIN_POLICY, NftUapi.NF_ACCEPT) == NftUapi.NF_DROP;
        chains.add(name);
        sizes.merge(of, attributes.findBe32(NftUapi.NFTA_CHAIN_USE, 0), Integer::sum);
        // Chains of type nat translate addresses. Only a changed source matters to the mesh.
        boolean translates = type.equals("nat");
        boolean relevant = !translates || hook == NftUapi.NF_INET_POST_ROUTING;
        if (hook >= 0 && (of.filters(Family.IPV4) || of.filters(Family.IPV6)) && relevant) {
            baseChains.add(new BaseChain(name, hook, priority, drops, translates));
        }
    }

    private void addRule(Name name, AttributeReader attributes) throws NetlinkException {
        long handle = attributes.find(NftUapi.NFTA_RULE_HANDLE) ? attributes.be64() : 0;
        byte[] expressions = attributes.find(NftUapi.NFTA_RULE_EXPRESSIONS) ? attributes.bytes() : new byte[0];
        Rule rule = new Rule(name, handle, expressions);
        rules.computeIfAbsent(name, any -> new ArrayList<>()).add(rule);
        AttributeReader list = rule.expressions();
        while (list.next()) {
            FirewallExpression expression = FirewallExpression.decode(list.nest());
            if (ONLY_OF_NFT.contains(expression.name)) {
                writtenByNft.add(name.table());
            }
            if (expression.name.equals("lookup")) {
                usedSets.add(new Name(name.table(), expression.text(NftUapi.NFTA_LOOKUP_SET)));
            }
        }
    }

    private void addSet(Name set, AttributeReader attributes) throws NetlinkException {
        int flags = attributes.findBe32(NftUapi.NFTA_SET_FLAGS, 0);
        if (usedSets.contains(set)) {
            sets.put(set, new FirewallSet((flags & NftUapi.NFT_SET_INTERVAL) != 0));
            hasChangingSet |= (flags & (NftUapi.NFT_SET_TIMEOUT | NftUapi.NFT_SET_EVAL)) != 0;
        }
    }

    private void addElements(Name name, AttributeReader attributes) throws NetlinkException {
        FirewallSet set = sets.get(name);
        AttributeReader list = attributes.findNest(NftUapi.NFTA_SET_ELEM_LIST_ELEMENTS);
        while (set != null && !set.isTooLarge() && list.next()) {
            set.add(list.nest());
        }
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
