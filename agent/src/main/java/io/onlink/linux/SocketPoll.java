package io.onlink.linux;

import io.onlink.base.inet.Family;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.NetlinkSocket;
import io.onlink.linux.netlink.Uapi;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Lets one thread wait for several {@link TunnelSocket}s, with poll(2). Any thread can end the wait. */
public final class SocketPoll implements AutoCloseable {
    /** {@code sizeof(struct pollfd)}, and the offsets of its fields {@code events} and {@code revents}. */
    private static final int POLLFD_BYTES = 8;

    private static final int EVENTS = 4;
    private static final int REVENTS = 6;

    private final int wake = LibC.eventfd();
    private final LibC.Block fds = new LibC.Block((1 + Family.values().length) * POLLFD_BYTES);
    private final LibC.Block count = new LibC.Block(Long.BYTES);
    private final LibC.Block one = new LibC.Block(Long.BYTES);
    private boolean closed;

    /** Throws {@link KernelException} if the process has no file descriptor left. */
    public SocketPoll() throws KernelException {
        if (wake < 0) {
            throw NetlinkSocket.exception("create an eventfd", wake);
        }
        one.buffer.putLong(0, 1);
    }

    /**
     * Waits for a datagram, an error, {@link #wake()} or the timeout.
     *
     * @param sockets at most one for each address family
     * @param nanos the timeout; it is capped at one hour
     */
    public void await(List<TunnelSocket> sockets, long nanos) {
        for (int i = 0; i <= sockets.size(); i++) {
            fds.buffer
                    .putInt(i * POLLFD_BYTES, i == 0 ? wake : sockets.get(i - 1).fd)
                    .putShort(i * POLLFD_BYTES + EVENTS, (short) Uapi.POLLIN)
                    .putShort(i * POLLFD_BYTES + REVENTS, (short) 0);
        }
        long bounded = Math.max(0, Math.min(nanos, TimeUnit.HOURS.toNanos(1)));
        LibC.poll(fds, 1 + sockets.size(), (int) TimeUnit.NANOSECONDS.toMillis(bounded + 999_999));
        if (fds.buffer.getShort(REVENTS) != 0) {
            LibC.read(wake, count);
        }
    }

    /** Ends the current or the next {@link #await}. */
    public synchronized void wake() {
        if (!closed) {
            LibC.write(wake, one, Long.BYTES);
        }
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            LibC.close(wake);
        }
    }
}
