package io.onlink.feature.guard.nft;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.mesh.Advertisement;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.GuardDiff;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.rules.GuardedHost;
import io.onlink.feature.guard.rules.Tables;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.nft.NftBatch;
import io.onlink.linux.nft.NftUapi;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the estimated with the actual size of transactions. */
class NftBatchTest {
    private static final GuardTable NONE = GuardTable.EMPTY;

    /** Writes into a buffer of exactly the estimated size. */
    private static int written(long bytes, Consumer<NftBatch> content) {
        MessageWriter writer =
                new MessageWriter(ByteBuffer.allocate((int) bytes).order(ByteOrder.nativeOrder()));
        NftBatch batch = new NftBatch(writer, NftUapi.NFPROTO_IPV4, NftGuard.TABLE);
        content.accept(batch);
        batch.end();
        return writer.length();
    }

    private static GuardChange.Update update(GuardTable is, GuardTable then) {
        return (GuardChange.Update) GuardDiff.narrow(is, then);
    }

    @Test
    void largeMeshFitsOneTransaction() {
        for (GuardTable many : List.of(Tables.ofPeers(2800, Advertisement.MAX_SUBNETS), Tables.ofPeers(13_000))) {
            assertThat(GuardBatch.estimateBytes(many)).isLessThanOrEqualTo(NftGuard.MAX_TRANSACTION_BYTES);
            assertThat(GuardBatch.estimateBytes(many, update(NONE, many)))
                    .isLessThanOrEqualTo(NftGuard.MAX_TRANSACTION_BYTES);
        }
    }

    /** Peers with one prefix each need the most bytes per prefix. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 20})
    void batchFitsTheEstimatedSize(int prefixes) {
        GuardTable many = Tables.ofPeers(20_000 / prefixes, prefixes);
        GuardTable others = GuardTable.of(
                Tables.ofPeers(40_000 / prefixes, prefixes)
                        .pairs()
                        .tailSet(many.pairs().last()),
                List.of());
        assertThat(written(
                        GuardBatch.estimateBytes(many),
                        batch -> new GuardBatch(batch).rewrite(NftLayout.of("tunl0", GuardedHost.UNKNOWN), many)))
                .isPositive();
        GuardChange.Update change = update(many, others);
        assertThat(written(
                        GuardBatch.estimateBytes(others, change),
                        batch -> new GuardBatch(batch).update(many, others, change)))
                .isPositive();
    }
}
