package io.onlink.linux.nft;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a table that lists links by name, and that only some hosts need. While nothing changes, a host with the table
 * pays one request for each call, and a host without it pays none. Not thread-safe, except {@link #linksIn}.
 */
public final class LinkTable implements AutoCloseable {
    /** The transaction for a host with some thousand links fits into this many bytes. */
    private static final int MAX_TRANSACTION_BYTES = 1 << 20;

    /** These are the netlink ports through which this process writes such tables. */
    private static final Set<Integer> PORTS = ConcurrentHashMap.newKeySet();

    private final String name;
    private @Nullable NetlinkConnection connection;

    /** The kernel was last compared with this layout, at that generation of nftables. */
    private @Nullable Layout compared;

    private int generation;
    private boolean removed;

    /** Describes a table. Equal layouts have the same content. */
    public interface Layout {
        NftTable content();
    }

    public LinkTable(String name) {
        this.name = name;
    }

    /**
     * Writes the table with this layout, or removes it if there is none. A refused write is tried again only when the
     * layout or the firewall has changed.
     *
     * @return whether the kernel's table was looked at
     */
    public boolean keep(Optional<? extends Layout> wanted) throws KernelException {
        if (wanted.isEmpty()) {
            compared = null;
            if (!removed) {
                OwnedTable.remove(name);
                removed = true;
            }
            return true;
        }
        removed = false;
        if (connection == null) {
            connection = OwnedTable.connect(MAX_TRANSACTION_BYTES);
            PORTS.add(connection.port());
        }
        int before = generation;
        generation = new NftReader(connection, NftUapi.NFPROTO_INET, name, true).generation();
        if (generation == before && wanted.get().equals(compared)) {
            return false;
        }
        compared = wanted.get();
        OwnedTable.of(connection, name).ensure(wanted.get().content());
        return true;
    }

    /** Returns whether a notification from this netlink port is about such a table's own update. Any thread may ask. */
    public static boolean writesThrough(int port) {
        return PORTS.contains(port);
    }

    /** Returns the elements of a set with these links. */
    public static List<NftElement> elements(List<String> links) {
        return links.stream().map(link -> NftElement.ofLink(link, "")).toList();
    }

    /** Returns the sorted names of the links in a set of the kernel's table, or none if that cannot be read. */
    public List<String> linksIn(NftSet set) {
        try (NetlinkConnection own = OwnedTable.connect()) {
            return new NftReader(own, NftUapi.NFPROTO_INET, name, false)
                    .elements(set.name()).stream()
                            .map(element -> HexFormat.of().parseHex(element.key()))
                            .map(key -> new String(key, StandardCharsets.UTF_8).replace("\0", ""))
                            .sorted()
                            .toList();
        } catch (KernelException e) {
            return List.of();
        }
    }

    @Override
    public void close() {
        if (connection != null) {
            PORTS.remove(connection.port());
            connection.close();
        }
    }
}
