package io.onlink.feature.encryption.xfrm;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.NetlinkSocket;
import io.onlink.linux.netlink.Uapi;
import java.util.concurrent.TimeUnit;

/** Lets one thread wait until another program changes IPsec states or policies, or until another thread wakes it. */
public final class XfrmEvents implements AutoCloseable {
    private static final int POLLFD_BYTES = 8;
    private static final int REVENTS = 6;

    /** An overflow is as good as a notification. */
    private static final int SOCKET_BUFFER_BYTES = 16 * 1024;

    private final NetlinkSocket socket;
    private final int wake;
    private final LibC.Block fds = new LibC.Block(2 * POLLFD_BYTES);
    private final LibC.Block discarded = new LibC.Block(Long.BYTES);
    private final LibC.Block one = new LibC.Block(Long.BYTES);
    private boolean changed;
    private boolean closed;

    private XfrmEvents(NetlinkSocket socket, int wake) {
        this.socket = socket;
        this.wake = wake;
        one.buffer.putLong(0, 1);
        fds.buffer.putInt(0, socket.fd()).putShort(4, (short) Uapi.POLLIN);
        fds.buffer.putInt(POLLFD_BYTES, wake).putShort(POLLFD_BYTES + 4, (short) Uapi.POLLIN);
    }

    /** Subscribes in the calling thread's network namespace to all changes that are not made through {@code own}. */
    public static XfrmEvents open(Xfrm own) throws KernelException {
        NetlinkSocket socket = NetlinkSocket.open(XfrmUapi.NETLINK_XFRM, SOCKET_BUFFER_BYTES);
        try {
            socket.ignore(own.sender);
            socket.join(XfrmUapi.XFRMNLGRP_SA);
            socket.join(XfrmUapi.XFRMNLGRP_POLICY);
            int wake = LibC.eventfd();
            if (wake < 0) {
                throw NetlinkSocket.exception("create an eventfd", wake);
            }
            return new XfrmEvents(socket, wake);
        } catch (KernelException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Returns true after a change or {@link #wake()}, and false after the timeout.
     *
     * @param nanos timeout in nanoseconds, at most 24 days
     */
    public boolean await(long nanos) {
        if (LibC.poll(fds, 2, (int) TimeUnit.NANOSECONDS.toMillis(Math.max(0, nanos) + 999_999)) <= 0) {
            return false;
        }
        if (fds.buffer.getShort(POLLFD_BYTES + REVENTS) != 0) {
            LibC.read(wake, discarded);
        }
        int length = socket.receive(discarded, Uapi.MSG_DONTWAIT);
        while (length > 0 || length == -Errno.ENOBUFS) {
            changed = true;
            length = socket.receive(discarded, Uapi.MSG_DONTWAIT);
        }
        return true;
    }

    /** Whether {@link #await} has seen a change since the last call. On its thread. */
    public boolean takeChanged() {
        boolean was = changed;
        changed = false;
        return was;
    }

    /** Ends the current or the next {@link #await}. Any thread. */
    public synchronized void wake() {
        if (!closed) {
            LibC.write(wake, one, Long.BYTES);
        }
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            socket.close();
            LibC.close(wake);
        }
    }
}
