package io.onlink.feature.access;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.nft.NftBatch;
import io.onlink.linux.nft.NftReader;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.OwnedTable;
import io.onlink.linux.nft.TableNames;
import io.onlink.observe.metrics.CounterTotals;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads and writes the table {@code inet onlink-access}. The table stays when the agent ends. Not thread-safe. */
public final class AccessTable implements AutoCloseable {
    /** Enough for 50,000 subnets in all sets together. The packet guard may need the rest of the memory outside the Java heap. */
    private static final int MAX_TRANSACTION_BYTES = 3584 * 1024;

    private final NetlinkConnection connection;
    private final NftReader reader;
    private final OwnedTable table;
    private final CounterTotals<String> totals = new CounterTotals<>();

    /** Null if the kernel may have something else. */
    private @Nullable NftTable written;

    /** The generation of nf_tables at which the kernel was last seen with that content. */
    private OptionalInt checkedAt = OptionalInt.empty();

    /** Connects in the calling thread's network namespace. Changes nothing. */
    AccessTable() throws KernelException {
        connection = OwnedTable.connect(MAX_TRANSACTION_BYTES);
        reader = reader(connection);
        table = new OwnedTable(reader, (bytes, change) -> send(TableNames.ACCESS, bytes, change));
    }

    /** Changes of other tables do not make it fail. */
    static NftReader reader(NetlinkConnection connection) {
        return new NftReader(connection, NftUapi.NFPROTO_INET, TableNames.ACCESS, false);
    }

    /** Writes the table without any peer. It replaces the table of a saved firewall, whose subnets may have other owners now. */
    public static void writeAtBoot(AccessPolicy policy) throws KernelException {
        try (AccessTable table = new AccessTable()) {
            table.write(AccessLayout.of(policy, Map.of()));
        }
    }

    /** Fails if the kernel would refuse the table. Changes nothing. */
    public static void probe(AccessPolicy policy) throws KernelException {
        NftTable content = AccessLayout.of(policy, Map.of());
        try (AccessTable table = new AccessTable()) {
            table.send(TableNames.ACCESS + "-trial", NftBatch.estimateBytes(content), batch -> {
                batch.rewrite(content);
                batch.delete();
            });
        }
    }

    public static boolean exists() throws KernelException {
        try (NetlinkConnection own = OwnedTable.connect()) {
            return reader(own).exists();
        }
    }

    /** Whether the table denies packets. An emptied table does not, and neither does one of the mode count. */
    public static boolean denies() throws KernelException {
        try (NetlinkConnection own = OwnedTable.connect()) {
            NftReader reader = reader(own);
            return reader.hasRules(AccessLayout.DROP.chain(), List.of(AccessLayout.DROP))
                    || reader.rules(BootScript.CHAIN).containsKey(BootScript.CHAIN);
        }
    }

    /** Removes the table; returns whether there was one. */
    public static boolean remove() throws KernelException {
        return OwnedTable.remove(TableNames.ACCESS);
    }

    /** The packets that no rule has allowed since the table was created. Any thread. */
    static long denied() throws KernelException {
        try (NetlinkConnection own = OwnedTable.connect()) {
            return reader(own).counters().getOrDefault(AccessLayout.COUNTER, 0L);
        }
    }

    /** Whether another program has changed or deleted what this object has written. */
    boolean wasChanged() throws KernelException {
        OptionalInt generation = OptionalInt.of(reader.generation());
        boolean changed = written != null && !generation.equals(checkedAt) && !has(written);
        written = changed ? null : written;
        checkedAt = generation;
        return changed;
    }

    /** A dump can skip elements while the kernel resizes their set, so a difference must show each time. */
    private boolean has(NftTable content) throws KernelException {
        for (int attempt = 0; attempt < 3; attempt++) {
            if (reader.has(content)) {
                return true;
            }
        }
        return false;
    }

    void write(NftTable content) throws KernelException {
        NftTable before = written;
        written = null;
        if (before == null || !table.change(before, content)) {
            table.write(content, true, () -> content);
            if (!has(content)) {
                table.write(content, false, () -> content);
            }
        }
        written = content;
        // The total begins with the first reading of a table, so that reading must not wait for a scrape.
        followDenied(reader);
    }

    /** Returns the packets that no rule has allowed since this object first wrote the table. Any thread. */
    long deniedTotal() throws KernelException {
        try (NetlinkConnection own = OwnedTable.connect()) {
            return followDenied(reader(own));
        }
    }

    private long followDenied(NftReader from) throws KernelException {
        synchronized (totals) {
            return totals.follow(from.handle(), from.counters()).getOrDefault(AccessLayout.COUNTER, 0L);
        }
    }

    /** Adds the missing rules that select packets, and keeps the former ones. Returns false if the kernel has no table that allows this. */
    boolean widenSelection(NftTable content) {
        try {
            List<NftRule> missing = reader.missingRules(content, AccessLayout.ARRIVING.name());
            if (!missing.isEmpty()) {
                send(TableNames.ACCESS, NftBatch.estimateBytes(content), batch -> missing.forEach(batch::rule));
            }
            return true;
        } catch (KernelException refused) {
            return false;
        }
    }

    private void send(String name, long bytes, Consumer<NftBatch> change) throws KernelException {
        if (bytes > MAX_TRANSACTION_BYTES) {
            throw new KernelException(
                    "the names in the access rules cover too many subnets for one transaction; use fewer different patterns in allow",
                    "EMSGSIZE");
        }
        try {
            OwnedTable.transact(connection, name, "write", bytes, change);
        } catch (KernelException e) {
            throw Set.of("ENOENT", "EOPNOTSUPP").contains(e.errno())
                    ? new KernelException(
                            e.text() + "; access rules need two kernel modules: modprobe -a nft_ct nft_fib_inet",
                            e.errno())
                    : e;
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
