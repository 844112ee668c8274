package io.onlink.feature.guard.nft;

import static io.onlink.linux.nft.NftExpression.ACCEPT;
import static io.onlink.linux.nft.NftExpression.DROP;
import static io.onlink.linux.nft.NftExpression.PROTOCOL;
import static io.onlink.linux.nft.NftExpression.SOURCE;
import static io.onlink.linux.nft.NftExpression.addToSet;
import static io.onlink.linux.nft.NftExpression.compareAddress;
import static io.onlink.linux.nft.NftExpression.compareLink;
import static io.onlink.linux.nft.NftExpression.compareType;
import static io.onlink.linux.nft.NftExpression.compareU8;
import static io.onlink.linux.nft.NftExpression.count;
import static io.onlink.linux.nft.NftExpression.inputLink;
import static io.onlink.linux.nft.NftExpression.jumpByMap;
import static io.onlink.linux.nft.NftExpression.load;
import static io.onlink.linux.nft.NftExpression.loadMeta;
import static io.onlink.linux.nft.NftExpression.lookup;
import static io.onlink.linux.nft.NftExpression.lookupAnonymous;
import static io.onlink.linux.nft.NftExpression.mask;
import static io.onlink.linux.nft.NftExpression.setMeta;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.linux.nft.NftChain;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftExpression.LinkProperty;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftSet;
import io.onlink.linux.nft.NftSet.Kind;
import io.onlink.linux.nft.NftUapi;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
record NftLayout(List<NftChain> chains, List<NftRule> rules) {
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

    static final NftExpression LENGTH = mask("0f");
    static final NftExpression VERSION = mask("f0");
    static final NftExpression FIRST = load(0, 1);

    private static final NftExpression DESTINATION = load(16, 4);
    private static final NftExpression INNER_FIRST = load(20, 1);
    private static final NftExpression INNER_SOURCE = load(32, 4);

    /** Start and end of each peer's rule. */
    static final List<NftExpression> LOAD_INNER_SOURCE = List.of(INNER_SOURCE);

    static final List<NftExpression> ACCEPT_PEER = List.of(SOURCE, lookup(RECEIVED.name()), ACCEPT);

    NftLayout {
        chains = List.copyOf(chains);
        rules = List.copyOf(rules);
    }

    /** The layout for a tunnel. Its rules also cover all other ipip links. */
    static NftLayout of(String tunnel) {
        NftChain outer = new NftChain(OUTER, NftUapi.NF_INET_LOCAL_IN, PRIORITY_BEFORE_FILTER);
        NftChain inner = new NftChain("inner", NftUapi.NF_INET_PRE_ROUTING, PRIORITY_RAW);
        NftChain sent = new NftChain("sent", NftUapi.NF_INET_LOCAL_OUT, PRIORITY_LAST);
        List<NftRule> rules = new ArrayList<>();
        rules.add(rule(outer, PROTOCOL, compareU8(Comparison.NEQ, IPIP), ACCEPT));
        rules.add(drop(outer, DropReason.MALFORMED, FIRST, LENGTH, compareU8(Comparison.NEQ, NO_OPTIONS)));
        rules.add(drop(outer, DropReason.MALFORMED, INNER_FIRST, VERSION, compareU8(Comparison.NEQ, VERSION_4)));
        rules.add(rule(outer, SOURCE, jumpByMap(SENDERS.name())));
        // The following rules drop the packet, so its mark is free to use.
        rules.add(rule(
                outer,
                INNER_SOURCE,
                setMeta(NftUapi.NFT_META_MARK),
                SOURCE,
                loadMeta(NftUapi.NFT_META_MARK, NftUapi.NFT_REG32_01),
                addToSet(STRAYS.name())));
        rules.add(drop(outer, DropReason.SPOOFED, SOURCE, lookup(PEERS.name())));
        rules.add(drop(outer, DropReason.STRANGER));
        // Match by hardware type, because a tunnel may be renamed. Match by name, because tests use another kind of
        // link.
        rules.add(rule(
                inner,
                inputLink(LinkProperty.TYPE),
                compareType(Comparison.NEQ, NftUapi.ARPHRD_TUNNEL),
                inputLink(LinkProperty.NAME),
                compareLink(Comparison.NEQ, tunnel),
                ACCEPT));
        // Good packets end here, before the rules that only find the reason for the others.
        rules.add(rule(inner, PROTOCOL, compareU8(Comparison.NEQ, IPIP), DESTINATION, lookup(OWN.name()), ACCEPT));
        // IPsec's vti links have the same hardware type.
        rules.add(rule(inner, inputLink(LinkProperty.KIND), compareLink(Comparison.EQ, "vti"), ACCEPT));
        rules.add(drop(inner, DropReason.NESTED, PROTOCOL, compareU8(Comparison.EQ, IPIP)));

        rules.add(drop(inner, DropReason.NOT_OURS));
        rules.add(rule(sent, PROTOCOL, compareU8(Comparison.EQ, IPIP), DESTINATION, lookup(SENT.name()), ACCEPT));
        return new NftLayout(List.of(outer, inner, sent), rules);
    }

    /** A named counter for each {@link DropReason}, which begins at these counts. */
    static Map<String, Long> counters(GuardCounts counts) {
        Map<String, Long> counters = new LinkedHashMap<>();
        for (DropReason reason : DropReason.values()) {
            counters.put(reason.label(), counts.dropped().getOrDefault(reason, 0L));
        }
        return counters;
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
            steps.add(lookupAnonymous(setId));
        } else if (first.base().equals(first.last().v4())) {
            // nft rejects a range of one value.
            steps.add(compareAddress(Comparison.EQ, first.base().v4()));
        } else {
            steps.add(compareAddress(Comparison.GTE, first.base().v4()));
            steps.add(compareAddress(Comparison.LTE, first.last().v4()));
        }
        steps.addAll(ACCEPT_PEER);
        return new NftRule(chainOf(peer), steps);
    }

    private static NftRule rule(NftChain chain, NftExpression... steps) {
        return new NftRule(chain.name(), Arrays.asList(steps));
    }

    private static NftRule drop(NftChain chain, DropReason reason, NftExpression... conditions) {
        List<NftExpression> steps = new ArrayList<>(Arrays.asList(conditions));
        steps.add(count(reason.label()));
        steps.add(DROP);
        return new NftRule(chain.name(), steps);
    }
}
