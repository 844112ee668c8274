package io.onlink.linux.rtnetlink;

import io.onlink.base.error.Privileges;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkError;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The port on which the kernel decapsulates IPIP in UDP: generic netlink, {@code include/uapi/linux/fou.h}. */
final class UdpPorts implements AutoCloseable {
    private static final int FOU_CMD_ADD = 1;
    private static final int FOU_CMD_DEL = 2;
    private static final int FOU_CMD_GET = 3;
    private static final int FOU_ATTR_PORT = 1;
    private static final int FOU_ATTR_IPPROTO = 3;
    private static final int FOU_ATTR_TYPE = 4;
    private static final int FOU_ENCAP_DIRECT = 1;

    private final GenericFamily family;

    private UdpPorts(GenericFamily family) {
        this.family = family;
    }

    /** Null if the module fou is not loaded, or a security policy forbids generic netlink. Also null in a user namespace, whose root may open no such port ({@code GENL_ADMIN_PERM}). */
    static @Nullable UdpPorts open() {
        GenericFamily family = Privileges.read().userNamespace() ? null : GenericFamily.open("fou");
        return family == null ? null : new UdpPorts(family);
    }

    /** Our port, if it is open. */
    Set<Integer> ours() throws KernelException {
        int port = Outer.FOU.port();
        start(FOU_CMD_GET, port);
        return family.connection().execute(message -> null).isEmpty() ? Set.of(port) : Set.of();
    }

    /** Returns the kernel's error, or null. */
    @Nullable
    NetlinkError set(int port, boolean open) throws KernelException {
        start(open ? FOU_CMD_ADD : FOU_CMD_DEL, port)
                .u8(FOU_ATTR_IPPROTO, Outer.IPIP.protocol())
                .u8(FOU_ATTR_TYPE, FOU_ENCAP_DIRECT);
        return family.connection().execute(message -> null).get(0);
    }

    private MessageWriter start(int command, int port) {
        return family.start(family.connection().request(), command, 0).be16(FOU_ATTR_PORT, port);
    }

    @Override
    public void close() {
        family.connection().close();
    }
}
