package io.onlink.linux.nft;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkSocket;
import io.onlink.linux.netlink.Uapi;
import java.util.Optional;
import java.util.function.Consumer;

/** A table of the family {@code inet} whose whole content belongs to the agent. The table stays when the agent ends. Not thread-safe. */
public final class OwnedTable {
    private final NftReader reader;
    private final Transactions transactions;

    /** Sends a transaction for this table, of at most {@code bytes} bytes. Throws if the kernel refuses it. */
    public interface Transactions {
        void send(long bytes, Consumer<NftBatch> change) throws KernelException;
    }

    /** Gives the content of a table that replaces the present one. It can continue the counters. */
    public interface Replacement {
        NftTable get() throws KernelException;
    }

    public OwnedTable(NftReader reader, Transactions transactions) {
        this.reader = reader;
        this.transactions = transactions;
    }

    /** A table whose transactions fit into the socket's usual buffer. */
    public static OwnedTable of(NetlinkConnection connection, String name) {
        return new OwnedTable(
                new NftReader(connection, NftUapi.NFPROTO_INET, name, true),
                (bytes, change) -> transact(connection, name, "write", bytes, change));
    }

    /** Connects to nf_tables in the calling thread's network namespace. */
    public static NetlinkConnection connect() throws KernelException {
        return new NetlinkConnection(() -> NetlinkConnection.connect(Uapi.NETLINK_NETFILTER));
    }

    /** The same for transactions of up to this many bytes. */
    public static NetlinkConnection connect(int bytes) throws KernelException {
        return new NetlinkConnection(() -> {
            NetlinkSocket socket = NetlinkConnection.connect(Uapi.NETLINK_NETFILTER);
            // A transaction must fit one datagram. A user namespace has only SO_SNDBUF, up to net.core.wmem_max.
            if (socket.option(Uapi.SOL_SOCKET, Uapi.SO_SNDBUFFORCE, bytes) < 0) {
                socket.option(Uapi.SOL_SOCKET, Uapi.SO_SNDBUF, bytes);
            }
            return socket;
        });
    }

    public static void transact(
            NetlinkConnection connection, String name, String verb, long bytes, Consumer<NftBatch> change)
            throws KernelException {
        Optional<NftBatch.Refusal> refusal = NftBatch.transact(connection, bytes, NftUapi.NFPROTO_INET, name, change);
        if (refusal.isPresent()) {
            throw refusal.get().error().toException(verb + " the nftables table inet " + name);
        }
    }

    /** False also if the kernel refuses to tell. The write that may follow has the better error. */
    public boolean exists() throws KernelException {
        try {
            return reader.exists();
        } catch (KernelException e) {
            if (NftReader.isUnavailable(e)) {
                return false;
            }
            throw e;
        }
    }

    /** Writes the table unless the kernel has exactly this content. Returns whether it was written. */
    public boolean ensure(NftTable content) throws KernelException {
        if (exists() && reader.has(content)) {
            return false;
        }
        write(content, false, () -> content);
        return true;
    }

    /**
     * Changes the table in place, because only that loses no packet. Replaces the table if it is missing, or if another program has changed it too much.
     *
     * @param intact whether the table is known to be as an agent wrote it. It is then not read again
     */
    public void write(NftTable content, boolean intact, Replacement replacement) throws KernelException {
        if (!(exists() && changeInPlace(reader.installed(), content) && (intact || reader.has(content)))) {
            NftTable whole = replacement.get();
            transactions.send(NftBatch.estimateBytes(content), batch -> batch.rewrite(whole));
        }
    }

    /** Changes a table whose content is known, without reading it. Returns false if the kernel refuses that. */
    public boolean change(NftTable from, NftTable to) {
        return changeInPlace(from.installed(), to);
    }

    private boolean changeInPlace(NftTable.Installed installed, NftTable content) {
        try {
            transactions.send(NftBatch.estimateBytes(installed, content), batch -> batch.refill(installed, content));
            return true;
        } catch (KernelException refused) {
            // If the old table is not the cause, its replacement fails with the same error.
            return false;
        }
    }

    /** Removes the table with this name; returns whether there was one. A kernel without nf_tables has none. */
    public static boolean remove(String name) throws KernelException {
        boolean exists = false;
        try (NetlinkConnection connection = connect()) {
            exists = of(connection, name).exists();
            if (exists) {
                transact(connection, name, "remove", NftBatch.FIXED_BYTES, NftBatch::delete);
            }
        } catch (KernelException e) {
            if (exists || !NftReader.isUnavailable(e)) {
                throw e;
            }
        }
        return exists;
    }
}
