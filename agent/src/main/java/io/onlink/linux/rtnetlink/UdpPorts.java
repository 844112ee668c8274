package io.onlink.linux.rtnetlink;

import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.route.KernelException;
import io.onlink.route.Outer;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The port on which the kernel decapsulates IPIP in UDP: generic netlink, {@code include/uapi/linux/fou.h}. */
final class UdpPorts implements AutoCloseable {
    private static final int NETLINK_GENERIC = 16;
    private static final int GENL_ID_CTRL = 16;
    private static final int GENLMSGHDR_BYTES = 4;
    private static final int CTRL_CMD_GETFAMILY = 3;
    private static final int CTRL_ATTR_FAMILY_ID = 1;
    private static final int CTRL_ATTR_FAMILY_NAME = 2;
    private static final int FOU_CMD_ADD = 1;
    private static final int FOU_CMD_DEL = 2;
    private static final int FOU_CMD_GET = 3;
    private static final int FOU_ATTR_PORT = 1;
    private static final int FOU_ATTR_IPPROTO = 3;
    private static final int FOU_ATTR_TYPE = 4;
    private static final int FOU_ENCAP_DIRECT = 1;

    private final NetlinkConnection connection;
    private final int family;

    private UdpPorts(NetlinkConnection connection, int family) {
        this.connection = connection;
        this.family = family;
    }

    /** Null if the module fou is not loaded, or a security policy forbids generic netlink. */
    static @Nullable UdpPorts open() {
        NetlinkConnection connection = null;
        try {
            connection = new NetlinkConnection(() -> NetlinkConnection.connect(NETLINK_GENERIC));
            connection
                    .request()
                    .start(GENL_ID_CTRL, 0)
                    .bytes(CTRL_CMD_GETFAMILY, 1, 0, 0)
                    .text(CTRL_ATTR_FAMILY_NAME, "fou");
            NetlinkConnection.Answer<Integer> family = connection.ask(message -> {
                AttributeReader attributes = message.attributes(GENLMSGHDR_BYTES);
                return attributes.find(CTRL_ATTR_FAMILY_ID) ? attributes.u16At(0) : null;
            });
            if (!family.values().isEmpty()) {
                return new UdpPorts(connection, family.values().get(0));
            }
        } catch (KernelException e) {
            LoggerFactory.getLogger(UdpPorts.class).debug("IPIP in UDP is not available: {}", e.text());
        }
        if (connection != null) {
            connection.close();
        }
        return null;
    }

    /** Our port, if it is open. */
    Set<Integer> ours() throws KernelException {
        int port = Outer.FOU.port();
        start(FOU_CMD_GET, port);
        return connection.execute(message -> null).isEmpty() ? Set.of(port) : Set.of();
    }

    /** Returns the kernel's error, or null. */
    @Nullable
    NetlinkError set(int port, boolean open) throws KernelException {
        start(open ? FOU_CMD_ADD : FOU_CMD_DEL, port)
                .u8(FOU_ATTR_IPPROTO, Outer.IPIP.protocol())
                .u8(FOU_ATTR_TYPE, FOU_ENCAP_DIRECT);
        return connection.execute(message -> null).get(0);
    }

    private MessageWriter start(int command, int port) {
        return connection.request().start(family, 0).bytes(command, 1, 0, 0).be16(FOU_ATTR_PORT, port);
    }

    @Override
    public void close() {
        connection.close();
    }
}
