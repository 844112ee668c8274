package io.onlink.feature.path;

import static io.onlink.linux.nft.NftMatch.ANY;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.feature.path.fallback.RelayKernel;
import io.onlink.feature.path.fallback.RelayedPair;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.nft.NftChain;
import io.onlink.linux.nft.NftElement;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftMatch;
import io.onlink.linux.nft.NftReader;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftSet;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.OwnedTable;
import io.onlink.linux.nft.TableNames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The table {@code inet onlink-relay}. It forwards the WireGuard packets of pairs, and keeps this host's own from being relayed twice.
 * The table stays when the agent ends. Not thread-safe.
 *
 * <p>The rules rewrite addresses without connection tracking. So either end can send first, and a deleted pair stops at once. The names of
 * the chains are the record of the pairs.
 */
public final class RelayTable implements RelayKernel {
    public static final String NAME = TableNames.RELAY;

    /** After the packet guard (-300), which accepts only packets for this node, and before connection tracking (-200). */
    private static final int PRIORITY = -250;

    private static final NftChain ARRIVING = new NftChain("arriving", NftUapi.NF_INET_PRE_ROUTING, PRIORITY);
    private static final NftChain LEAVING = new NftChain("leaving", NftUapi.NF_INET_POST_ROUTING, PRIORITY);
    private static final NftSet PORTS = new NftSet("ports", NftSet.Kind.CHAINS, NftSet.Key.PORT);
    private static final NftSet ENDS = new NftSet("ends", NftSet.Kind.PLAIN);
    private static final Pattern PAIR =
            Pattern.compile("pair-((?:[0-9]+\\.){3}[0-9]+)-((?:[0-9]+\\.){3}[0-9]+)-([0-9]{1,5})");

    // Offsets in the headers of IPv4 and UDP.
    private static final int SOURCE_AT = 12;
    private static final int DESTINATION_AT = 16;
    private static final int SOURCE_PORT_AT = 0;
    private static final int PORT_AT = 2;

    private static final NftExpression DESTINATION = NftMatch.destination(Family.IPV4);

    private final Ipv4 own;
    private final List<String> links;

    /**
     * Changes nothing.
     *
     * @param own this node's tunnel address
     * @param links on which packets of peers arrive; a final {@code +} stands for any ending
     */
    public RelayTable(Ipv4 own, List<String> links) {
        this.own = own;
        this.links = List.copyOf(links);
    }

    @Override
    public Set<RelayedPair> read() throws KernelException {
        try (NetlinkConnection connection = OwnedTable.connect()) {
            return new NftReader(connection, NftUapi.NFPROTO_INET, NAME, true)
                    .installed().chains().stream()
                            .flatMap(chain -> pair(chain).stream())
                            .collect(Collectors.toSet());
        } catch (KernelException e) {
            if (NftReader.isUnavailable(e)) {
                return Set.of();
            }
            throw e;
        }
    }

    /** The pair in a chain's name. Empty for other chains, also for one that another program has renamed. */
    static Optional<RelayedPair> pair(String chain) {
        Matcher name = PAIR.matcher(chain);
        try {
            return name.matches()
                    ? Optional.of(new RelayedPair(
                            Ipv4.parse(name.group(1)), Ipv4.parse(name.group(2)), Integer.parseInt(name.group(3))))
                    : Optional.empty();
        } catch (IllegalArgumentException renamed) {
            return Optional.empty();
        }
    }

    /** Most hosts never need the table, so none keeps a socket for it. */
    @Override
    public void write(Collection<RelayedPair> pairs) throws KernelException {
        try (NetlinkConnection connection = OwnedTable.connect()) {
            OwnedTable.of(connection, NAME).ensure(content(pairs));
        }
    }

    @Override
    public void delete() throws KernelException {
        remove();
    }

    /** Removes the table; returns whether there was one. */
    public static boolean remove() throws KernelException {
        return OwnedTable.remove(NAME);
    }

    private NftTable content(Collection<RelayedPair> pairs) {
        List<NftRule> rules = new ArrayList<>(arriving());
        rules.addAll(leaving());
        List<String> chains = new ArrayList<>();
        List<NftElement> ports = new ArrayList<>();
        Set<NftElement> ends = new LinkedHashSet<>();
        for (RelayedPair pair : pairs) {
            String chain = "pair-" + pair.one() + "-" + pair.other() + "-" + pair.port();
            chains.add(chain);
            ports.add(NftElement.of(bytes(pair.port()), chain));
            ends.addAll(List.of(
                    NftElement.of(pair.one().bytes(), ""),
                    NftElement.of(pair.other().bytes(), "")));
            rules.add(new NftRule(
                    chain, forward(pair.one(), pair.other(), pair.port()).steps()));
            rules.add(new NftRule(
                    chain, forward(pair.other(), pair.one(), pair.port()).steps()));
        }
        return new NftTable(
                List.of(ARRIVING, LEAVING), chains, Map.of(PORTS, ports, ENDS, List.copyOf(ends)), rules, Map.of());
    }

    private List<NftRule> arriving() {
        List<NftMatch> rules = new ArrayList<>();
        rules.add(ANY.named(NftUapi.NFT_META_IIFNAME, Device.RELAY_LINK).accept());
        for (String link : links) {
            NftMatch packets = is(relayPort(SOURCE_PORT_AT), DESTINATION, own);
            rules.add((link.equals("+") ? packets : packets.named(NftUapi.NFT_META_IIFNAME, link))
                    .then(NftExpression.loadPort(), NftExpression.jumpByMap(PORTS.name())));
        }
        return rules.stream()
                .map(rule -> new NftRule(ARRIVING.name(), rule.steps()))
                .toList();
    }

    /** The source changes only after the routing, which would refuse this host's own address. */
    private List<NftRule> leaving() {
        List<NftMatch> rules = new ArrayList<>();
        rules.add(relayPort(PORT_AT)
                .in(NftExpression.SOURCE, ENDS)
                .in(DESTINATION, ENDS)
                .then(NftExpression.constant(own.bytes()), NftExpression.storeAddress(SOURCE_AT)));
        // Two peers that are each other's relay would otherwise make a loop, in which each round adds a new TTL.
        for (int at : List.of(SOURCE_PORT_AT, PORT_AT)) {
            rules.add(is(relayPort(at), NftExpression.SOURCE, own)
                    .named(NftUapi.NFT_META_OIFNAME, Device.RELAY_LINK)
                    .then(NftExpression.DROP));
        }
        return rules.stream()
                .map(rule -> new NftRule(LEAVING.name(), rule.steps()))
                .toList();
    }

    private static NftMatch forward(Ipv4 from, Ipv4 to, int port) {
        return is(udp(), NftExpression.SOURCE, from)
                .then(NftExpression.noTrack())
                .then(NftExpression.constant(to.bytes()), NftExpression.storeAddress(DESTINATION_AT))
                .then(NftExpression.constant(bytes(port)), NftExpression.storePort(SOURCE_PORT_AT))
                .then(NftExpression.constant(bytes(Device.RELAY_PORT)), NftExpression.storePort(PORT_AT))
                .accept();
    }

    private static NftMatch udp() {
        return NftMatch.outer(new Outer(Outer.WIREGUARD.protocol(), 0));
    }

    /** UDP packets with the port of the relay link at this offset of their header. */
    private static NftMatch relayPort(int at) {
        return udp().then(
                        NftExpression.loadTransport(at, Short.BYTES),
                        NftExpression.compare(Comparison.EQ, HexFormat.of().formatHex(bytes(Device.RELAY_PORT))));
    }

    private static NftMatch is(NftMatch match, NftExpression field, Ipv4 address) {
        return match.then(field, NftExpression.compareAddress(Comparison.EQ, address));
    }

    private static byte[] bytes(int port) {
        return new byte[] {(byte) (port >> Byte.SIZE), (byte) port};
    }
}
