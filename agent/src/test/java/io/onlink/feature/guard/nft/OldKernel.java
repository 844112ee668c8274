package io.onlink.feature.guard.nft;

import io.onlink.feature.guard.rules.OwnSources;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.nft.OwnedTable;
import io.onlink.linux.nft.TableNames;

/** Writes the check of sources as the agent does before Linux 5.19. */
public final class OldKernel {
    private OldKernel() {}

    public static void checkSources(String tunnel, OwnSources sources) throws KernelException {
        try (NetlinkConnection connection = OwnedTable.connect()) {
            OwnedTable.of(connection, TableNames.SOURCES).ensure(NftSourceLayout.PREROUTING.of(tunnel, sources));
        }
    }
}
