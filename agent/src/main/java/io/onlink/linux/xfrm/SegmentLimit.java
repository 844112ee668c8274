package io.onlink.linux.xfrm;

import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.Uapi;
import io.onlink.route.KernelException;
import java.util.Collection;

/**
 * Sets {@code gso_max_segs 1} on tunnel links, so that they split large TCP packets before they encapsulate them.
 *
 * <p>With esp4_offload, the kernel splits them after encapsulation and corrupts them (seen on Linux 6.1). That code may
 * be built in without a trace in /sys, or be loaded just before any key change, so the limit does not depend on it.
 */
public final class SegmentLimit implements AutoCloseable {
    /** GSO_MAX_SEGS, the kernel's default. */
    private static final int UNLIMITED = 65_535;

    private static final int IFINFOMSG_BYTES = 16;

    private final NetlinkConnection connection;

    private SegmentLimit(NetlinkConnection connection) {
        this.connection = connection;
    }

    public static SegmentLimit open() throws KernelException {
        return new SegmentLimit(NetlinkConnection.open());
    }

    /** Sets or removes the limit. Links that do not exist are skipped. */
    public void set(Collection<String> links, boolean limited) throws KernelException {
        for (String link : links) {
            MessageWriter out = connection.request().start(Uapi.RTM_NEWLINK, 0);
            Structs.zeros(out, IFINFOMSG_BYTES);
            out.text(Uapi.IFLA_IFNAME, link).u32(XfrmUapi.IFLA_GSO_MAX_SEGS, limited ? 1 : UNLIMITED);
            NetlinkError error = connection.execute(answer -> null).get(0);
            if (error != null && error.errno() != Errno.ENODEV) {
                throw error.toException("set gso_max_segs of " + link);
            }
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
