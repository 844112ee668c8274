package io.onlink.feature.guard.nft;

import static io.onlink.linux.nft.NftExpression.compare;
import static io.onlink.linux.nft.NftExpression.compareU32;
import static io.onlink.linux.nft.NftExpression.compareU8;
import static io.onlink.linux.nft.NftExpression.constant;
import static io.onlink.linux.nft.NftExpression.inputLink;
import static io.onlink.linux.nft.NftExpression.jump;
import static io.onlink.linux.nft.NftExpression.jumpByMap;
import static io.onlink.linux.nft.NftExpression.load;
import static io.onlink.linux.nft.NftExpression.loadMeta;
import static io.onlink.linux.nft.NftExpression.setMeta;
import static io.onlink.linux.nft.NftMatch.ANY;
import static io.onlink.linux.nft.NftMatch.destination;
import static io.onlink.linux.nft.NftMatch.family;
import static io.onlink.linux.nft.NftMatch.link;
import static io.onlink.linux.nft.NftMatch.outer;
import static io.onlink.linux.nft.NftMatch.source;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.GuardRule;
import io.onlink.core.route.plan.GuardRule.PeerLink;
import io.onlink.core.route.plan.GuardRule.Shared;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.rules.CarrierTable;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import io.onlink.linux.nft.NftChain;
import io.onlink.linux.nft.NftElement;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftExpression.LinkProperty;
import io.onlink.linux.nft.NftMatch;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftSet;
import io.onlink.linux.nft.NftSet.Kind;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.nft.NftUapi;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Translates the carriers' rules to the table that {@code nft list table inet onlink} shows. As in {@link NftLayout},
 * maps lead to a chain for each peer, so the cost of a packet does not depend on the number of peers.
 *
 * <p>A shared link gets the packets that no other link takes. Before decapsulation it is not known which those are, and
 * afterwards the outer header is gone. So the check of the outer header only tags the packet with its result, and the
 * packet is dropped if it comes out of the shared link. Other tunnels of the same protocol keep working. The tag is the
 * packet's priority: it survives decapsulation and, unlike the mark, has no meaning for firewalls, routing or IPsec.
 */
final class NftCarrierLayout {
    /** Before the reassembly for connection tracking (-400), so that each fragment is checked on its own link. */
    private static final NftChain INNER = new NftChain("inner", NftUapi.NF_INET_PRE_ROUTING, -450);

    private static final NftChain OUTER =
            new NftChain("outer", NftUapi.NF_INET_LOCAL_IN, NftLayout.PRIORITY_BEFORE_FILTER);
    private static final NftChain RECEIVED =
            new NftChain("received", NftUapi.NF_INET_LOCAL_IN, NftLayout.PRIORITY_LAST);
    private static final NftChain SENT = new NftChain("sent", NftUapi.NF_INET_LOCAL_OUT, NftLayout.PRIORITY_LAST);

    /** Before connection tracking. */
    private static final NftChain SOURCE_PORTS =
            new NftChain("source-ports", NftUapi.NF_INET_LOCAL_OUT, NftLayout.PRIORITY_RAW);

    private static final NftChain DIRECT_RECEIVED =
            new NftChain("direct-received", NftUapi.NF_INET_PRE_ROUTING, NftLayout.PRIORITY_LAST);
    private static final NftChain DIRECT_SENT =
            new NftChain("direct-sent", NftUapi.NF_INET_POST_ROUTING, NftLayout.PRIORITY_LAST);
    private static final String CHECK_SOURCE = "check-source";
    private static final String CHECK_FRAGMENT = "check-fragment";
    private static final String CHECK_LINK = "check-link";
    private static final String CHECK_TAG = "check-tag";
    private static final String CHECK_DESTINATION = "check-destination";

    private static final NftSet MEASURING = new NftSet("measuring", Kind.PLAIN);
    private static final NftSet LINKS = new NftSet("links", Kind.PLAIN, NftSet.Key.LINK);
    private static final NftSet LINK_CHAINS = new NftSet("link_chains", Kind.CHAINS, NftSet.Key.LINK);
    private static final NftExpression LINK_NAME = inputLink(LinkProperty.NAME);

    private static final Pattern SPECIAL = Pattern.compile("[^A-Za-z0-9._-]");

    /** The tc class 5114:0. The lowest four bits of all tags are 0, because they select the band of a queue. */
    private static final int TAG_ALLOWED = 0x5114_0000;

    /** Kernels send router solicitations and multicast reports on every link. They are dropped, but not counted. */
    private static final List<Prefix> UNCOUNTED_DESTINATIONS =
            List.of(Prefix.parse("224.0.0.0/24"), Prefix.parse("ff02::/16"), Prefix.parse("fe80::/10"));

    // Offsets in the headers of IPv4 (RFC 791 section 3.1) and UDP (RFC 768).
    private static final int TOS_AT = 1;
    private static final int LENGTH_AT = 2;
    private static final int FRAGMENT_AT = 6;
    private static final int UDP_LENGTH_AT = 4;

    /** The flag More Fragments, and the offset 0. */
    private static final String FIRST_FRAGMENT = "2000";

    // Bytes around an inner packet.
    private static final int UDP_AND_WIREGUARD = 40;
    private static final int GRE_IN_ESP = 64;

    private final String tunnel;
    private final Map<Ipv4, List<Prefix>> subnets;
    private final List<NftChain> baseChains = new ArrayList<>(List.of(INNER));
    private final List<String> chains = new ArrayList<>();
    private final Map<NftSet, List<NftElement>> sets = new LinkedHashMap<>();
    private final List<NftRule> rules = new ArrayList<>();

    private NftCarrierLayout(String tunnel, CarrierTable content) {
        this.tunnel = tunnel;
        this.subnets = GuardBatch.prefixes(content.addresses().pairs());
    }

    /** Equal arguments give equal tables, also in another run of the agent. */
    static NftTable of(String tunnel, CarrierTable content) {
        NftCarrierLayout layout = new NftCarrierLayout(tunnel, content);
        List<PeerLink> peerLinks = content.rulesOf(PeerLink.class);
        List<Shared> shared = content.rulesOf(Shared.class).stream()
                .sorted(Comparator.comparing(NftCarrierLayout::name))
                .toList();
        // Also without rules that count, so that the counters keep their values.
        layout.addPeers(NftLayout.RECEIVED);
        layout.addPeers(NftLayout.SENT);
        if (!content.rulesOf(GuardRule.WithoutTunnel.class).isEmpty()) {
            layout.countDirect(content.direct());
        }
        List<String> authenticated = content.rulesOf(GuardRule.Authenticated.class).stream()
                .map(GuardRule.Authenticated::link)
                .toList();
        if (!peerLinks.isEmpty() || !shared.isEmpty() || !authenticated.isEmpty()) {
            boolean ipv6 = shared.stream().anyMatch(rule -> rule.inner() == Family.IPV6);
            content.rulesOf(GuardRule.WholeProbes.class)
                    .forEach(rule -> layout.dropFragmentedProbes(rule, !authenticated.isEmpty(), ipv6));
            layout.checkDestination(content.addresses().own());
            layout.checkTag();
            layout.checkSource(peerLinks, shared, authenticated);
            layout.countTraffic(authenticated.contains(Device.WIREGUARD_LINK));
        }
        if (!shared.isEmpty()) {
            layout.baseChains.add(OUTER);
            layout.addPeers(NftLayout.PEERS);
            shared.forEach(layout::checkOuter);
        }
        layout.requireTunnel(content.tunnelOnly());
        content.rulesOf(GuardRule.SourcePorts.class).forEach(layout::limitSourcePorts);
        // Even an empty base chain costs each packet time.
        if (layout.rules.stream().noneMatch(rule -> rule.chain().equals(INNER.name()))) {
            layout.baseChains.remove(INNER);
        }
        return new NftTable(
                layout.baseChains, layout.chains, layout.sets, layout.rules, NftLayout.counters(GuardCounts.NONE));
    }

    /**
     * A large probe must not count if it arrives in fragments; see {@link Hop#mayFragment}. A packet that carries no more than the
     * smallest MTU of IPv6 passes, because that needs fragments on such a path.
     */
    private void dropFragmentedProbes(GuardRule.WholeProbes rule, boolean wireGuard, boolean ipv6) {
        if (!wireGuard && !ipv6) {
            return;
        }
        addChain(CHECK_FRAGMENT);
        sets.put(
                MEASURING,
                rule.nodeIps().stream()
                        .sorted()
                        .map(peer -> NftElement.of(peer.bytes(), ""))
                        .toList());
        add(
                INNER.name(),
                family(Family.IPV4)
                        .then(
                                load(FRAGMENT_AT, Short.BYTES),
                                NftExpression.mask("3fff"),
                                compare(Comparison.EQ, FIRST_FRAGMENT))
                        .then(
                                load(TOS_AT, 1),
                                NftExpression.mask("03"),
                                compareU8(Comparison.EQ, Hop.PROBE_ECN),
                                jump(CHECK_FRAGMENT)));
        if (wireGuard) {
            dropLargeWireGuard(Outer.WIREGUARD.port(), rule.mixedLinks().contains(Device.WIREGUARD_LINK));
            dropLargeWireGuard(Device.RELAY_PORT, rule.mixedLinks().contains(Device.RELAY_LINK));
        }
        // These headers do not tell the whole length, but a first fragment is as long as the path allows.
        for (Outer outer : ipv6 ? List.of(Outer.SIT, Outer.GRE, Outer.ESP) : List.<Outer>of()) {
            add(
                    CHECK_FRAGMENT,
                    outer(outer)
                            .in(NftExpression.SOURCE, MEASURING)
                            .then(load(LENGTH_AT, Short.BYTES), aboveSmallestMtu(GRE_IN_ESP), NftExpression.DROP));
        }
    }

    private void dropLargeWireGuard(int port, boolean mixed) {
        NftMatch all = outer(new Outer(Outer.WIREGUARD.protocol(), port));
        NftMatch packets = mixed ? all.in(NftExpression.SOURCE, MEASURING) : all;
        add(
                CHECK_FRAGMENT,
                packets.then(
                        NftExpression.loadTransport(UDP_LENGTH_AT, Short.BYTES),
                        aboveSmallestMtu(UDP_AND_WIREGUARD),
                        NftExpression.DROP));
    }

    private static NftExpression aboveSmallestMtu(int headers) {
        return compare(Comparison.GTE, HexFormat.of().toHexDigits((short) (Family.IPV6.minMtu() + headers + 1)));
    }

    /**
     * Keeps the low bits of the port that the kernel has derived from the inner flow. The range contains {@link Device#SOURCE_PORT}.
     * The packets of other programs have a checksum, and stay as they are. The tunnel sends the checksum 0.
     * The rule writes that 0 again, because nft 1.0 reloads it with a correction of the checksum.
     */
    private void limitSourcePorts(GuardRule.SourcePorts rule) {
        HexFormat hex = HexFormat.of();
        NftExpression intoRange =
                NftExpression.mask(hex.toHexDigits((short) (rule.count() - 1)), hex.toHexDigits((short)
                        (Device.SOURCE_PORT & -rule.count())));
        baseChains.add(SOURCE_PORTS);
        add(
                SOURCE_PORTS.name(),
                outer(rule.outer())
                        .then(NftExpression.loadTransport(NftExpression.UDP_CHECKSUM_AT, Short.BYTES))
                        .then(compare(Comparison.EQ, "0000"))
                        .then(NftExpression.loadTransport(0, Short.BYTES), intoRange, NftExpression.storeUnchecked(0))
                        .then(
                                constant(new byte[Short.BYTES]),
                                NftExpression.storeUnchecked(NftExpression.UDP_CHECKSUM_AT)));
    }

    private void checkOuter(Shared rule) {
        String chain = addChain("outer-" + name(rule));
        add(OUTER.name(), outer(rule.outer()).then(jump(chain)));
        add(chain, reject(rule, ANY.in(LINK_NAME, LINKS), DropReason.NESTED));
        add(chain, reject(rule, link(LinkProperty.NAME, tunnel), DropReason.NESTED));
        malformed(rule).forEach(match -> add(chain, reject(rule, match, DropReason.MALFORMED)));
        add(
                chain,
                family(Family.IPV4)
                        .then(NftExpression.SOURCE, jumpByMap(addSenders(rule).name())));
        add(chain, reject(rule, family(Family.IPV4).in(NftExpression.SOURCE, NftLayout.PEERS), DropReason.SPOOFED));
        add(chain, reject(rule, ANY, DropReason.STRANGER));
    }

    /** Packets that do not have an inner header of the rule's family at the rule's offset. */
    private static List<NftMatch> malformed(Shared rule) {
        boolean ipv4 = rule.inner() == Family.IPV4;
        NftMatch options = family(Family.IPV4)
                .then(NftLayout.FIRST, NftLayout.LENGTH, compareU8(Comparison.NEQ, NftLayout.NO_OPTIONS));
        NftMatch otherVersion =
                ANY.then(load(rule.innerOffset(), 1), NftLayout.VERSION, compareU8(Comparison.NEQ, ipv4 ? 0x40 : 0x60));
        if (!rule.outer().equals(Outer.GRE)) {
            return List.of(options, otherVersion);
        }
        // RFC 2784 section 2.1: 16 bits of flags, which make the header longer, and the payload's EtherType.
        NftMatch otherHeader = ANY.then(
                load(Family.IPV4.headerBytes(), Integer.BYTES),
                compare(Comparison.NEQ, ipv4 ? "00000800" : "000086dd"));
        return List.of(options, otherHeader, otherVersion);
    }

    /** Adds a map from each peer's node IP to a chain that accepts its inner sources. */
    private NftSet addSenders(Shared rule) {
        List<NftElement> jumps = new ArrayList<>();
        subnets.forEach((peer, all) -> {
            List<Prefix> inner = rule.inner().among(all);
            if (inner.isEmpty()) {
                return;
            }
            String chain = addChain(NftLayout.chainOf(peer) + "-" + name(rule));
            jumps.add(NftElement.of(peer.bytes(), chain));
            for (Prefix subnet : inner) {
                NftMatch owned = ANY.in(source(rule.inner(), rule.innerOffset()), subnet);
                add(chain, (rule.link().isEmpty() ? owned : setTag(owned, TAG_ALLOWED)).accept());
            }
        });
        NftSet senders = new NftSet("senders-" + name(rule), Kind.CHAINS);
        sets.put(senders, jumps);
        return senders;
    }

    private static NftMatch reject(Shared rule, NftMatch match, DropReason reason) {
        return rule.link().isEmpty()
                ? match.drop(reason.label())
                : setTag(match, tag(reason)).accept();
    }

    private void checkSource(List<PeerLink> peerLinks, List<Shared> shared, List<String> authenticated) {
        addChain(CHECK_SOURCE);
        Map<String, String> chainByLink = addLinkChains(peerLinks);
        authenticated.forEach(link -> chainByLink.put(link, CHECK_DESTINATION));
        // The table ip onlink checks the destination of packets from any ipip link.
        shared.stream().filter(rule -> !rule.link().isEmpty()).forEach(rule -> chainByLink.put(rule.link(), CHECK_TAG));
        sets.put(
                LINKS,
                chainByLink.keySet().stream()
                        .map(name -> NftElement.ofLink(name, ""))
                        .toList());
        sets.put(
                LINK_CHAINS,
                chainByLink.entrySet().stream()
                        .map(one -> NftElement.ofLink(one.getKey(), one.getValue()))
                        .toList());
        add(INNER.name(), ANY.in(LINK_NAME, LINKS).then(jump(CHECK_SOURCE)));
        for (Prefix prefix : UNCOUNTED_DESTINATIONS) {
            add(
                    CHECK_SOURCE,
                    family(prefix.family())
                            .in(destination(prefix.family()), prefix)
                            .then(NftExpression.DROP));
        }
        add(CHECK_SOURCE, ANY.then(LINK_NAME, jumpByMap(LINK_CHAINS.name())));
        add(CHECK_SOURCE, ANY.drop(DropReason.SPOOFED.label()));
    }

    /** Adds a chain for the sources of each link. Returns the chains by link. */
    private Map<String, String> addLinkChains(List<PeerLink> peerLinks) {
        // A link has two rules while its peer moves to another node IP.
        Map<String, SortedSet<Prefix>> sources = new TreeMap<>();
        for (PeerLink rule : peerLinks) {
            sources.computeIfAbsent(rule.link(), name -> new TreeSet<>())
                    .addAll(subnets.getOrDefault(rule.nodeIp(), List.of()));
        }
        Map<String, String> chainByLink = new TreeMap<>();
        sources.forEach((name, allowed) -> {
            String chain = addChain("link-" + escaped(name));
            chainByLink.put(name, chain);
            for (Prefix subnet : allowed) {
                add(
                        chain,
                        family(subnet.family())
                                .in(source(subnet.family(), 0), subnet)
                                .then(jump(CHECK_DESTINATION)));
            }
        });
        return chainByLink;
    }

    /** The name with only such characters as nft can read in the name of a chain. */
    private static String escaped(String link) {
        return SPECIAL.matcher(link).replaceAll(found -> "/" + found.group().codePointAt(0) + "/");
    }

    private void checkTag() {
        addChain(CHECK_TAG);
        add(CHECK_TAG, hasTag(TAG_ALLOWED).then(jump(CHECK_DESTINATION)));
        for (DropReason reason : List.of(DropReason.NESTED, DropReason.STRANGER, DropReason.SPOOFED)) {
            add(CHECK_TAG, hasTag(tag(reason)).drop(reason.label()));
        }
        add(CHECK_TAG, ANY.drop(DropReason.MALFORMED.label()));
    }

    private void checkDestination(Collection<Prefix> own) {
        addChain(CHECK_DESTINATION);
        add(CHECK_DESTINATION, outer(Outer.IPIP).drop(DropReason.NESTED.label()));
        for (Family family : Family.values()) {
            NftMatch ours = family(family).in(destination(family), addPrefixes("own", family, own));
            add(CHECK_DESTINATION, setTag(ours, 0).accept());
        }
        add(CHECK_DESTINATION, ANY.drop(DropReason.NOT_OURS.label()));
    }

    private void requireTunnel(Collection<Prefix> sources) {
        if (sources.isEmpty()) {
            return;
        }
        // The addresses come first, because comparing the names of links costs more, and most packets need not do that.
        for (Family family : Family.values()) {
            NftSet set = addPrefixes("tunnel_only", family, sources);
            add(INNER.name(), family(family).in(source(family, 0), set).then(jump(CHECK_LINK)));
        }
        addChain(CHECK_LINK);
        add(CHECK_LINK, link(LinkProperty.NAME, tunnel).accept());
        add(CHECK_LINK, link(LinkProperty.NAME, "lo").accept());
        add(CHECK_LINK, link(LinkProperty.KIND, "ipip").accept());
        add(CHECK_LINK, ANY.drop(DropReason.SPOOFED.label()));
    }

    /** The table ip onlink counts plain IPIP. */
    private void countTraffic(boolean wireGuard) {
        baseChains.addAll(List.of(RECEIVED, SENT));
        List<Outer> outers = new ArrayList<>(Outer.ALL);
        outers.addAll(wireGuard ? List.of(Outer.WIREGUARD) : List.of());
        for (Outer outer : outers) {
            if (!outer.equals(Outer.IPIP)) {
                add(
                        RECEIVED.name(),
                        outer(outer)
                                .in(NftExpression.SOURCE, NftLayout.RECEIVED)
                                .accept());
                add(
                        SENT.name(),
                        outer(outer)
                                .in(destination(Family.IPV4), NftLayout.SENT)
                                .accept());
            }
        }
    }

    /** Direct routes have no link of their own that counts for them. */
    private void countDirect(Collection<Prefix> direct) {
        for (NftSet counters : List.of(NftLayout.RECEIVED, NftLayout.SENT)) {
            sets.merge(
                    counters,
                    List.of(NftElement.of(GuardCounts.DIRECT.bytes(), "")),
                    (peers, one) -> Stream.concat(peers.stream(), one.stream()).toList());
        }
        // The two chains would cost an encrypted request a twelfth more, although they have nothing to count.
        if (direct.isEmpty()) {
            return;
        }
        NftSet set = addPrefixes("direct", Family.IPV4, direct);
        countDirect(DIRECT_RECEIVED, NftUapi.NFT_META_IIFNAME, NftExpression.SOURCE, set, NftLayout.RECEIVED);
        countDirect(DIRECT_SENT, NftUapi.NFT_META_OIFNAME, destination(Family.IPV4), set, NftLayout.SENT);
    }

    private void countDirect(NftChain chain, int linkName, NftExpression address, NftSet direct, NftSet counters) {
        baseChains.add(chain);
        List.of(tunnel, Device.PREFIX + "+")
                .forEach(link -> add(chain.name(), ANY.named(linkName, link).accept()));
        // The mask turns every address into the key of that element.
        add(
                chain.name(),
                family(Family.IPV4)
                        .in(address, direct)
                        .then(address, NftExpression.mask("00000000"), NftExpression.lookup(counters.name()))
                        .accept());
    }

    private static int tag(DropReason reason) {
        return TAG_ALLOWED
                + switch (reason) {
                    case NESTED -> 0x10;
                    case STRANGER -> 0x20;
                    case SPOOFED -> 0x30;
                    case NOT_OURS -> 0x40;
                    case MALFORMED -> 0x50;
                };
    }

    private static NftMatch setTag(NftMatch match, int tag) {
        return match.then(constant(tag), setMeta(NftUapi.NFT_META_PRIORITY));
    }

    private static NftMatch hasTag(int tag) {
        return ANY.then(loadMeta(NftUapi.NFT_META_PRIORITY), compareU32(Comparison.EQ, tag));
    }

    private static String name(Shared rule) {
        return rule.outer().port() == 0
                ? "proto" + rule.outer().protocol()
                : "udp" + rule.outer().port();
    }

    private void addPeers(NftSet set) {
        sets.put(
                set,
                subnets.keySet().stream()
                        .map(peer -> NftElement.of(peer.bytes(), ""))
                        .toList());
    }

    private NftSet addPrefixes(String name, Family family, Collection<Prefix> prefixes) {
        NftSet set = family == Family.IPV4
                ? new NftSet(name + "4", Kind.PREFIXES, NftSet.Key.IPV4)
                : new NftSet(name + "6", Kind.PREFIXES, NftSet.Key.IPV6);
        sets.put(
                set,
                family.among(prefixes).stream()
                        .flatMap(prefix -> NftElement.interval(prefix).stream())
                        .toList());
        return set;
    }

    private String addChain(String name) {
        chains.add(name);
        return name;
    }

    private void add(String chain, NftMatch rule) {
        rules.add(new NftRule(chain, rule.steps()));
    }

    /** The same table with counters that begin at these counts. */
    static NftTable counting(NftTable table, GuardCounts counts) {
        Map<NftSet, List<NftElement>> sets = new LinkedHashMap<>(table.sets());
        sets.replaceAll((set, elements) ->
                elements.stream().map(one -> counted(set, one, counts)).toList());
        return new NftTable(table.baseChains(), table.chains(), sets, table.rules(), NftLayout.counters(counts));
    }

    private static NftElement counted(NftSet set, NftElement element, GuardCounts counts) {
        if (set.kind() != NftSet.Kind.COUNTERS) {
            return element;
        }
        GuardCounts.Traffic traffic = counts.peers().getOrDefault(element.address(), GuardCounts.Traffic.NONE);
        return set.equals(NftLayout.SENT)
                ? element.withCounter(traffic.transmitPackets(), traffic.transmitBytes())
                : element.withCounter(traffic.receivePackets(), traffic.receiveBytes());
    }
}
