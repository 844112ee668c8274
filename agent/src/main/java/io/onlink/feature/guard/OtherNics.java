package io.onlink.feature.guard;

import static io.onlink.linux.nft.NftMatch.ANY;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.Protection;
import io.onlink.core.route.plan.LinkPlan;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Outer;
import io.onlink.linux.nft.LinkTable;
import io.onlink.linux.nft.NftChain;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftMatch;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftSet;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.TableNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Drops tunnel packets that arrive from another network of this host, unless the route to their sender leads there.
 * The packet guard knows a peer only by its source address, which a machine in any network could forge.
 *
 * <p>It also drops IPIP for a private address that would leave with a public address of this host, as it does along a
 * public default route when the private network fails. Such a packet is not encrypted, and no peer would accept it.
 *
 * <p>A host with one NIC and no such address gets no table, and so pays nothing. The loop's thread writes the table,
 * and any thread may call {@link #describe}.
 */
public final class OtherNics implements Protection, Subsystem {
    /** Older kernels check a reverse path only at this hook. */
    private static final NftChain ARRIVING = new NftChain("arriving", NftUapi.NF_INET_PRE_ROUTING, -310);

    /** This chain follows source NAT, which may give a packet the node IP. */
    private static final NftChain LEAVING = new NftChain("leaving", NftUapi.NF_INET_POST_ROUTING, 300);

    private static final List<Prefix> PRIVATE = Stream.of(
                    "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "169.254.0.0/16", "192.0.2.0/24")
            .map(Prefix::parse)
            .toList();

    private static final String WRONG_SOURCE = "wrong_source";
    private static final String WRONG_NIC = "wrong_nic";
    private static final NftSet NICS = new NftSet("nics", NftSet.Kind.PLAIN, NftSet.Key.LINK);
    private static final NftSet DROPPED = new NftSet("dropped", NftSet.Kind.LATELY, NftSet.Key.LINK);
    private static final NftExpression INPUT = NftExpression.loadMeta(NftUapi.NFT_META_IIFNAME);

    private final LinkTable table = new LinkTable(TableNames.NICS);
    private final TunnelSettings links;
    private final boolean wanted;
    private volatile List<String> nics = List.of();
    private volatile Optional<String> failure = Optional.empty();

    /** Whether a pass of this run has installed the protections of all routes. */
    private boolean hasProtectedRoutes;

    private record Layout(Ipv4 nodeIp, List<String> nics, List<Ipv4> publicIps) implements LinkTable.Layout {
        @Override
        public NftTable content() {
            List<NftRule> rules = new ArrayList<>();
            NftMatch wrong = ANY.in(INPUT, NICS)
                    .of(Family.IPV4)
                    .in(NftMatch.destination(Family.IPV4), Prefix.of(nodeIp, Family.IPV4.bits()))
                    .then(NftExpression.loadReversePath(), NftExpression.compareU32(Comparison.EQ, 0));
            List<NftChain> hooks = new ArrayList<>();
            if (!nics.isEmpty()) {
                hooks.add(ARRIVING);
                rules.add(new NftRule(
                        ARRIVING.name(),
                        wrong.then(NftExpression.goTo(WRONG_NIC)).steps()));
            }
            if (!publicIps.isEmpty()) {
                hooks.add(LEAVING);
            }
            for (Outer outer : Outer.ALL) {
                NftMatch tunnel = NftMatch.outer(outer);
                rules.add(new NftRule(
                        WRONG_NIC,
                        tunnel.then(INPUT, NftExpression.addToSet(DROPPED.name()))
                                .steps()));
                rules.add(new NftRule(WRONG_NIC, tunnel.then(NftExpression.DROP).steps()));
            }
            for (Ipv4 address : publicIps) {
                NftMatch sent = NftMatch.outer(Outer.IPIP)
                        .in(NftMatch.source(Family.IPV4, 0), Prefix.of(address, Family.IPV4.bits()));
                rules.add(new NftRule(
                        LEAVING.name(),
                        sent.then(NftExpression.goTo(WRONG_SOURCE)).steps()));
            }
            for (Prefix range : PRIVATE) {
                NftMatch inside = NftMatch.family(Family.IPV4).in(NftMatch.destination(Family.IPV4), range);
                rules.add(new NftRule(
                        WRONG_SOURCE, inside.then(NftExpression.DROP).steps()));
            }
            return new NftTable(
                    hooks,
                    List.of(WRONG_NIC, WRONG_SOURCE),
                    Map.of(NICS, LinkTable.elements(nics), DROPPED, List.of()),
                    rules,
                    Map.of());
        }
    }

    /** With {@code guarded}, the guard of nftables is in use. */
    public OtherNics(Config config, TunnelSettings links, boolean guarded) {
        this.links = links;
        this.wanted = guarded && config.guard() != Config.PacketGuard.OFF;
    }

    @Override
    public void follow(Dump dump) {
        nics = wanted ? otherNics(dump) : List.of();
        if (!hasProtectedRoutes
                && links.nodeIp().crossesInternet()
                && !dump.table().routes().stream()
                        .allMatch(route -> route.gateway().crossesInternet())) {
            // The earlier run may have had a private node IP. Its table stays until IPsec policies cover its routes.
            return;
        }
        List<Ipv4> publicIps = wanted && !links.nodeIp().crossesInternet() ? publicIps(dump) : List.of();
        boolean isNeeded = !nics.isEmpty() || !publicIps.isEmpty();
        try {
            if (table.keep(
                    Optional.of(new Layout(links.nodeIp(), nics, publicIps)).filter(any -> isNeeded))) {
                failure = Optional.empty();
            }
        } catch (KernelException e) {
            failure = Optional.of(e.text());
        }
    }

    @Override
    public void narrow(Plan plan) {
        hasProtectedRoutes = true;
    }

    private static List<Ipv4> publicIps(Dump dump) {
        return dump.links().stream()
                .flatMap(link -> link.addresses().stream())
                .map(Link.Address::local)
                .filter(Ipv4::crossesInternet)
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Returns the links to networks other than the underlay. A second NIC in the underlay's network does not count,
     * because Linux answers ARP there too. With the node IP on loopback, packets may rightly come from any side.
     */
    private List<String> otherNics(Dump dump) {
        Link underlay = LinkPlan.underlay(dump, links).orElse(null);
        if (underlay == null || underlay.isHostOnly()) {
            return List.of();
        }
        return dump.links().stream()
                .filter(link -> !link.addresses().isEmpty()
                        && !link.isHostOnly()
                        && link.tunnel().device().isEmpty()
                        && !List.of(links.tunnel(), links.bridge()).contains(link.name())
                        && !ContainerBridges.isPrivate(link.name())
                        && link.networks().noneMatch(network -> network.contains(links.nodeIp())))
                .map(Link::name)
                .toList();
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        failure.ifPresent(text -> to.problem(Code.GUARD.note((nics.isEmpty()
                        ? "IPIP packets can leave with a public source"
                        : "tunnel packets with a forged source can enter through " + Problem.some(nics))
                + ": " + text)));
        List<String> from = to.wantsDrops() && !nics.isEmpty() ? table.linksIn(DROPPED) : List.of();
        if (!from.isEmpty()) {
            to.problem(Code.GUARD_DROPS
                    .note("the packet guard drops tunnel packets on " + Problem.some(from)
                            + ", because the route to their sender leads elsewhere")
                    .advise("if a peer sends them, route its node IP through that link"));
        }
    }

    @Override
    public void close() {
        table.close();
    }
}
