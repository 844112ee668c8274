package io.onlink.linux.nft;

import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import java.util.List;
import java.util.Map;

/** The chain that accepts the packets from {@link ContainerBridges}. The tables of the name server and of the source check have one each. */
public final class ContainerChain {
    public static final String NAME = "containers";

    private ContainerChain() {}

    public static List<NftRule> rules(ContainerBridges bridges) {
        return rules(bridges.trusted());
    }

    private static List<NftRule> rules(List<String> bridges) {
        return NftMatch.from(bridges, NftExpression.ACCEPT)
                .map(match -> new NftRule(NAME, match.steps()))
                .toList();
    }

    /**
     * Adds these bridges to the tables that have this chain. A runtime can create a bridge while no agent runs. Other bridges stay,
     * because a boot adds some before they exist.
     */
    public static void add(List<String> bridges) throws KernelException {
        NftTable wanted = new NftTable(List.of(), List.of(NAME), Map.of(), rules(bridges), Map.of());
        try (NetlinkConnection connection = OwnedTable.connect()) {
            for (String table : List.of(TableNames.DNS, TableNames.SOURCES)) {
                NftReader reader = new NftReader(connection, NftUapi.NFPROTO_INET, table, true);
                List<NftRule> missing = reader.hasChain(NAME) ? reader.missingRules(wanted, NAME) : List.of();
                if (!missing.isEmpty()) {
                    OwnedTable.transact(
                            connection,
                            table,
                            "update",
                            NftBatch.estimateBytes(missing),
                            batch -> missing.forEach(batch::rule));
                }
            }
        }
    }
}
