package io.onlink.feature.names;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.workload.Network;
import io.onlink.feature.workload.NetworkRules;
import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.nft.ContainerChain;
import io.onlink.linux.nft.DropLog;
import io.onlink.linux.nft.NftChain;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftMatch;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.OwnedTable;
import io.onlink.linux.nft.TableNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The table {@code inet onlink-dns}, which keeps the name server from the underlay. Linux accepts a packet for any of its addresses on
 * any link (RFC 1122 section 3.3.4.2).
 */
public final class ResolverTable {
    private static final NftChain INPUT = new NftChain("input", NftUapi.NF_INET_LOCAL_IN, 0);
    private static final String PORT = "port-53";
    private static final String QUERY = "query";
    private static final List<Outer> DNS = List.of(new Outer(17, 53), new Outer(6, 53));

    private ResolverTable() {}

    /** Writes the table unless the kernel has exactly this one. */
    public static void ensure(Config config, Ip tunnelAddress, ContainerBridges bridges) throws KernelException {
        List<NftRule> rules = new ArrayList<>();
        // All packets for this host pass the base chain, so it has only the cheapest test.
        NftMatch port53 = NftMatch.ANY.then(NftExpression.loadPort(), NftExpression.compare(Comparison.EQ, "0035"));
        rules.add(
                new NftRule(INPUT.name(), port53.then(NftExpression.goTo(PORT)).steps()));
        for (Ip address : List.of(Network.RESOLVER, tunnelAddress)) {
            for (Outer port : DNS) {
                NftMatch query = NftMatch.outer(port)
                        .within(NftMatch.destination(Family.IPV4), Prefix.of(address, Family.IPV4.bits()));
                rules.add(
                        new NftRule(PORT, query.then(NftExpression.goTo(QUERY)).steps()));
            }
        }
        Stream<NftMatch> links = Stream.concat(Stream.of("lo"), NetworkRules.ownLinks(config).stream())
                .map(link -> NftMatch.ANY.named(NftUapi.NFT_META_IIFNAME, link));
        // Such packets arrive on the underlay. An answer to a forged source goes into the mesh.
        Stream<NftMatch> direct = Family.IPV4.among(config.overlay()).stream()
                .filter(any -> config.carriers().direct() == CarrierSettings.Direct.AUTO)
                .map(prefix -> NftMatch.family(Family.IPV4).within(NftMatch.source(Family.IPV4, 0), prefix));
        Stream.concat(links, direct)
                .forEach(match -> rules.add(new NftRule(QUERY, match.accept().steps())));
        rules.add(new NftRule(QUERY, List.of(NftExpression.jump(ContainerChain.NAME))));
        rules.add(new NftRule(QUERY, DropLog.add(Family.IPV4).steps()));
        rules.add(new NftRule(QUERY, List.of(NftExpression.DROP)));
        rules.addAll(ContainerChain.rules(bridges));
        try (NetlinkConnection connection = OwnedTable.connect()) {
            OwnedTable.of(connection, TableNames.DNS)
                    .ensure(new NftTable(
                            List.of(INPUT),
                            List.of(PORT, QUERY, ContainerChain.NAME),
                            DropLog.sets(),
                            rules,
                            Map.of()));
        }
    }
}
