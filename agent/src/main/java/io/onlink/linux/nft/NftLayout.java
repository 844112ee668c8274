package io.onlink.linux.nft;

import io.onlink.guard.DropReason;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.nft.NftExpression.AddToSet;
import io.onlink.linux.nft.NftExpression.Compare;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftExpression.Count;
import io.onlink.linux.nft.NftExpression.InputLink;
import io.onlink.linux.nft.NftExpression.JumpByMap;
import io.onlink.linux.nft.NftExpression.LinkProperty;
import io.onlink.linux.nft.NftExpression.Load;
import io.onlink.linux.nft.NftExpression.LoadMeta;
import io.onlink.linux.nft.NftExpression.Lookup;
import io.onlink.linux.nft.NftExpression.LookupAnonymous;
import io.onlink.linux.nft.NftExpression.Mask;
import io.onlink.linux.nft.NftExpression.SetMeta;
import io.onlink.linux.nft.NftExpression.Verdict;
import io.onlink.linux.nft.NftSet.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * The guard's table without its elements, as {@code nft list table ip onlink} shows it.
 *
 * <p>The nft command must be able to read the table as it prints it: otherwise a firewall saved with {@code nft list
 * ruleset} does not load at boot. nft has no type for bytes of the inner header, so they cannot be part of a set's key.
 * That is why each peer has a chain of its own for its inner sources.
 *
 * <p>The chain {@code outer} checks reassembled packets to this host before decapsulation. The chain {@code inner}
 * checks packets from the tunnel before connection tracking. The chain {@code sent} counts packets to peers.
 *
 * @param chains the base chains
 * @param rules the rules of all chains, in order
 */
record NftLayout(List<Chain> chains, List<NftRule> rules) {
    /** For each peer's node IP the chain with the prefixes behind that peer. */
    static final NftSet SENDERS = new NftSet("senders", Kind.CHAINS);

    /** Node IPs of the peers. */
    static final NftSet PEERS = new NftSet("peers", Kind.PLAIN);

    /**
     * Node IPs of the peers, with counters of accepted packets. Separate from the peers' chains, so that a counter
     * survives when a peer's prefixes change.
     */
    static final NftSet RECEIVED = new NftSet("received_from", Kind.COUNTERS);

    /** Node IPs of the peers, with counters of sent packets. */
    static final NftSet SENT = new NftSet("sent_to", Kind.COUNTERS);

    /** Subnets of this node. */
    static final NftSet OWN = new NftSet("own", Kind.PREFIXES);

    /** Outer and inner sources of recently dropped packets. They show which peer's packets are dropped. */
    static final NftSet STRAYS = new NftSet("strays", Kind.RECENT, NftSet.Key.IPV4_AND_MARK);

    static final List<NftSet> SETS = List.of(SENDERS, PEERS, RECEIVED, SENT, OWN, STRAYS);

    /** Sets that contain the node IPs of all peers. */
    static final List<NftSet> PEER_SETS = List.of(PEERS, RECEIVED, SENT);

    /**
     * Number of base chains, named sets and counters. The kernel's use count of the table also includes the peers'
     * chains, but no anonymous sets.
     */
    static final int OBJECT_COUNT = 3 + SETS.size() + DropReason.values().length;

    /** Name of the chain that checks outer headers. */
    static final String OUTER = "outer";

    /** Before the filter chains of a host firewall, whose priority is 0. */
    static final int PRIORITY_BEFORE_FILTER = -10;

    /** Before connection tracking, whose priority is -200. */
    private static final int PRIORITY_RAW = -300;

    /** After all others, so that packets dropped by them are not counted. */
    static final int PRIORITY_LAST = 300;

    private static final int IPIP = 4;

    /** Header length of an IPv4 packet without options, in 32-bit words. */
    static final int NO_OPTIONS = 5;

    /** IP version 4, in the upper half of the header's first byte. */
    private static final int VERSION_4 = 0x40;

    static final Mask LENGTH = new Mask("0f");
    static final Mask VERSION = new Mask("f0");
    static final Load FIRST = new Load(0, 1, NftUapi.NFT_REG_1);
    static final Load PROTOCOL = new Load(9, 1, NftUapi.NFT_REG_1);
    static final Load SOURCE = new Load(12, 4, NftUapi.NFT_REG_1);
    private static final Load DESTINATION = new Load(16, 4, NftUapi.NFT_REG_1);
    private static final Load INNER_FIRST = new Load(20, 1, NftUapi.NFT_REG_1);
    private static final Load INNER_SOURCE = new Load(32, 4, NftUapi.NFT_REG_1);
    static final Verdict ACCEPT = new Verdict(true);
    static final Verdict DROP = new Verdict(false);

    /** Start and end of each peer's rule. */
    static final List<NftExpression> LOAD_INNER_SOURCE = List.of(INNER_SOURCE);

    static final List<NftExpression> ACCEPT_PEER = List.of(SOURCE, new Lookup(RECEIVED.name()), ACCEPT);

    NftLayout {
        chains = List.copyOf(chains);
        rules = List.copyOf(rules);
    }

    /**
     * A base chain with the policy accept.
     *
     * @param type filter or nat
     * @param hook {@code NF_INET_*}
     * @param priority order among the chains of the hook, lowest first
     */
    record Chain(String name, String type, int hook, int priority) {
        Chain(String name, int hook, int priority) {
            this(name, "filter", hook, priority);
        }

        void write(MessageWriter message) {
            message.text(NftUapi.NFTA_CHAIN_NAME, name)
                    .nest(
                            NftUapi.NFTA_CHAIN_HOOK,
                            at -> at.be32(NftUapi.NFTA_HOOK_HOOKNUM, hook).be32(NftUapi.NFTA_HOOK_PRIORITY, priority))
                    .be32(NftUapi.NFTA_CHAIN_POLICY, NftUapi.NF_ACCEPT)
                    .text(NftUapi.NFTA_CHAIN_TYPE, type);
        }

        /** Whether the kernel's chain has the same hook, priority, policy and type. */
        boolean matches(AttributeReader attributes) throws NetlinkException {
            boolean same = true;
            boolean hooked = false;
            while (attributes.next()) {
                switch (attributes.type()) {
                    case NftUapi.NFTA_CHAIN_HOOK -> hooked = hasHook(attributes.nest());
                    case NftUapi.NFTA_CHAIN_POLICY -> same &= attributes.be32() == NftUapi.NF_ACCEPT;
                    case NftUapi.NFTA_CHAIN_TYPE ->
                        same &= attributes.text(NftUapi.MAX_NAME_BYTES).equals(type);
                    default -> {
                        // The request contained the name. The other attributes are set by the kernel.
                    }
                }
            }
            return same && hooked;
        }

        private boolean hasHook(AttributeReader attributes) throws NetlinkException {
            boolean same = true;
            while (attributes.next()) {
                switch (attributes.type()) {
                    case NftUapi.NFTA_HOOK_HOOKNUM -> same &= attributes.be32() == hook;
                    case NftUapi.NFTA_HOOK_PRIORITY -> same &= attributes.be32() == priority;
                    default -> same = false;
                }
            }
            return same;
        }
    }

    /** The layout for a tunnel. Its rules also cover all other ipip links. */
    static NftLayout of(String tunnel) {
        Chain outer = new Chain(OUTER, NftUapi.NF_INET_LOCAL_IN, PRIORITY_BEFORE_FILTER);
        Chain inner = new Chain("inner", NftUapi.NF_INET_PRE_ROUTING, PRIORITY_RAW);
        Chain sent = new Chain("sent", NftUapi.NF_INET_LOCAL_OUT, PRIORITY_LAST);
        List<NftRule> rules = new ArrayList<>();
        rules.add(rule(outer, PROTOCOL, Compare.u8(Comparison.NEQ, IPIP), ACCEPT));
        rules.add(drop(outer, DropReason.MALFORMED, FIRST, LENGTH, Compare.u8(Comparison.NEQ, NO_OPTIONS)));
        rules.add(drop(outer, DropReason.MALFORMED, INNER_FIRST, VERSION, Compare.u8(Comparison.NEQ, VERSION_4)));
        rules.add(rule(outer, SOURCE, new JumpByMap(SENDERS.name())));
        // The following rules drop the packet, so its mark is free to use.
        rules.add(rule(
                outer,
                INNER_SOURCE,
                new SetMeta(NftUapi.NFT_META_MARK),
                SOURCE,
                new LoadMeta(NftUapi.NFT_META_MARK, NftUapi.NFT_REG32_01),
                new AddToSet(STRAYS.name())));
        rules.add(drop(outer, DropReason.SPOOFED, SOURCE, new Lookup(PEERS.name())));
        rules.add(drop(outer, DropReason.STRANGER));
        // Match by hardware type, because a tunnel may be renamed. Match by name, because tests use another kind of
        // link.
        rules.add(rule(
                inner,
                new InputLink(LinkProperty.TYPE),
                Compare.type(Comparison.NEQ, NftUapi.ARPHRD_TUNNEL),
                new InputLink(LinkProperty.NAME),
                Compare.link(Comparison.NEQ, tunnel),
                ACCEPT));
        // Good packets end here, before the rules that only find the reason for the others.
        rules.add(rule(inner, PROTOCOL, Compare.u8(Comparison.NEQ, IPIP), DESTINATION, new Lookup(OWN.name()), ACCEPT));
        // IPsec's vti links have the same hardware type.
        rules.add(rule(inner, new InputLink(LinkProperty.KIND), Compare.link(Comparison.EQ, "vti"), ACCEPT));
        rules.add(drop(inner, DropReason.NESTED, PROTOCOL, Compare.u8(Comparison.EQ, IPIP)));

        rules.add(drop(inner, DropReason.NOT_OURS));
        rules.add(rule(sent, PROTOCOL, Compare.u8(Comparison.EQ, IPIP), DESTINATION, new Lookup(SENT.name()), ACCEPT));
        return new NftLayout(List.of(outer, inner, sent), rules);
    }

    /** Name of the chain with the inner sources of a peer. */
    static String chainOf(Ipv4 peer) {
        return "from-" + peer;
    }

    /**
     * The only rule in a peer's chain. It accepts the peer's inner sources.
     *
     * @param prefixes the inner sources; if there are several, the caller writes them to the anonymous set
     * @param setId ID of that set in the transaction
     */
    static NftRule peerRule(Ipv4 peer, Collection<Prefix> prefixes, int setId) {
        List<NftExpression> steps = new ArrayList<>();
        steps.add(INNER_SOURCE);
        Prefix first = prefixes.iterator().next();
        if (prefixes.size() > 1) {
            steps.add(new LookupAnonymous(setId));
        } else if (first.base().equals(first.last().v4())) {
            // nft rejects a range of one value.
            steps.add(Compare.address(Comparison.EQ, first.base().v4()));
        } else {
            steps.add(Compare.address(Comparison.GTE, first.base().v4()));
            steps.add(Compare.address(Comparison.LTE, first.last().v4()));
        }
        steps.addAll(ACCEPT_PEER);
        return new NftRule(chainOf(peer), steps);
    }

    private static NftRule rule(Chain chain, NftExpression... steps) {
        return new NftRule(chain.name(), Arrays.asList(steps));
    }

    private static NftRule drop(Chain chain, DropReason reason, NftExpression... conditions) {
        List<NftExpression> steps = new ArrayList<>(Arrays.asList(conditions));
        steps.add(new Count(reason.label()));
        steps.add(DROP);
        return new NftRule(chain.name(), steps);
    }
}
