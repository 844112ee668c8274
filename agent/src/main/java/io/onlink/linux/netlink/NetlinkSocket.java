package io.onlink.linux.netlink;

import io.onlink.linux.model.KernelException;
import java.nio.ByteOrder;

/** A netlink socket with a port ID assigned by the kernel. Not thread-safe, except {@link #port()}. */
public final class NetlinkSocket implements Datagrams {
    /** {@code sizeof(struct sockaddr_nl)}. */
    private static final int SOCKADDR_NL_BYTES = 12;

    /** {@code offsetof(struct sockaddr_nl, nl_pid)}. */
    private static final int NL_PID_OFFSET = 4;

    /** {@code offsetof(struct nlmsghdr, nlmsg_pid)}. */
    private static final int NLMSG_PID_OFFSET = 12;

    // From asm-generic/socket.h and linux/bpf_common.h.
    private static final int SO_ATTACH_FILTER = 26;
    private static final int BPF_LOAD_WORD = 0x20;
    private static final int BPF_JUMP_IF_EQUAL = 0x15;
    private static final int BPF_RETURN = 0x06;

    private final int fd;
    private final LibC.Block optionValue = new LibC.Block(16);
    private int port;
    private boolean closed;

    /** Wraps an open file descriptor. */
    public NetlinkSocket(int fd) {
        this.fd = fd;
    }

    /**
     * Opens an rtnetlink socket in the calling thread's network namespace.
     *
     * @param receiveBuffer in bytes. The kernel doubles it, and limits it to {@code net.core.rmem_max} without
     *     CAP_NET_ADMIN
     */
    public static NetlinkSocket open(int receiveBuffer) throws KernelException {
        return open(Uapi.NETLINK_ROUTE, receiveBuffer);
    }

    /** Opens a socket of a netlink family, such as NETLINK_NETFILTER. */
    public static NetlinkSocket open(int family, int receiveBuffer) throws KernelException {
        int fd = LibC.socket(Uapi.AF_NETLINK, Uapi.SOCK_RAW | Uapi.SOCK_CLOEXEC, family);
        if (fd < 0) {
            throw exception("open a netlink socket", fd);
        }
        NetlinkSocket socket = new NetlinkSocket(fd);
        try {
            socket.bind();
            if (socket.option(Uapi.SOL_SOCKET, Uapi.SO_RCVBUFFORCE, receiveBuffer) < 0) {
                check(
                        "set the netlink socket's receive buffer",
                        socket.option(Uapi.SOL_SOCKET, Uapi.SO_RCVBUF, receiveBuffer));
            }
            return socket;
        } catch (KernelException e) {
            socket.close();
            throw e;
        }
    }

    private void bind() throws KernelException {
        LibC.Block address = new LibC.Block(SOCKADDR_NL_BYTES);
        address.buffer.putShort(0, (short) Uapi.AF_NETLINK);
        check("bind a netlink socket", LibC.bind(fd, address, SOCKADDR_NL_BYTES));
        LibC.Block length = new LibC.Block(Integer.BYTES);
        length.buffer.putInt(0, SOCKADDR_NL_BYTES);
        check("read the netlink socket's port ID", LibC.getsockname(fd, address, length));
        port = address.buffer.getInt(NL_PID_OFFSET);
    }

    /** Rejects messages from other processes from now on. */
    public void connectToKernel() throws KernelException {
        LibC.Block address = new LibC.Block(SOCKADDR_NL_BYTES);
        address.buffer.putShort(0, (short) Uapi.AF_NETLINK);
        check("connect a netlink socket", LibC.connect(fd, address, SOCKADDR_NL_BYTES));
    }

    @Override
    public int port() {
        return port;
    }

    public int fd() {
        return fd;
    }

    /** Sets an integer socket option. Returns 0 or the negated errno. */
    public int option(int level, int option, int set) {
        optionValue.buffer.putInt(0, set);
        return LibC.setsockopt(fd, level, option, optionValue, Integer.BYTES);
    }

    /** Limits the time that a send or receive call may block. */
    void timeout(int seconds) throws KernelException {
        optionValue.buffer.putLong(0, seconds);
        optionValue.buffer.putLong(Long.BYTES, 0);
        check("set a timeout", LibC.setsockopt(fd, Uapi.SOL_SOCKET, Uapi.SO_RCVTIMEO, optionValue, 2 * Long.BYTES));
        check("set a timeout", LibC.setsockopt(fd, Uapi.SOL_SOCKET, Uapi.SO_SNDTIMEO, optionValue, 2 * Long.BYTES));
    }

    /** Lets the kernel drop the datagrams whose first message has this {@code nlmsg_pid} (socket(7), SO_ATTACH_FILTER). */
    public void ignore(int sender) throws KernelException {
        // struct sock_fprog, followed by its program. BPF loads words in network byte order.
        int start = 2 * Long.BYTES;
        LibC.Block filter = new LibC.Block(start + 4 * Long.BYTES);
        int loaded = ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? sender : Integer.reverseBytes(sender);
        filter.buffer
                .putShort(0, (short) 4)
                .putLong(Long.BYTES, filter.address + start)
                .position(start);
        instruction(filter, BPF_LOAD_WORD, 0, NLMSG_PID_OFFSET);
        instruction(filter, BPF_JUMP_IF_EQUAL, 1, loaded);
        instruction(filter, BPF_RETURN, 0, -1);
        instruction(filter, BPF_RETURN, 0, 0);
        check("filter a netlink socket", LibC.setsockopt(fd, Uapi.SOL_SOCKET, SO_ATTACH_FILTER, filter, start));
    }

    /** {@code struct sock_filter}. */
    private static void instruction(LibC.Block filter, int code, int skipIfTrue, int operand) {
        filter.buffer
                .putShort((short) code)
                .put((byte) skipIfTrue)
                .put((byte) 0)
                .putInt(operand);
    }

    public void join(int group) throws KernelException {
        check("join netlink group " + group, option(Uapi.SOL_NETLINK, Uapi.NETLINK_ADD_MEMBERSHIP, group));
    }

    @Override
    public void send(LibC.Block message, int length) throws KernelException {
        int sent = LibC.send(fd, message, length);
        while (sent == -Errno.EINTR) {
            sent = LibC.send(fd, message, length);
        }
        check("send to the kernel", sent);
    }

    @Override
    public int receive(LibC.Block into, int flags) {
        int length = LibC.receive(fd, into, flags | Uapi.MSG_TRUNC);
        while (length == -Errno.EINTR) {
            length = LibC.receive(fd, into, flags | Uapi.MSG_TRUNC);
        }
        return length;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            LibC.close(fd);
        }
    }

    private static void check(String what, int result) throws KernelException {
        if (result < 0) {
            throw exception(what, result);
        }
    }

    /** An exception for a system call that returned a negated errno: "cannot {@code what}: ERRNO, explanation". */
    public static KernelException exception(String what, int result) {
        String name = Errno.name(-result);
        return new KernelException("cannot " + what + ": " + name + ", " + Errno.meaning(-result), name);
    }
}
