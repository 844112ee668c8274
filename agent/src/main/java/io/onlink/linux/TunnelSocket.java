package io.onlink.linux;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.NetlinkSocket;
import io.onlink.linux.netlink.Uapi;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * A UDP socket on the tunnel's IPv4 or IPv6 address. If it is bound to a link, it sends and receives through that only.
 *
 * <p>It never fragments and ignores the kernel's path MTU (IP_PMTUDISC_PROBE, ip(7)), because the prober measures that
 * MTU. It reports ICMP errors together with the destination they concern (IP_RECVERR).
 *
 * <p>Not thread-safe, except {@link #close()}.
 */
public final class TunnelSocket implements AutoCloseable {
    /** Bytes read of each datagram. Of a longer datagram only its length is reported. */
    public static final int HEAD_BYTES = 64;

    /** Datagrams and errors read per call of {@link #receive}, so that a flood cannot block the calling thread. */
    private static final int MAX_BATCH = 256;

    /** {@code sizeof(struct sockaddr_in6)}. The kernel accepts this length for IPv4 too. */
    private static final int SOCKADDR_IN_BYTES = 28;

    /** {@code sizeof(struct msghdr)} and offsets in it, on 64-bit processors. */
    private static final int MSGHDR_BYTES = 56;

    private static final int MSG_NAMELEN = 8;
    private static final int MSG_CONTROLLEN = 40;

    private static final int CONTROL_BYTES = 128;

    /** Offset of {@code struct sock_extended_err} in the control buffer, after {@code struct cmsghdr}. */
    private static final int EXTENDED_ERROR = 16;

    private final Ip address;
    final int fd;

    private final LibC.Block peerAddress = new LibC.Block(SOCKADDR_IN_BYTES);
    private final LibC.Block payload;
    private final LibC.Block iovec = new LibC.Block(16);
    private final LibC.Block control = new LibC.Block(CONTROL_BYTES);
    private final LibC.Block message = new LibC.Block(MSGHDR_BYTES);

    private final LibC.Block option = new LibC.Block(Uapi.IFNAMSIZ);
    private boolean closed;
    private int ecn;

    /** Receives datagrams and ICMP errors. */
    public interface Listener {
        /** Called for a datagram with its first bytes, at most {@value #HEAD_BYTES}, and its full length. */
        void datagram(Ip from, byte[] head, int length);

        /** Called when the destination host reports that no process listens on the port (ECONNREFUSED). */
        void refused(Ip to, int port);

        /** Called when the destination host itself sends another error, as its firewall does with "administratively prohibited". */
        void rejected(Ip to, int port);

        /**
         * Called when an ICMP error reports the largest packet that can be forwarded to the destination, in
         * bytes.
         */
        void tooBig(Ip to, int mtu);
    }

    private TunnelSocket(Ip address, int fd, int maxLength) {
        this.address = address;
        this.fd = fd;

        this.payload = new LibC.Block(Math.max(HEAD_BYTES, maxLength));
        message.buffer.putLong(0, peerAddress.address);
        message.buffer.putLong(16, iovec.address);
        message.buffer.putLong(24, 1);
        iovec.buffer.putLong(0, payload.address);
    }

    /**
     * The local end of the socket.
     *
     * @param tunnel name of the tunnel link; empty for all links
     * @param address address of that link
     * @param port UDP port, for sending and receiving
     */
    public record Place(String tunnel, Ip address, int port) {}

    /**
     * Opens a socket in the calling thread's network namespace.
     *
     * @param maxLength length of the longest datagram to be sent, in bytes
     * @throws KernelException if the link or its address is missing, or the port is in use
     */
    public static TunnelSocket open(Place place, int maxLength) throws KernelException {
        int fd = LibC.socket(Uapi.af(place.address().family()), Uapi.SOCK_DGRAM | Uapi.SOCK_CLOEXEC, 0);
        if (fd < 0) {
            throw NetlinkSocket.exception("open a UDP socket", fd);
        }

        TunnelSocket socket = new TunnelSocket(place.address(), fd, maxLength);
        try {
            socket.configure(place);
            return socket;
        } catch (KernelException e) {
            socket.close();
            throw e;
        }
    }

    private void configure(Place place) throws KernelException {
        int bound = bindToLink(fd, place.tunnel());
        if (bound < 0) {
            throw bindFailure(place.tunnel(), bound);
        }
        if (address.family() == Family.IPV4) {
            check("forbid fragmentation", set(Uapi.IPPROTO_IP, Uapi.IP_MTU_DISCOVER, Uapi.IP_PMTUDISC_PROBE));
            check("enable ICMP errors", set(Uapi.IPPROTO_IP, Uapi.IP_RECVERR, 1));
        } else {
            check("ignore the path MTU", set(Uapi.IPPROTO_IPV6, Uapi.IPV6_MTU_DISCOVER, Uapi.IP_PMTUDISC_PROBE));
            check("forbid fragmentation", set(Uapi.IPPROTO_IPV6, Uapi.IPV6_DONTFRAG, 1));
            check("enable ICMP errors", set(Uapi.IPPROTO_IPV6, Uapi.IPV6_RECVERR, 1));
        }
        writeAddress(place.address(), place.port());
        check(
                "bind UDP port " + place.port() + " of " + place.address(),
                LibC.bind(fd, peerAddress, SOCKADDR_IN_BYTES));
    }

    private int set(int level, int name, int value) {
        return set(fd, level, name, value);
    }

    private int set(int socket, int level, int name, int value) {
        option.buffer.putInt(0, value);
        return LibC.setsockopt(socket, level, name, option, Integer.BYTES);
    }

    /** Sets the ECN field (RFC 3168 section 5) for the next calls of {@link #send}: 0 to 3. */
    public void ecn(int codepoint) throws KernelException {
        if (codepoint != ecn) {
            check(
                    "set the ECN field",
                    address.family() == Family.IPV4
                            ? set(Uapi.IPPROTO_IP, Uapi.IP_TOS, codepoint)
                            : set(Uapi.IPPROTO_IPV6, Uapi.IPV6_TCLASS, codepoint));
            ecn = codepoint;
        }
    }

    private int bindToLink(int socket, String name) {
        byte[] link = name.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(link.length, Uapi.IFNAMSIZ - 1);
        option.buffer.put(0, link, 0, length);
        return LibC.setsockopt(socket, Uapi.SOL_SOCKET, Uapi.SO_BINDTODEVICE, option, length);
    }

    /**
     * Sends a datagram of at most {@value #HEAD_BYTES} bytes by the best route through a link, from any port. An IPv6 source
     * need not be on a link. After any error it is lost.
     */
    public void sendThrough(String link, Ip from, Ip to, int port, byte[] bytes) {
        int socket = LibC.socket(Uapi.af(address.family()), Uapi.SOCK_DGRAM | Uapi.SOCK_CLOEXEC, 0);
        if (socket < 0) {
            return;
        }
        if (!from.equals(address)) {
            set(socket, Uapi.IPPROTO_IP, Uapi.IP_FREEBIND, 1);
        }
        writeAddress(from, 0);
        if (bindToLink(socket, link) >= 0 && LibC.bind(socket, peerAddress, SOCKADDR_IN_BYTES) >= 0) {
            trySend(socket, to, port, bytes, bytes.length);
        }
        LibC.close(socket);
    }

    /**
     * Explains why a socket cannot be bound to a link. Before Linux 5.7 (commit c427bfec18f2) that needs CAP_NET_RAW.
     */
    public static KernelException bindFailure(String link, int result) {
        if (result != -Errno.EPERM) {
            return NetlinkSocket.exception("bind to the link " + link, result);
        }
        return new KernelException(
                "cannot bind to the link " + link + ": EPERM, before Linux 5.7 that requires CAP_NET_RAW too; grant it",
                Errno.name(Errno.EPERM));
    }

    private void writeAddress(Ip to, int port) {
        peerAddress
                .buffer
                .put(0, new byte[SOCKADDR_IN_BYTES])
                .putShort(0, (short) Uapi.af(to.family()))
                .put(2, (byte) (port >>> 8))
                .put(3, (byte) port)
                .put(addressOffset(), to.bytes());
    }

    /** Offset of {@code sin_addr} or {@code sin6_addr}. */
    private int addressOffset() {
        return address.family() == Family.IPV4 ? 4 : 8;
    }

    private int readPort() {
        int port = peerAddress.buffer.getShort(2) & 0xffff;
        return ByteOrder.nativeOrder() == ByteOrder.BIG_ENDIAN ? port : Short.reverseBytes((short) port) & 0xffff;
    }

    private Ip readAddress() {
        byte[] bytes = new byte[address.family().bits() / 8];
        peerAddress.buffer.get(addressOffset(), bytes);
        return Ip.of(bytes);
    }

    /**
     * Sends a datagram of the given length: {@code head}, followed by zeros. A datagram that the network rejects is
     * lost without an exception.
     *
     * @throws KernelException if the socket can no longer be used, because its link or address was deleted
     */
    public void send(Ip to, int port, byte[] head, int length) throws KernelException {
        int sent = trySend(fd, to, port, head, length);
        if (sent < 0 && sent != -Errno.EAGAIN) {
            // An ICMP error for an earlier packet may be reported here. It is also in the error queue, so send again.
            sent = trySend(fd, to, port, head, length);
        }
        if (sent == -Errno.ENODEV || sent == -Errno.EADDRNOTAVAIL || sent == -Errno.EINVAL) {
            throw NetlinkSocket.exception("send through the tunnel", sent);
        }
        if (sent == -Errno.ENETUNREACH) {
            checkLinkExists();
        }
    }

    /**
     * Checks that the link still exists. A socket is bound to the link's index, not its name. After the link was
     * deleted and created again, every destination is unreachable through this socket.
     */
    private void checkLinkExists() throws KernelException {
        LibC.Block link = new LibC.Block(Uapi.IFNAMSIZ);
        LibC.Block length = new LibC.Block(Integer.BYTES);
        length.buffer.putInt(0, Uapi.IFNAMSIZ);
        check("find the tunnel link", LibC.getsockopt(fd, Uapi.SOL_SOCKET, Uapi.SO_BINDTODEVICE, link, length));
    }

    private int trySend(int socket, Ip to, int port, byte[] head, int length) {
        writeAddress(to, port);
        payload.buffer.put(0, head);
        for (int i = head.length; i < HEAD_BYTES; i++) {
            payload.buffer.put(i, (byte) 0);
        }
        prepareMessage(length, 0);
        return LibC.sendmsg(socket, message, Uapi.MSG_DONTWAIT);
    }

    private void prepareMessage(int length, int controlLength) {
        message.buffer.putInt(MSG_NAMELEN, SOCKADDR_IN_BYTES);
        iovec.buffer.putLong(8, length);
        message.buffer.putLong(MSG_CONTROLLEN - 8, controlLength == 0 ? 0 : control.address);
        message.buffer.putLong(MSG_CONTROLLEN, controlLength);
    }

    /**
     * Reads pending datagrams and errors. Does not wait.
     *
     * @throws KernelException if the socket can no longer be used
     */
    public void receive(Listener listener) throws KernelException {
        for (int i = 0; i < MAX_BATCH; i++) {
            prepareMessage(HEAD_BYTES, 0);
            int length = LibC.recvmsg(fd, message, Uapi.MSG_DONTWAIT | Uapi.MSG_TRUNC);
            if (length >= 0) {
                byte[] head = new byte[Math.min(length, HEAD_BYTES)];
                payload.buffer.get(0, head);
                listener.datagram(readAddress(), head, length);
            } else if (length == -Errno.EAGAIN) {
                if (!readError(listener)) {
                    return;
                }
            } else if (length == -Errno.EBADF || length == -Errno.EINVAL) {
                throw NetlinkSocket.exception("receive from the tunnel", length);
            }
        }
    }

    /** Reads one entry of the error queue. Returns false if the queue is empty. */
    private boolean readError(Listener listener) {
        prepareMessage(HEAD_BYTES, CONTROL_BYTES);
        int length = LibC.recvmsg(fd, message, Uapi.MSG_DONTWAIT | Uapi.MSG_ERRQUEUE);
        if (length < 0) {
            return false;
        }
        boolean ipv4 = address.family() == Family.IPV4;
        boolean report = message.buffer.getLong(MSG_CONTROLLEN) >= EXTENDED_ERROR + 16
                && control.buffer.getInt(8) == (ipv4 ? Uapi.IPPROTO_IP : Uapi.IPPROTO_IPV6)
                && control.buffer.getInt(12) == (ipv4 ? Uapi.IP_RECVERR : Uapi.IPV6_RECVERR);
        int origin = control.buffer.get(EXTENDED_ERROR + 4);
        // A local error names the present MTU of this host's link. That says nothing about the path.
        if (report && origin == (ipv4 ? Uapi.SO_EE_ORIGIN_ICMP : Uapi.SO_EE_ORIGIN_ICMP6)) {
            int errno = control.buffer.getInt(EXTENDED_ERROR);
            if (errno == Errno.EMSGSIZE) {
                listener.tooBig(readAddress(), control.buffer.getInt(EXTENDED_ERROR + 8));
            } else if (errno == Errno.ECONNREFUSED) {
                listener.refused(readAddress(), readPort());
            } else if ((errno == Errno.EHOSTUNREACH || errno == Errno.EACCES)
                    && readSender().equals(readAddress())) {
                listener.rejected(readAddress(), readPort());
            }
        }
        return true;
    }

    /** The sender of an ICMP error follows {@code struct sock_extended_err}: {@code SO_EE_OFFENDER} in ip(7). */
    private Ip readSender() {
        byte[] bytes = new byte[address.family().bits() / 8];
        control.buffer.get(EXTENDED_ERROR + 16 + addressOffset(), bytes);
        return Ip.of(bytes);
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            LibC.close(fd);
        }
    }

    private static void check(String what, int result) throws KernelException {
        if (result < 0) {
            throw NetlinkSocket.exception(what, result);
        }
    }
}
