package io.onlink.feature.access;

import static io.onlink.linux.nft.NftExpression.goTo;
import static io.onlink.linux.nft.NftMatch.ANY;

import io.onlink.base.config.AccessRule;
import io.onlink.base.config.AccessRule.Ports;
import io.onlink.base.config.AccessRule.Protocol;
import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Device;
import io.onlink.linux.nft.NftChain;
import io.onlink.linux.nft.NftElement;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftMatch;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftSet;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.nft.NftUapi;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table {@code inet onlink-access} for an {@link AccessPolicy}. docs/internals/access.md says what holds when.
 *
 * <ul>
 *   <li>It filters in prerouting, so one chain covers the host and all runtimes.
 *   <li>It selects packets for a LAN only on the links of the mesh, because the node IP can be in that LAN.
 *   <li>It accepts replies and related packets, so path MTU discovery works.
 *   <li>It drops, and does not reject. A new peer is admitted a moment after its route, and TCP then tries again.
 *   <li>It does not have the flag {@code owner}, which would protect it from {@code nft flush ruleset}. It would then end with the agent,
 *       and a saved firewall would not load.
 * </ul>
 */
final class AccessLayout {
    static final String COUNTER = "denied";

    /** After connection tracking (-200) and before DNAT (-100), so that a rule names the port that the client has dialled. */
    static final NftChain ARRIVING = new NftChain("arriving", NftUapi.NF_INET_PRE_ROUTING, -150);

    private static final String ALWAYS = "always";
    private static final String OTHER = "to-other-address";
    private static final String DENY = "deny";
    private static final String VERDICT = "verdict-of-mode";

    // ICMP types: RFC 792, RFC 4443 section 4.1, and RFC 4861 sections 4.3 and 4.4.
    private static final int ECHO = 8;
    private static final int ECHO6 = 128;
    private static final List<Integer> NEIGHBOUR_DISCOVERY = List.of(135, 136);

    // RFC 9293 section 3.1 defines the header of TCP.
    private static final int TCP_FLAGS_OFFSET = 13;
    private static final String SYN = "02";

    private static final NftExpression PROTOCOL = NftExpression.loadMeta(NftUapi.NFT_META_L4PROTO);

    /** The rule that tells the mode enforce from the mode count. */
    static final NftRule DROP = new NftRule(VERDICT, ANY.drop(COUNTER).steps());

    static final Packets REPLIES = new Packets(ANY.reply(), "ct direction reply");

    private final AccessPolicy policy;
    private final Config config;
    private final List<String> chains = new ArrayList<>(List.of(ALWAYS, DENY, VERDICT));
    private final Map<NftSet, List<NftElement>> sets = new LinkedHashMap<>();
    private final List<NftRule> rules = new ArrayList<>();

    private AccessLayout(AccessPolicy policy) {
        this.policy = policy;
        this.config = policy.config();
    }

    /** Returns the table of a host whose containers have no {@link OtherAddresses}. */
    static NftTable of(AccessPolicy policy, Map<String, Set<Prefix>> sources) {
        return of(policy, sources, OtherAddresses.NONE);
    }

    /** The whole table, with the sources that {@link Senders#byPattern} gives. */
    static NftTable of(AccessPolicy policy, Map<String, Set<Prefix>> sources, OtherAddresses others) {
        AccessLayout layout = new AccessLayout(policy);
        layout.select();
        if (!others.filtered().isEmpty()) {
            layout.close(others);
        }

        for (Family family : Family.values()) {
            layout.allow(
                    subnetChain(family),
                    family,
                    rule -> rule.to().prefix().isEmpty() || AccessPolicy.names(rule, policy.subnets()),
                    sources);
            layout.allow(
                    lanChain(family),
                    family,
                    rule -> AccessPolicy.names(rule, policy.config().lans()),
                    sources);
        }
        layout.always();
        layout.deny();
        return new NftTable(List.of(ARRIVING), layout.chains, layout.sets, layout.rules, Map.of(COUNTER, 0L));
    }

    /** Packets that also the {@link BootScript} matches: for the kernel, and in the words of nft(8). */
    record Packets(NftMatch match, String words) {}

    /** The packets for this host's workloads. They are selected on any link, because a neighbour can send them with a plain route. */
    static List<Packets> forWorkloads(Config config, List<Prefix> subnets, Family family) {
        String destination = family == Family.IPV4 ? "ip daddr " : "ip6 daddr ";
        List<Packets> all = new ArrayList<>();
        family.among(subnets).forEach(subnet -> all.add(new Packets(to(subnet), destination + subnet)));
        // A runtime keeps its containers in a former subnet of this host.
        for (Prefix overlay : family.among(config.overlay())) {
            config.bridge()
                    .ifPresent(bridge -> all.add(new Packets(
                            to(overlay).named(NftExpression.loadRouteLink(), bridge),
                            destination + overlay + " fib daddr oifname \"" + bridge + "\"")));
        }
        return all;
    }

    /** The packets that need no rule, beside the {@link #REPLIES}. */
    static List<Packets> exempt(Config config) {
        return Stream.concat(
                        Stream.concat(Stream.of("lo"), config.bridge().stream())
                                .map(link -> new Packets(
                                        ANY.named(NftUapi.NFT_META_IIFNAME, link), "iifname \"" + link + "\"")),
                        Stream.of(new Packets(
                                ANY.tracked(NftUapi.NFT_CT_STATE, NftUapi.NF_CT_STATE_RELATED), "ct state related")))
                .toList();
    }

    private void select() {
        for (Family family : Family.values()) {
            forWorkloads(config, policy.subnets(), family)
                    .forEach(packets -> add(ARRIVING.name(), packets.match.then(goTo(subnetChain(family)))));
        }
        for (Prefix lan : config.lans()) {
            for (String link : List.of(config.tunnel(), Device.PREFIX + "+")) {
                add(
                        ARRIVING.name(),
                        to(lan).named(NftUapi.NFT_META_IIFNAME, link).then(goTo(lanChain(lan.family()))));
            }
        }
    }

    /**
     * Lets only this host and its containers open a connection to these addresses. A packet for a published port has
     * the host's address at this point, so it is not selected.
     */
    private void close(OtherAddresses others) {
        chains.add(OTHER);
        for (Family family : Family.values()) {
            List<NftElement> addresses = others.filtered().stream()
                    .filter(address -> address.family() == family)
                    .map(address -> NftElement.of(address.bytes(), ""))
                    .toList();
            if (!addresses.isEmpty()) {
                NftSet.Key key = family == Family.IPV4 ? NftSet.Key.IPV4 : NftSet.Key.IPV6;
                NftSet set = new NftSet("other" + digit(family), NftSet.Kind.PLAIN, key);
                sets.put(set, addresses);
                add(
                        ARRIVING.name(),
                        ANY.of(family).in(NftMatch.destination(family), set).then(goTo(OTHER)));
            }
        }
        exempt(config).forEach(packets -> add(OTHER, packets.match.accept()));
        add(OTHER, REPLIES.match.accept());
        NftMatch.from(others.bridges(), NftExpression.ACCEPT).forEach(match -> add(OTHER, match));
        add(OTHER, ANY.then(goTo(VERDICT)));
    }

    /** The state "established" is not enough. A client needs its rule for as long as its connection lasts. */
    private void allow(String chain, Family family, Predicate<AccessRule> applies, Map<String, Set<Prefix>> sources) {
        chains.add(chain);
        add(chain, REPLIES.match.accept());
        for (AccessRule rule : policy.forKernel()) {
            if (rule.has(family) && applies.test(rule)) {
                NftMatch port = port(ANY, rule.ports(), family).of(family);
                NftMatch target = rule.to()
                        .prefix()
                        .map(prefix -> port.within(NftMatch.destination(family), prefix))
                        .orElse(port);
                rule.from()
                        .prefix()
                        .ifPresent(prefix -> add(
                                chain,
                                target.within(NftMatch.source(family, 0), prefix)
                                        .accept()));
                allowSubnets(
                        chain,
                        target,
                        rule.from().pattern(),
                        family.among(sources.getOrDefault(rule.from().pattern(), Set.of())));
            }
        }
        add(chain, ANY.then(goTo(ALWAYS)));
    }

    /** Each prefix length has a hash set. A set of intervals would have to be emptied and filled for each change. */
    private void allowSubnets(String chain, NftMatch target, String pattern, List<Prefix> subnets) {
        subnets.stream()
                .collect(Collectors.groupingBy(Prefix::length, TreeMap::new, Collectors.toList()))
                .forEach((length, alike) -> {
                    Ip any = alike.get(0).base();
                    Family family = any.family();
                    // nft cannot read a * in a name.
                    NftSet set = new NftSet(
                            "from" + digit(family) + "-" + length + "-" + pattern.replace('*', '/'),
                            NftSet.Kind.PLAIN,
                            family == Family.IPV4 ? NftSet.Key.IPV4 : NftSet.Key.IPV6);
                    sets.computeIfAbsent(
                            set,
                            absent -> alike.stream()
                                    .map(subnet -> NftElement.of(subnet.base().bytes(), ""))
                                    .toList());
                    NftExpression netmask = NftExpression.mask(HexFormat.of()
                            .formatHex(any.highest(0).lowest(length).bytes()));
                    add(
                            chain,
                            target.then(NftMatch.source(family, 0))
                                    .in(netmask, set)
                                    .accept());
                });
    }

    private void always() {
        exempt(config).forEach(packets -> add(ALWAYS, packets.match.accept()));
        for (Prefix subnet : policy.subnets()) {
            add(
                    ALWAYS,
                    from(subnet)
                            .then(NftExpression.loadReversePath(), NftExpression.compareU32(Comparison.NEQ, 0))
                            .accept());
        }
        for (Family family : Family.values()) {
            policy.tunnelAddress(family)
                    .ifPresent(address -> policy.ownPorts()
                            .forEach(port ->
                                    add(ALWAYS, port(to(address), port, family).accept())));
            for (Ip address : policy.hostAddresses(family)) {
                add(
                        ALWAYS,
                        icmp(to(address), family, family == Family.IPV4 ? ECHO : ECHO6)
                                .accept());
            }
        }
        NEIGHBOUR_DISCOVERY.forEach(type ->
                add(ALWAYS, icmp(ANY.of(Family.IPV6), Family.IPV6, type).accept()));
        add(ALWAYS, ANY.then(goTo(DENY)));
    }

    private void deny() {
        // The log leaves out invalid packets and stray packets for the relay, because no rule should allow them.
        add(DENY, ANY.tracked(NftUapi.NFT_CT_STATE, NftUapi.NF_CT_STATE_INVALID).then(goTo(VERDICT)));
        // A segment without SYN and without a tracked connection may be a server's late reply to an ephemeral port.
        // The segments of an established connection are logged, because enforce would cut that connection.
        add(
                DENY,
                protocol(ANY.tracked(NftUapi.NFT_CT_STATE, NftUapi.NF_CT_STATE_NEW), Protocol.TCP, Family.IPV4)
                        .then(
                                NftExpression.loadTransport(TCP_FLAGS_OFFSET, 1),
                                NftExpression.mask(SYN),
                                NftExpression.compareU8(Comparison.EQ, 0),
                                goTo(VERDICT)));
        policy.tunnelAddress(Family.IPV4)
                .ifPresent(address -> add(
                        DENY,
                        protocol(to(address), Protocol.UDP, Family.IPV4)
                                .then(
                                        NftExpression.loadTransport(0, Short.BYTES),
                                        comparePort(Comparison.EQ, Device.RELAY_PORT),
                                        goTo(VERDICT))));
        Stream.of(DenialLog.Part.values()).forEach(part -> sets.put(part.set(), List.of()));
        for (Protocol protocol : List.of(Protocol.TCP, Protocol.UDP)) {
            for (DenialLog.Part part : List.of(DenialLog.Part.PORTS4, DenialLog.Part.PORTS6)) {
                add(DENY, part.add(protocol(ANY.of(part.family), protocol, part.family)));
            }
            add(DENY, protocol(ANY, protocol, Family.IPV4).then(goTo(VERDICT)));
        }
        List.of(DenialLog.Part.OTHER4, DenialLog.Part.OTHER6).forEach(part -> add(DENY, part.add(ANY.of(part.family))));
        add(DENY, ANY.then(goTo(VERDICT)));
        add(
                VERDICT,
                config.access() == Config.AccessMode.ENFORCE
                        ? ANY.drop(COUNTER)
                        : ANY.then(NftExpression.count(COUNTER)));
    }

    /** The protocol number that IANA has assigned. */
    static int number(Protocol protocol, Family family) {
        return switch (protocol) {
            case TCP -> 6;
            case UDP -> 17;
            case ICMP -> family == Family.IPV4 ? 1 : 58;
            case ALL -> throw new IllegalArgumentException("all is no protocol");
        };
    }

    private static NftMatch protocol(NftMatch match, Protocol protocol, Family family) {
        return protocol == Protocol.ALL
                ? match
                : match.then(PROTOCOL, NftExpression.compareU8(Comparison.EQ, number(protocol, family)));
    }

    private static NftMatch port(NftMatch match, Ports ports, Family family) {
        NftMatch packets = protocol(match, ports.protocol(), family);
        if (!ports.hasNumbers()) {
            return packets;
        }
        return ports.first() == ports.last()
                ? packets.then(NftExpression.loadPort(), comparePort(Comparison.EQ, ports.first()))
                : packets.then(
                        NftExpression.loadPort(),
                        comparePort(Comparison.GTE, ports.first()),
                        comparePort(Comparison.LTE, ports.last()));
    }

    private static NftExpression comparePort(Comparison how, int port) {
        return NftExpression.compare(how, HexFormat.of().toHexDigits((short) port));
    }

    private static NftMatch icmp(NftMatch match, Family family, int type) {
        return protocol(match, Protocol.ICMP, family)
                .then(NftExpression.loadTransport(0, 1), NftExpression.compareU8(Comparison.EQ, type));
    }

    private static NftMatch from(Prefix prefix) {
        return ANY.of(prefix.family()).within(NftMatch.source(prefix.family(), 0), prefix);
    }

    private static NftMatch to(Prefix prefix) {
        return ANY.of(prefix.family()).within(NftMatch.destination(prefix.family()), prefix);
    }

    private static NftMatch to(Ip address) {
        return to(Prefix.of(address, address.family().bits()));
    }

    private static String subnetChain(Family family) {
        return "to-subnet" + digit(family);
    }

    private static String lanChain(Family family) {
        return "to-lan" + digit(family);
    }

    private static int digit(Family family) {
        return family == Family.IPV4 ? 4 : 6;
    }

    private void add(String chain, NftMatch rule) {
        rules.add(new NftRule(chain, rule.steps()));
    }
}
