package io.onlink.linux.nft;

import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import java.util.List;

/** The chain that accepts the packets from {@link ContainerBridges}. The tables of the name server and of the source check have one each. */
public final class ContainerChain {
    public static final String NAME = "containers";

    private ContainerChain() {}

    public static List<NftRule> rules(ContainerBridges bridges) {
        return NftMatch.from(bridges.trusted(), NftExpression.ACCEPT)
                .map(match -> new NftRule(NAME, match.steps()))
                .toList();
    }

    /** Replaces the rules of this chain in the tables that exist. A runtime can create a bridge while no agent runs. */
    public static void update(ContainerBridges bridges) throws KernelException {
        List<NftRule> rules = rules(bridges);
        try (NetlinkConnection connection = OwnedTable.connect()) {
            for (String table : List.of(TableNames.DNS, TableNames.SOURCES)) {
                if (OwnedTable.of(connection, table).exists()) {
                    OwnedTable.transact(connection, table, "update", NftBatch.estimateBytes(rules), batch -> {
                        batch.start(NftUapi.NFT_MSG_DELRULE, 0).text(NftUapi.NFTA_RULE_CHAIN, NAME);
                        rules.forEach(batch::rule);
                    });
                }
            }
        }
    }
}
