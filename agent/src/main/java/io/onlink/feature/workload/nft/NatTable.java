package io.onlink.feature.workload.nft;

import static io.onlink.linux.nft.NftExpression.compareU32;
import static io.onlink.linux.nft.NftExpression.constant;
import static io.onlink.linux.nft.NftExpression.goTo;
import static io.onlink.linux.nft.NftExpression.jump;
import static io.onlink.linux.nft.NftExpression.loadSourceType;
import static io.onlink.linux.nft.NftExpression.masquerade;
import static io.onlink.linux.nft.NftExpression.sourceNat;
import static io.onlink.linux.nft.NftMatch.ANY;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.nft.Conntrack;
import io.onlink.linux.nft.NftBatch;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table {@code inet onlink-nat}, which translates source addresses at the edge of the mesh. Needs Linux 5.2. The table stays
 * when the agent ends. Not thread-safe.
 *
 * <ul>
 *   <li>Packets from this node's subnets keep their source inside the overlay, and are masqueraded outside it. The destination
 *       decides, not the outgoing link: the kernel translates a whole connection as it did the first packet, and that one takes the
 *       default route while a peer is away.
 *   <li>Packets that this host sends or port-forwards into the mesh get the tunnel's address. Other machines' packets keep theirs, so the
 *       peer's guard drops them: a neighbour of this host cannot enter the mesh.
 *   <li>Packets from the mesh to a LAN of this node are masqueraded, so that the LAN needs no route back. The LAN cannot
 *       begin a connection into the mesh.
 *   <li>A machine outside the mesh reaches the subnets only through published ports, as behind any NAT router.
 * </ul>
 */
public final class NatTable implements AutoCloseable {
    public static final String NAME = TableNames.NAT;

    /** Each forwarded packet passes this chain. */
    public static final NftChain FORWARDED = MssClamp.FORWARD;

    /** Before {@code srcnat} (100), which runtimes and firewalls use: only the first translation counts. */
    private static final int PRIORITY = 90;

    /** Enough for the largest {@link NatScope}. */
    private static final int MAX_TRANSACTION_BYTES = 1 << 20;

    private static final String BASE = "postrouting";
    private static final String FROM_SUBNET = "from_subnet";
    private static final String TO_OVERLAY = "to_overlay";
    private static final String TO_LAN = "to_lan";
    private static final String TO_REMOTE_LAN = "to_remote_lan";
    private static final String FROM_LAN = "from_lan";
    private static final String INTO_MESH = "into_mesh";
    private static final String AS_TUNNEL = "as_tunnel";
    private static final String INVALID = "untranslated";
    private static final String NOT_ESTABLISHED = "not_established";
    private static final String TO_SUBNET = "to_subnet";
    private static final String AT_BOOT = "at_boot";
    /** Before connection tracking, which gives replies to a published port their loopback address back. */
    private static final NftChain FROM_BRIDGE = new NftChain("from_bridge", NftUapi.NF_INET_PRE_ROUTING, -300);

    private static final Prefix LOOPBACK = Prefix.parse("127.0.0.0/8");
    /** {@code include/uapi/linux/rtnetlink.h}. */
    private static final int RTN_LOCAL = 2;

    private static final NftMatch DNAT = ANY.tracked(NftUapi.NFT_CT_STATUS, NftUapi.IPS_DST_NAT);

    private static final NftMatch LOCAL = ANY.then(loadSourceType(), compareU32(Comparison.EQ, RTN_LOCAL));

    /** With br_netfilter, packets between two ports of the bridge pass this table too. */
    public static final List<Prefix> NOT_ROUTED = List.of(
            Prefix.parse("224.0.0.0/4"),
            Prefix.parse("255.255.255.255/32"),
            Prefix.parse("fe80::/10"),
            Prefix.parse("ff00::/8"));

    private final NetlinkConnection connection;
    private final OwnedTable table;
    private final NatScope scope;
    private final NftTable content;

    /** Connects to nf_tables in the calling thread's network namespace. Changes nothing. */
    public NatTable(NatScope scope) throws KernelException {
        this(scope, NftTable.EMPTY);
    }

    /** The table also gets the sets and rules of {@code addition}. Those rules come first in their chains. */
    public NatTable(NatScope scope, NftTable addition) throws KernelException {
        this.scope = scope;
        connection = OwnedTable.connect(MAX_TRANSACTION_BYTES);
        table = OwnedTable.of(connection, NAME);
        content = content(
                Stream.concat(addition.rules().stream(), rules(scope).stream()).toList(), addition.sets());
    }

    /** Only chains with rules exist. Even an empty base chain costs each packet time. */
    private static NftTable content(List<NftRule> rules, Map<NftSet, List<NftElement>> sets) {
        Set<String> chains = rules.stream().map(NftRule::chain).collect(Collectors.toCollection(LinkedHashSet::new));
        // Rules lead there also on a host that has no subnet yet.
        chains.add(AS_TUNNEL);
        List<NftChain> baseChains = Stream.of(
                        new NftChain(BASE, "nat", NftUapi.NF_INET_POST_ROUTING, PRIORITY),
                        FROM_BRIDGE,
                        MssClamp.FORWARD,
                        MssClamp.INPUT)
                .filter(chain -> chains.contains(chain.name()))
                .toList();
        baseChains.forEach(chain -> chains.remove(chain.name()));
        return new NftTable(baseChains, List.copyOf(chains), sets, rules, Map.of());
    }

    private static List<NftRule> rules(NatScope scope) {
        List<NftRule> rules = new ArrayList<>();
        BiConsumer<String, NftMatch> add = (chain, match) -> rules.add(new NftRule(chain, match.steps()));
        addToLans(scope, add);
        addFromSubnets(scope, add);
        addIntoMesh(scope, add);
        addDrops(scope, add);
        rules.addAll(MssClamp.rules(DNAT, scope.links(), LOCAL));
        if (!scope.bridge().isEmpty()) {
            // With route_localnet on the bridge, workloads could otherwise reach the services on this host's loopback.
            NftMatch fromBridge = ANY.named(NftUapi.NFT_META_IIFNAME, scope.bridge());
            add.accept(FROM_BRIDGE.name(), to(fromBridge, LOOPBACK).then(NftExpression.DROP));
            add.accept(
                    FROM_BRIDGE.name(),
                    within(fromBridge, NftMatch.source(Family.IPV4, 0), LOOPBACK)
                            .then(NftExpression.DROP));
        }
        return rules;
    }

    /** The kernel translates no packet that fits no tracked connection, such as a late FIN. It would leave with its inner address. */
    private static void addDrops(NatScope scope, BiConsumer<String, NftMatch> add) {
        String forward = MssClamp.FORWARD.name();
        // Packets of established connections pay for only one rule.
        add.accept(
                forward,
                ANY.tracked(NftUapi.NFT_CT_STATE, NftUapi.NF_CT_STATE_NEW | NftUapi.NF_CT_STATE_INVALID)
                        .then(jump(NOT_ESTABLISHED)));
        addToSubnets(scope, add);
        if (scope.links().isEmpty()) {
            // Until the agent has written its routes, packets for the mesh would follow the default route.
            scope.subnets()
                    .forEach(subnet ->
                            add.accept(NOT_ESTABLISHED, to(ANY, subnet).accept()));
            scope.subnets()
                    .forEach(subnet -> add.accept(NOT_ESTABLISHED, from(subnet).then(jump(AT_BOOT))));
            scope.overlay()
                    .forEach(prefix -> add.accept(AT_BOOT, to(ANY, prefix).then(NftExpression.DROP)));
        }
        add.accept(
                NOT_ESTABLISHED,
                ANY.tracked(NftUapi.NFT_CT_STATE, NftUapi.NF_CT_STATE_INVALID).then(goTo(INVALID)));
        Stream.concat(scope.overlay().stream(), NOT_ROUTED.stream())
                .forEach(prefix -> add.accept(INVALID, to(ANY, prefix).accept()));
        for (String link : scope.tunnels()) {
            scope.lans()
                    .forEach(lan -> add.accept(
                            INVALID,
                            to(ANY.named(NftUapi.NFT_META_IIFNAME, link), lan).then(NftExpression.DROP)));
        }
        scope.tunnels().forEach(link -> add.accept(INVALID, through(link).accept()));
        scope.subnets().forEach(subnet -> add.accept(INVALID, from(subnet).then(NftExpression.DROP)));
    }

    private static void addToSubnets(NatScope scope, BiConsumer<String, NftMatch> add) {
        NftExpression admit = NftExpression.verdict(NftUapi.NFT_RETURN, "");
        scope.subnets()
                .forEach(subnet -> add.accept(NOT_ESTABLISHED, to(ANY, subnet).then(jump(TO_SUBNET))));
        NftMatch.from(scope.entrances().links(), admit).forEach(match -> add.accept(TO_SUBNET, match));
        add.accept(TO_SUBNET, DNAT.then(admit));
        scope.entrances()
                .sources()
                .forEach(prefix -> add.accept(TO_SUBNET, from(prefix).then(admit)));
        add.accept(TO_SUBNET, ANY.then(NftExpression.DROP));
    }

    private static void addToLans(NatScope scope, BiConsumer<String, NftMatch> add) {
        for (Prefix lan : scope.lans()) {
            add.accept(BASE, to(from(lan), lan).accept());
            add.accept(BASE, to(ANY, lan).then(jump(TO_LAN)));
        }
        if (!scope.lans().isEmpty()) {
            scope.mesh().forEach(prefix -> add.accept(TO_LAN, from(prefix).then(masquerade())));
        }
    }

    private static void addFromSubnets(NatScope scope, BiConsumer<String, NftMatch> add) {
        // A pod that reaches itself through IPVS needs the masquerading of kube-proxy, but has no DNAT status.
        scope.subnets()
                .forEach(subnet -> add.accept(BASE, to(from(subnet), subnet).accept()));
        scope.subnets().forEach(subnet -> add.accept(BASE, from(subnet).then(goTo(FROM_SUBNET))));
        scope.overlay()
                .forEach(prefix -> add.accept(FROM_SUBNET, to(ANY, prefix).then(goTo(TO_OVERLAY))));
        // Without a gateway, the default route may lead to such a LAN.
        scope.remoteLans()
                .forEach(prefix -> add.accept(FROM_SUBNET, to(ANY, prefix).then(jump(TO_REMOTE_LAN))));
        if (!scope.remoteLans().isEmpty()) {
            scope.links()
                    .forEach(link -> add.accept(TO_REMOTE_LAN, through(link).then(jump(TO_OVERLAY))));
        }
        NOT_ROUTED.forEach(prefix -> add.accept(FROM_SUBNET, to(ANY, prefix).accept()));
        add.accept(FROM_SUBNET, ANY.then(masquerade()));
        // Published ports and Kubernetes services need their own masquerading when a container connects to itself.
        add.accept(TO_OVERLAY, DNAT.accept());
        for (Family family : Family.values()) {
            NftExpression keep = sourceNat(NftMatch.protocol(family));
            add.accept(TO_OVERLAY, ANY.of(family).then(NftMatch.source(family, 0), keep));
        }
    }

    private static void addIntoMesh(NatScope scope, BiConsumer<String, NftMatch> add) {
        scope.links().forEach(link -> add.accept(BASE, through(link).then(goTo(INTO_MESH))));
        add.accept(INTO_MESH, DNAT.then(goTo(AS_TUNNEL)));
        add.accept(INTO_MESH, LOCAL.then(goTo(AS_TUNNEL)));
        NftMatch.from(scope.containers().names(), goTo(AS_TUNNEL)).forEach(match -> add.accept(INTO_MESH, match));
        // Peers admit the addresses of a LAN from its gateway. Only the first packet of a connection passes this chain.
        scope.lans().forEach(lan -> add.accept(INTO_MESH, from(lan).then(goTo(FROM_LAN))));
        if (!scope.lans().isEmpty()) {
            scope.mesh().forEach(prefix -> add.accept(FROM_LAN, to(ANY, prefix).then(NftExpression.DROP)));
        }
        // An address leaves the routes of a LAN when its host joins the mesh. The kernel then ends a masqueraded flow,
        // but not one with a fixed source, and gossip with that host would keep the tunnel's address.
        scope.remoteLans().forEach(lan -> add.accept(AS_TUNNEL, to(ANY, lan).then(masquerade())));
        for (Prefix prefix : scope.overlay()) {
            prefix.family().among(scope.subnets()).stream()
                    .limit(1)
                    .forEach(own -> add.accept(
                            AS_TUNNEL,
                            to(ANY, prefix)
                                    .then(
                                            constant(own.tunnelAddress().bytes()),
                                            sourceNat(NftMatch.protocol(prefix.family())))));
        }
    }

    private static NftMatch through(String link) {
        return ANY.named(NftUapi.NFT_META_OIFNAME, link);
    }

    private static NftMatch from(Prefix prefix) {
        return within(ANY, NftMatch.source(prefix.family(), 0), prefix);
    }

    private static NftMatch to(NftMatch match, Prefix prefix) {
        return within(match, NftMatch.destination(prefix.family()), prefix);
    }

    private static NftMatch within(NftMatch match, NftExpression address, Prefix prefix) {
        return match.of(prefix.family()).within(address, prefix);
    }

    /**
     * Writes the table unless the kernel has exactly this one. Connections are not interrupted.
     *
     * @return whether it was written
     */
    public boolean ensure() throws KernelException {
        try {
            return table.ensure(content);
        } catch (KernelException e) {
            throw explained(e);
        }
    }

    /**
     * Makes the table apply to flows that began before it. The kernel keeps its first decision as long as packets come, also if
     * they get no reply.
     *
     * @return the number of flows without an answer that the kernel has forgotten
     */
    public int restartUnanswered() throws KernelException {
        return Conntrack.deleteUnanswered(connection, scope::concerns);
    }

    /** The same for the flows to these destinations, which may have begun on the default route. */
    public int restartUnanswered(Set<Prefix> destinations) throws KernelException {
        return Conntrack.deleteUnanswered(
                connection,
                (source, destination) ->
                        Prefix.of(destination, destination.family().bits()).isWithin(destinations));
    }

    /** Whether Podman has rules in a table of its own, as it has from netavark 1.16 on. */
    public boolean seesPodman() throws KernelException {
        return new NftReader(connection, NftUapi.NFPROTO_INET, "netavark", true).exists();
    }

    /** Whether the packet guard has a table. That table then keeps workloads from this host's loopback too. */
    public static boolean seesGuard() throws KernelException {
        try (NetlinkConnection connection = OwnedTable.connect()) {
            return new NftReader(connection, NftUapi.NFPROTO_IPV4, TableNames.GUARD, true).exists();
        } catch (KernelException e) {
            if (NftReader.isUnavailable(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Fails if the kernel would refuse the table. Changes nothing. */
    public void probe() throws KernelException {
        try {
            OwnedTable.transact(connection, NAME + "-trial", "write", NftBatch.estimateBytes(content), batch -> {
                batch.rewrite(content);
                batch.delete();
            });
        } catch (KernelException e) {
            throw explained(e);
        }
    }

    /** Removes the table; returns whether there was one. */
    public static boolean remove() throws KernelException {
        return OwnedTable.remove(NAME);
    }

    /** False also if the kernel refuses to tell. */
    public boolean exists() throws KernelException {
        return table.exists();
    }

    private static KernelException explained(KernelException refusal) {
        return Set.of("ENOENT", "EOPNOTSUPP").contains(refusal.errno())
                ? new KernelException(
                        "this kernel has no NAT for nftables; run 'modprobe -a nft_chain_nat nft_nat nft_masq nft_ct nft_fib_inet',"
                                + " or install the kernel's extra modules",
                        refusal.errno())
                : refusal;
    }

    @Override
    public void close() {
        connection.close();
    }
}
