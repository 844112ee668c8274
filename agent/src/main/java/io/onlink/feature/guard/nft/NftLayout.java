package io.onlink.feature.guard.nft;

import static io.onlink.linux.nft.NftExpression.ACCEPT;
import static io.onlink.linux.nft.NftExpression.DROP;
import static io.onlink.linux.nft.NftExpression.PROTOCOL;
import static io.onlink.linux.nft.NftExpression.SOURCE;
import static io.onlink.linux.nft.NftExpression.addToSet;
import static io.onlink.linux.nft.NftExpression.compareType;
import static io.onlink.linux.nft.NftExpression.compareU8;
import static io.onlink.linux.nft.NftExpression.goTo;
import static io.onlink.linux.nft.NftExpression.inputLink;
import static io.onlink.linux.nft.NftExpression.jumpByMap;
import static io.onlink.linux.nft.NftExpression.load;
import static io.onlink.linux.nft.NftExpression.loadMeta;
import static io.onlink.linux.nft.NftExpression.lookup;
import static io.onlink.linux.nft.NftExpression.lookupAnonymous;
import static io.onlink.linux.nft.NftExpression.mask;
import static io.onlink.linux.nft.NftExpression.setMeta;
import static io.onlink.linux.nft.NftMatch.ANY;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.guard.rules.GuardedHost;
import io.onlink.linux.nft.NftChain;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftExpression.LinkProperty;
import io.onlink.linux.nft.NftMatch;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftSet;
import io.onlink.linux.nft.NftSet.Kind;
import io.onlink.linux.nft.NftUapi;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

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
 * <p>The kernel evaluates short loads, tests for equality and masks of four bytes inline. It calls a function for each other expression,
 * also for a verdict (nft_do_chain in {@code net/netfilter/nf_tables_core.c}). So the rules begin with such tests.
 *
 * @param chains the base chains
 * @param rules the rules of all chains, in the order of {@link #chainNames}
 * @param reloaded the same rules after nft has saved and loaded them. It loads only the bytes that a mask covers
 */
record NftLayout(List<NftChain> chains, List<NftRule> rules, List<NftRule> reloaded) {
    /** The capacity of the sets that each packet meets. It holds two full meshes of 10,000 peers, and each set takes 256 KiB. */
    private static final int CAPACITY = 24_576;

    /** For each peer's node IP the chain with the prefixes behind that peer. */
    static final NftSet SENDERS = new NftSet("senders", Kind.CHAINS, NftSet.Key.IPV4, CAPACITY);

    /** Node IPs of the peers. */
    static final NftSet PEERS = new NftSet("peers", Kind.PLAIN);

    /**
     * Node IPs of the peers, with counters of accepted packets. Separate from the peers' chains, so that a counter
     * survives when a peer's prefixes change.
     */
    static final NftSet RECEIVED = new NftSet("received_from", Kind.COUNTERS, NftSet.Key.IPV4, CAPACITY);

    /** Node IPs of the peers, with counters of sent packets. */
    static final NftSet SENT = new NftSet("sent_to", Kind.COUNTERS, NftSet.Key.IPV4, CAPACITY);

    /** Subnets of this node. */
    static final NftSet OWN = new NftSet("own", Kind.PREFIXES);

    /** Outer and inner sources of recently dropped packets. They show which peer's packets are dropped. */
    static final NftSet STRAYS = new NftSet("strays", Kind.RECENT, NftSet.Key.IPV4_AND_MARK);

    static final List<NftSet> SETS = List.of(SENDERS, PEERS, RECEIVED, SENT, OWN, STRAYS);

    /** Sets that contain the node IPs of all peers. */
    static final List<NftSet> PEER_SETS = List.of(PEERS, RECEIVED, SENT);

    /**
     * Number of fixed chains, named sets and counters. The kernel's use count of the table also includes the peers'
     * chains, but no anonymous sets.
     */
    static final int OBJECT_COUNT = 4 + SETS.size() + DropReason.values().length;

    /** Name of the chain that checks outer headers. */
    static final String OUTER = "outer";

    /** Name of the chain that checks the packets from a tunnel. */
    static final String FROM_TUNNEL = "from-tunnel";

    /** Before the filter chains of a host firewall, whose priority is 0. */
    static final int PRIORITY_BEFORE_FILTER = -10;

    /** Before connection tracking, whose priority is -200. */
    static final int PRIORITY_RAW = -300;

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

    private static final NftChain OUTER_CHAIN = new NftChain(OUTER, NftUapi.NF_INET_LOCAL_IN, PRIORITY_BEFORE_FILTER);
    private static final NftChain INNER = new NftChain("inner", NftUapi.NF_INET_PRE_ROUTING, PRIORITY_RAW);
    private static final NftChain SENDING = new NftChain("sent", NftUapi.NF_INET_LOCAL_OUT, PRIORITY_LAST);

    /** The first byte of all loopback addresses. */
    private static final int LOOPBACK = 127;

    // Offsets in the IPv4 header (RFC 791 section 3.1).
    private static final int SOURCE_AT = 12;
    private static final int DESTINATION_AT = 16;

    private static final NftExpression DESTINATION = load(DESTINATION_AT, 4);
    private static final NftExpression INNER_FIRST = load(20, 1);
    private static final NftExpression INNER_SOURCE = load(32, 4);

    /** Start and end of each peer's rule. */
    static final List<NftExpression> LOAD_INNER_SOURCE = List.of(INNER_SOURCE);

    static final List<NftExpression> ACCEPT_PEER = List.of(SOURCE, lookup(RECEIVED.name()), ACCEPT);

    /** The layout for a tunnel. Its rules also cover all other ipip links. */
    static NftLayout of(String tunnel, GuardedHost host) {
        return new NftLayout(
                List.of(OUTER_CHAIN, INNER, SENDING), rules(tunnel, host, false), rules(tunnel, host, true));
    }

    /** The names of the chains that do not belong to a peer. */
    List<String> chainNames() {
        return List.of(OUTER, INNER.name(), FROM_TUNNEL, SENDING.name());
    }

    private static List<NftRule> rules(String tunnel, GuardedHost host, boolean reloaded) {
        NftMatch ipip = ANY.then(PROTOCOL, compareU8(Comparison.EQ, IPIP));
        List<NftRule> rules = new ArrayList<>();
        outer(reloaded).forEach(match -> rules.add(new NftRule(OUTER, match.steps())));
        inner(tunnel, host, reloaded).forEach(match -> rules.add(new NftRule(INNER.name(), match.steps())));
        Stream.of(
                        notIpip(ANY).in(DESTINATION, OWN).accept(),
                        // IPsec's vti links have the same hardware type.
                        NftMatch.link(LinkProperty.KIND, "vti").accept(),
                        ipip.drop(DropReason.NESTED.label()),
                        ANY.drop(DropReason.NOT_OURS.label()))
                .forEach(match -> rules.add(new NftRule(FROM_TUNNEL, match.steps())));
        // The lookup counts the packet.
        rules.add(new NftRule(SENDING.name(), ipip.in(DESTINATION, SENT).steps()));
        return List.copyOf(rules);
    }

    private static List<NftMatch> outer(boolean reloaded) {
        NftMatch options = reloaded
                ? ANY.then(FIRST, LENGTH, compareU8(Comparison.NEQ, NO_OPTIONS))
                : ANY.then(load(0, 4), mask("0f000000"), NftExpression.compare(Comparison.NEQ, "05000000"));
        NftMatch otherVersion = ANY.then(INNER_FIRST, compareU8(Comparison.NEQ, VERSION_4 | NO_OPTIONS))
                .then(INNER_FIRST, VERSION, compareU8(Comparison.NEQ, VERSION_4));
        return List.of(
                notIpip(ANY).accept(),
                options.drop(DropReason.MALFORMED.label()),
                otherVersion.drop(DropReason.MALFORMED.label()),
                ANY.then(SOURCE, jumpByMap(SENDERS.name())),
                // The following rules drop the packet, so its mark is free to use.
                ANY.then(INNER_SOURCE, setMeta(NftUapi.NFT_META_MARK), SOURCE)
                        .then(loadMeta(NftUapi.NFT_META_MARK, NftUapi.NFT_REG32_01), addToSet(STRAYS.name())),
                ANY.in(SOURCE, PEERS).drop(DropReason.SPOOFED.label()),
                ANY.drop(DropReason.STRANGER.label()));
    }

    private static List<NftMatch> inner(String tunnel, GuardedHost host, boolean reloaded) {
        List<NftMatch> rules = new ArrayList<>();
        // With route_localnet on the bridge, workloads could otherwise reach the services on this host's loopback.
        host.bridge().ifPresent(bridge -> rules.add(dropLoopback(SOURCE_AT, bridge)));
        host.subnet()
                .ifPresent(subnet -> rules.add(notIpip(to(subnet, reloaded)).accept()));
        host.bridge().ifPresent(bridge -> rules.add(dropLoopback(DESTINATION_AT, bridge)));
        // The hardware type also matches a tunnel that was renamed.
        rules.add(ANY.then(inputLink(LinkProperty.TYPE), compareType(Comparison.EQ, NftUapi.ARPHRD_TUNNEL))
                .then(goTo(FROM_TUNNEL)));
        if (host.standIn()) {
            rules.add(NftMatch.link(LinkProperty.NAME, tunnel).then(goTo(FROM_TUNNEL)));
        }
        return rules;
    }

    private static NftMatch notIpip(NftMatch match) {
        return match.then(PROTOCOL, compareU8(Comparison.NEQ, IPIP));
    }

    private static NftMatch dropLoopback(int addressAt, String bridge) {
        return ANY.then(load(addressAt, 1), compareU8(Comparison.EQ, LOOPBACK))
                .and(NftMatch.link(LinkProperty.NAME, bridge))
                .then(DROP);
    }

    private static NftMatch to(Prefix prefix, boolean reloaded) {
        int bytes = prefix.length() / Byte.SIZE;
        String start = HexFormat.of().formatHex(prefix.base().bytes(), 0, bytes);
        return reloaded && prefix.length() % Byte.SIZE == 0
                ? ANY.then(load(DESTINATION_AT, bytes), NftExpression.compare(Comparison.EQ, start))
                : ANY.within(DESTINATION, prefix);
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
        Prefix first = prefixes.iterator().next();
        if (prefixes.size() > 1) {
            steps.addAll(List.of(INNER_SOURCE, lookupAnonymous(setId)));
        } else if (first.length() == 0 || first.length() == Family.IPV4.bits()) {
            // nft would not reload such a mask as it is.
            steps.addAll(ANY.in(INNER_SOURCE, first).steps());
        } else {
            steps.addAll(ANY.within(INNER_SOURCE, first).steps());
        }
        steps.addAll(ACCEPT_PEER);
        return new NftRule(chainOf(peer), steps);
    }
}
