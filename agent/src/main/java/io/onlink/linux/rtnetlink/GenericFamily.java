package io.onlink.linux.rtnetlink;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A connection to one family of generic netlink ({@code include/uapi/linux/genetlink.h}).
 *
 * @param id the message type that the kernel has given the family
 */
record GenericFamily(NetlinkConnection connection, int id) {
    /** {@code sizeof(struct genlmsghdr)}. */
    static final int HEADER_BYTES = 4;

    private static final int NETLINK_GENERIC = 16;
    private static final int GENL_ID_CTRL = 16;
    private static final int CTRL_CMD_GETFAMILY = 3;
    private static final int CTRL_ATTR_FAMILY_ID = 1;
    private static final int CTRL_ATTR_FAMILY_NAME = 2;

    /** Null if the kernel neither has the family nor loads a module for it, or a security policy forbids generic netlink. */
    static @Nullable GenericFamily open(String name) {
        NetlinkConnection connection = null;
        try {
            connection = new NetlinkConnection(() -> NetlinkConnection.connect(NETLINK_GENERIC));
            connection
                    .request()
                    .start(GENL_ID_CTRL, 0)
                    .bytes(CTRL_CMD_GETFAMILY, 1, 0, 0)
                    .text(CTRL_ATTR_FAMILY_NAME, name);
            NetlinkConnection.Answer<Integer> family = connection.ask(message -> {
                AttributeReader attributes = message.attributes(HEADER_BYTES);
                return attributes.find(CTRL_ATTR_FAMILY_ID) ? attributes.u16At(0) : null;
            });
            if (!family.values().isEmpty()) {
                return new GenericFamily(connection, family.values().get(0));
            }
        } catch (KernelException e) {
            LoggerFactory.getLogger(GenericFamily.class).debug("{} is not available: {}", name, e.text());
        }
        if (connection != null) {
            connection.close();
        }
        return null;
    }

    /** Starts a message with a command of version 1. */
    MessageWriter start(MessageWriter writer, int command, int flags) {
        return writer.start(id, flags).bytes(command, 1, 0, 0);
    }
}
