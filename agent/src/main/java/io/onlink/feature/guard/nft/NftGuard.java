package io.onlink.feature.guard.nft;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.guard.rules.CarrierTable;
import io.onlink.feature.guard.rules.DroppedSource;
import io.onlink.feature.guard.rules.Guard;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.guard.rules.GuardDiff;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.rules.GuardedHost;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.feature.guard.rules.OwnSources;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.NetlinkSocket;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.nft.LinkTable;
import io.onlink.linux.nft.NftBatch;
import io.onlink.linux.nft.NftElement;
import io.onlink.linux.nft.NftReader;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.OwnedTable;
import io.onlink.linux.nft.TableNames;
import io.onlink.linux.rtnetlink.KernelMonitor;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The packet guard in nftables: the table {@code ip onlink} for plain IPIP, {@code inet onlink} while other carriers
 * are in use, and {@code inet onlink-sources} for packets into the mesh. Written over netlink, so the nft command is not needed.
 *
 * <p>Requires Linux 5.7 with nf_tables for IPv4, for counters in elements. The table has no
 * owner process, so it stays when the agent ends.
 */
public final class NftGuard implements Guard {
    /** Name of this back end in the setting {@code guard} and in metrics. */
    public static final String BACKEND = "nftables";

    /** Name of both tables. */
    public static final String TABLE = TableNames.GUARD;

    /** Table that {@link #probe} creates and deletes in one transaction. No packet ever passes it. */
    private static final String PROBE_TABLE = "onlink-trial";

    private static final int MEBIBYTE = 1024 * 1024;

    /**
     * Longest transaction in bytes, enough for about 13,000 peers with one subnet each. The launcher allows 16 MiB
     * outside the Java heap.
     */
    public static final int MAX_TRANSACTION_BYTES = 12 * MEBIBYTE;

    /** Attempts to read the table while it changes. */
    private static final int READ_ATTEMPTS = 5;

    /** Room for notifications, in bytes. The kernel doubles it. */
    private static final int NOTIFICATION_BUFFER_BYTES = 1024 * 1024;

    private final String tunnel;
    private final NetlinkConnection connection;
    private final NftReader reader;
    private final NftReader carrierReader;

    /** A separate connection for {@link #counts} and {@link #droppedSources}, which other threads call. */
    private final NetlinkConnection countsConnection;

    private NftLayout layout;
    private @Nullable Cached cached;
    private @Nullable CachedCarriers cachedCarriers;
    private @Nullable CachedSources cachedSources;
    private NftSourceLayout sourceLayout = NftSourceLayout.FORWARD;

    /** The last counters of the carriers' table after its removal, so that the sums do not fall. Guarded by this. */
    private GuardCounts removedCounts = GuardCounts.NONE;

    /**
     * The table as read at an nf_tables generation. It is unchanged as long as the kernel reports the same generation.
     */
    private record Cached(int generation, InstalledGuard reading) {}

    /** The same for the table of the carriers. */
    private record CachedCarriers(int generation, CarrierTable table) {}

    /** The same for the table of this host's sources. */
    private record CachedSources(int generation, OwnSources sources) {}

    NftGuard(String tunnel, NetlinkConnection connection, NetlinkConnection countsConnection) {
        this.tunnel = tunnel;
        this.layout = NftLayout.of(tunnel, GuardedHost.UNKNOWN);
        this.connection = connection;
        this.reader = new NftReader(connection, NftUapi.NFPROTO_IPV4, TABLE, false);
        this.carrierReader = new NftReader(connection, NftUapi.NFPROTO_INET, TABLE, false);
        this.countsConnection = countsConnection;
    }

    /**
     * Connects to nf_tables in the calling thread's network namespace. Changes nothing.
     *
     * @param tunnel name of the tunnel link
     */
    public static NftGuard open(String tunnel) throws KernelException {
        NetlinkConnection connection = OwnedTable.connect(MAX_TRANSACTION_BYTES);
        try {
            return new NftGuard(tunnel, connection, OwnedTable.connect(MAX_TRANSACTION_BYTES));
        } catch (KernelException e) {
            connection.close();
            throw e;
        }
    }

    /** Creates the complete table under another name and deletes it, in one transaction. */
    @Override
    public void probe() throws KernelException {
        transact("test the packet guard", NftBatch.FIXED_BYTES, NftUapi.NFPROTO_IPV4, PROBE_TABLE, batch -> {
            new GuardBatch(batch).rewrite(layout, GuardTable.EMPTY);
            batch.delete();
        });
    }

    @Override
    public String backend() {
        return BACKEND;
    }

    @Override
    public void fitTo(GuardedHost host) {
        layout = NftLayout.of(tunnel, host);
    }

    @Override
    public boolean renewRules() {
        try {
            transact(
                    "update the packet guard",
                    NftBatch.FIXED_BYTES,
                    NftUapi.NFPROTO_IPV4,
                    TABLE,
                    batch -> new GuardBatch(batch).renew(layout));
            return true;
        } catch (KernelException refused) {
            // Parts of the table are missing. The rewrite that follows reports any other cause.
            return false;
        }
    }

    @Override
    public InstalledGuard read() throws KernelException {
        int before = reader.generation();
        if (cached != null && cached.generation() == before) {
            return cached.reading();
        }
        cached = null;
        InstalledGuard last = null;
        for (int attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
            InstalledGuard reading = new GuardReader(reader).read(layout);
            int after = reader.generation();
            // Other programs may change their tables all the time. Two equal readings show that the guard's table is
            // stable.
            if (after == before || reading.equals(last)) {
                cached = new Cached(before, reading);
                return reading;
            }
            last = reading;
            before = after;
        }
        throw new KernelException(
                "the packet guard changed during each of " + READ_ATTEMPTS + " readings; the next pass tries again",
                "EINTR");
    }

    @Override
    public void apply(GuardChange change) throws KernelException {
        Cached before = cached;
        if (change instanceof GuardChange.Rewrite rewrite) {
            GuardTable table = rewrite.table();
            transact(
                    "write the packet guard",
                    GuardBatch.estimateBytes(table),
                    NftUapi.NFPROTO_IPV4,
                    TABLE,
                    batch -> new GuardBatch(batch).rewrite(layout, table));
        } else if (change instanceof GuardChange.Update update && !update.isNothing()) {
            GuardTable current = (before == null ? read() : before.reading()).table();
            GuardTable target = GuardDiff.after(current, update);
            transact(
                    "update the packet guard",
                    GuardBatch.estimateBytes(target, update),
                    NftUapi.NFPROTO_IPV4,
                    TABLE,
                    batch -> new GuardBatch(batch).update(current, target, update));
        } else {
            return;
        }
        GuardTable old = before == null ? GuardTable.EMPTY : before.reading().table();
        InstalledGuard written = InstalledGuard.intact(GuardDiff.after(old, change));
        int generation = reader.generation();
        // The generation grew by one, which was our transaction. So no other program changed anything in between.
        cached = before != null && generation == before.generation() + 1 ? new Cached(generation, written) : null;
        if (cachedCarriers != null && generation == cachedCarriers.generation() + 1) {
            cachedCarriers = new CachedCarriers(generation, cachedCarriers.table());
        }
    }

    @Override
    public boolean coversCarriers() {
        return true;
    }

    @Override
    public boolean hasCarriers(CarrierTable table) throws KernelException {
        CachedCarriers asked = new CachedCarriers(reader.generation(), table);
        if (asked.equals(cachedCarriers)) {
            return true;
        }
        boolean same = readsAs(table);
        if (!same) {
            // A dump can skip elements while the kernel resizes their set, so a difference must show twice.
            same = readsAs(table);
        }
        cachedCarriers = same ? asked : null;
        return same;
    }

    private boolean readsAs(CarrierTable table) throws KernelException {
        return table.rules().isEmpty()
                ? !carrierReader.exists()
                : carrierReader.has(NftCarrierLayout.of(tunnel, table));
    }

    /** Synchronized, so that {@link #counts} never reports more than the new table starts with. */
    @Override
    public synchronized void replaceCarriers(CarrierTable table) throws KernelException {
        int before = reader.generation();
        if (table.rules().isEmpty()) {
            GuardCounts counts = carrierCounts(true);
            changeCarriers(NftBatch.FIXED_BYTES, NftBatch::delete);
            removedCounts = counts;
        } else {
            boolean intact = cachedCarriers != null && cachedCarriers.generation() == before;
            NftTable content = NftCarrierLayout.of(tunnel, table);
            new OwnedTable(carrierReader, this::changeCarriers)
                    .write(content, intact, () -> NftCarrierLayout.counting(content, carrierCounts(true)));
            removedCounts = GuardCounts.NONE;
        }
        int generation = reader.generation();
        cachedCarriers = generation == before + 1 ? new CachedCarriers(generation, table) : null;
        if (cached != null && generation == cached.generation() + 1) {
            cached = new Cached(generation, cached.reading());
        }
    }

    private void changeCarriers(long bytes, Consumer<NftBatch> change) throws KernelException {
        transact("update the packet guard's table inet " + TABLE, bytes, NftUapi.NFPROTO_INET, TABLE, change);
    }

    @Override
    public boolean checkSources(OwnSources sources) throws KernelException {
        CachedSources asked = new CachedSources(reader.generation(), sources);
        if (asked.equals(cachedSources)) {
            return false;
        }
        // A refused table is not sent again in each pass, because the kernel would run modprobe each time.
        cachedSources = asked;
        try {
            return OwnedTable.of(connection, TableNames.SOURCES).ensure(sourceLayout.of(tunnel, sources));
        } catch (KernelException e) {
            if (!e.errno().equals("EOPNOTSUPP") || sourceLayout == NftSourceLayout.PREROUTING) {
                throw e;
            }
            sourceLayout = NftSourceLayout.PREROUTING;
            cachedSources = null;
            return checkSources(sources);
        }
    }

    @Override
    public synchronized void remove() throws KernelException {
        if (OwnedTable.of(connection, TableNames.SOURCES).exists()) {
            OwnedTable.transact(connection, TableNames.SOURCES, "remove", NftBatch.FIXED_BYTES, NftBatch::delete);
        }
        if (!hasCarriers(CarrierTable.NONE)) {
            replaceCarriers(CarrierTable.NONE);
        }
        removedCounts = GuardCounts.NONE;
        cached = null;
        if (read().standing() != InstalledGuard.Standing.ABSENT) {
            transact("remove the packet guard", NftBatch.FIXED_BYTES, NftUapi.NFPROTO_IPV4, TABLE, NftBatch::delete);
        }
        cached = null;
    }

    private void transact(String what, long bytes, int family, String table, Consumer<NftBatch> content)
            throws KernelException {
        if (bytes > MAX_TRANSACTION_BYTES) {
            throw new KernelException(
                    "cannot " + what + ": its peers and subnets need " + bytes / MEBIBYTE + " MiB, more than the "
                            + MAX_TRANSACTION_BYTES / MEBIBYTE
                            + " MiB of a transaction; reduce the subnets in the mesh, or run 'onlink set guard=off'",
                    "EMSGSIZE");
        }
        Optional<NftBatch.Refusal> refusal = NftBatch.transact(connection, bytes, family, table, content);
        if (refusal.isPresent()) {
            NetlinkError why = refusal.get().error();
            if (why.errno() == Errno.ENOENT && table.equals(PROBE_TABLE)) {
                // Everything that the test refers to is in the same transaction.
                String module = moduleFor(refusal.get().type());
                throw new KernelException(
                        "the kernel module " + module + " is missing; run 'modprobe " + module
                                + "', or install the kernel's extra modules",
                        Errno.name(why.errno()));
            }
            throw why.toException(what + " in nf_tables");
        }
    }

    /** The module that a message needs. Newer kernels have these two built in. */
    private static String moduleFor(int type) {
        return switch (type) {
            case NftUapi.NFT_MSG_NEWRULE -> "nft_objref";
            case NftUapi.NFT_MSG_NEWOBJ, NftUapi.NFT_MSG_NEWSET -> "nft_counter";
            default -> "nf_tables";
        };
    }

    @Override
    public synchronized GuardCounts counts(boolean peers) throws KernelException {
        return new GuardReader(new NftReader(countsConnection, NftUapi.NFPROTO_IPV4, TABLE, true))
                .counts(peers)
                .plus(carrierCounts(peers))
                .plus(new GuardReader(new NftReader(countsConnection, NftUapi.NFPROTO_INET, TableNames.SOURCES, true))
                        .counts(false));
    }

    @Override
    public synchronized long tableHandle() throws KernelException {
        return new NftReader(countsConnection, NftUapi.NFPROTO_IPV4, TABLE, true).handle();
    }

    private synchronized GuardCounts carrierCounts(boolean peers) throws KernelException {
        // Changes of other tables must not make a replacement fail.
        NftReader carriers = new NftReader(countsConnection, NftUapi.NFPROTO_INET, TABLE, false);
        return carriers.exists()
                ? new GuardReader(carriers).counts(peers)
                : new GuardCounts(removedCounts.dropped(), peers ? removedCounts.peers() : Map.of());
    }

    @Override
    public synchronized Set<DroppedSource> droppedSources() throws KernelException {
        Set<DroppedSource> sources = new HashSet<>();
        NftReader reader = new NftReader(countsConnection, NftUapi.NFPROTO_IPV4, TABLE, true);
        boolean reversed =
                ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN && new GuardReader(reader).hasMarksInHostOrder();
        for (NftElement e : reader.elements(NftLayout.STRAYS.name())) {
            Ipv4 inner = reversed ? new Ipv4(Integer.reverseBytes(e.inner().bits())) : e.inner();
            sources.add(new DroppedSource(e.outer(), inner));
        }
        return sources;
    }

    /** Calls {@code changed} on a separate thread when another program changes the guard's table, or when the access rules change. */
    @Override
    public Watch watch(Runnable changed) throws KernelException {
        KernelMonitor monitor = KernelMonitor.start(
                port -> port == connection.port() || LinkTable.writesThrough(port),
                new ChangeListener(changed),
                NftGuard::openMonitorSocket,
                NftGuard::concernsTable);
        return monitor::close;
    }

    /** A notification starts with the name of its table, except those of a new generation. */
    private static boolean concernsTable(MessageReader message) throws NetlinkException {
        if (message.type() == NftUapi.NFT_MSG_NEWGEN) {
            return false;
        }
        AttributeReader attributes = message.attributes(NftUapi.NFGENMSG_BYTES);
        return attributes.next()
                && attributes.type() == NftUapi.NFTA_TABLE
                && Set.of(TABLE, TableNames.SOURCES, TableNames.ACCESS, TableNames.TRANSIT, TableNames.NICS)
                        .contains(attributes.text(NftUapi.MAX_NAME_BYTES));
    }

    private static NetlinkSocket openMonitorSocket() throws KernelException {
        NetlinkSocket socket = NetlinkSocket.open(Uapi.NETLINK_NETFILTER, NOTIFICATION_BUFFER_BYTES);
        try {
            socket.join(NftUapi.NFNLGRP_NFTABLES);
            return socket;
        } catch (KernelException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Treats lost notifications and errors like a change. While notifications cannot be received, the periodic resync
     * finds changes.
     */
    public record ChangeListener(Runnable onChange) implements KernelMonitor.Listener {
        @Override
        public void changed() {
            onChange.run();
        }

        @Override
        public void overrun() {
            onChange.run();
        }

        @Override
        public void failed(String reason) {
            onChange.run();
        }
    }

    @Override
    public void close() {
        connection.close();
        synchronized (this) {
            countsConnection.close();
        }
    }
}
