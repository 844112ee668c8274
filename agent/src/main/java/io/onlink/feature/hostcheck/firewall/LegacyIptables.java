package io.onlink.feature.hostcheck.firewall;

import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The filter table of iptables-legacy ({@code linux/netfilter_ipv4/ip_tables.h}). The kernel keeps it apart from
 * nftables.
 */
public final class LegacyIptables {
    private static final int IPT_SO_GET_INFO = 64;
    private static final int IPT_SO_GET_ENTRIES = 65;

    // struct ipt_getinfo
    private static final int INFO_BYTES = 84;
    private static final int INFO_SIZE = 80;

    // struct ipt_get_entries
    private static final int ENTRIES_SIZE = 32;
    private static final int ENTRIES = 40;

    // struct ipt_entry
    private static final int TARGET_OFFSET = 88;
    private static final int NEXT_OFFSET = 90;
    private static final int ENTRY_BYTES = 112;

    // struct xt_standard_target
    private static final int TARGET_NAME = 2;
    private static final int TARGET_NAME_BYTES = 29;
    private static final int TARGET_VERDICT = 32;
    private static final int DROP = -1;

    private LegacyIptables() {}

    /**
     * Whether the table drops any packets. False if it does not exist or cannot be read. Never asks the kernel for a
     * table that does not exist, because that would create it.
     */
    public static boolean drops() {
        if (!ProcFiles.hasLegacyFilter()) {
            return false;
        }
        int socket = LibC.socket(Uapi.AF_INET, Uapi.SOCK_DGRAM | Uapi.SOCK_CLOEXEC, 0);
        if (socket < 0) {
            return false;
        }
        try {
            ByteBuffer info = get(socket, IPT_SO_GET_INFO, INFO_BYTES, 0);
            if (info == null) {
                return false;
            }
            int size = info.getInt(INFO_SIZE);
            ByteBuffer table = get(socket, IPT_SO_GET_ENTRIES, ENTRIES + size, size);
            return table != null && drops(table, ENTRIES, ENTRIES + size);
        } finally {
            LibC.close(socket);
        }
    }

    private static @Nullable ByteBuffer get(int socket, int option, int bytes, int size) {
        LibC.Block value = new LibC.Block(bytes);
        value.buffer.put(0, "filter".getBytes(StandardCharsets.US_ASCII));
        if (size > 0) {
            value.buffer.putInt(ENTRIES_SIZE, size);
        }
        LibC.Block length = new LibC.Block(Integer.BYTES);
        length.buffer.putInt(0, bytes);
        return LibC.getsockopt(socket, Uapi.IPPROTO_IP, option, value, length) < 0 ? null : value.buffer;
    }

    /** Whether an entry has the verdict DROP or the target REJECT. */
    private static boolean drops(ByteBuffer table, int from, int to) {
        int entry = from;
        while (entry + ENTRY_BYTES <= to) {
            int target = entry + Short.toUnsignedInt(table.getShort(entry + TARGET_OFFSET));
            byte[] name = new byte[TARGET_NAME_BYTES];
            table.get(target + TARGET_NAME, name);
            String text = new String(name, StandardCharsets.US_ASCII).trim();
            if (text.equals("REJECT") || (text.isEmpty() && table.getInt(target + TARGET_VERDICT) == DROP)) {
                return true;
            }
            entry += Math.max(ENTRY_BYTES, Short.toUnsignedInt(table.getShort(entry + NEXT_OFFSET)));
        }
        return false;
    }
}
