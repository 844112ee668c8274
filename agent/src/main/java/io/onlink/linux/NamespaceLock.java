package io.onlink.linux;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.NetlinkSocket;
import io.onlink.linux.netlink.Uapi;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Ensures that at most one agent runs in a network namespace, whatever its run directory, ports and tunnel.
 *
 * <p>Two agents would delete each other's routes, because both mark their routes with protocol 114. The lock is a unix
 * socket bound to a name in the abstract namespace (unix(7)). Each network namespace has its own abstract names, and
 * the kernel releases a name when its process ends. The socket carries no data.
 */
public final class NamespaceLock implements AutoCloseable {
    /** As {@code ss -xa} prints it: {@code @} stands for the leading zero byte of an abstract name. */
    static final String NAME = "@onlink-" + Route.PROTOCOL;

    /** {@code offsetof(struct sockaddr_un, sun_path)}. */
    private static final int SUN_PATH = 2;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final int fd;

    private NamespaceLock(int fd) {
        this.fd = fd;
    }

    /**
     * Takes the lock of the calling thread's network namespace. If another process holds the lock, tries again until
     * the timeout has passed.
     *
     * @throws KernelException with EADDRINUSE if another process still holds the lock at the timeout
     */
    public static NamespaceLock take(Duration timeout) throws KernelException {
        long start = System.nanoTime();
        while (true) {
            try {
                return take();
            } catch (KernelException e) {
                boolean held = e.errno().equals(Errno.name(Errno.EADDRINUSE));
                if (!held || System.nanoTime() - start >= timeout.toNanos()) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /**
     * Takes the lock of the calling thread's network namespace.
     *
     * @throws KernelException with EADDRINUSE if another process holds the lock
     */
    public static NamespaceLock take() throws KernelException {
        int fd = LibC.socket(Uapi.AF_UNIX, Uapi.SOCK_STREAM | Uapi.SOCK_CLOEXEC, 0);
        if (fd < 0) {
            throw NetlinkSocket.exception("open a unix socket", fd);
        }
        byte[] name = NAME.getBytes(StandardCharsets.US_ASCII);
        LibC.Block address = new LibC.Block(SUN_PATH + name.length);
        address.buffer.putShort(0, (short) Uapi.AF_UNIX);
        for (int i = 1; i < name.length; i++) { // the leading zero byte makes the name abstract
            address.buffer.put(SUN_PATH + i, name[i]);
        }
        int bound = LibC.bind(fd, address, SUN_PATH + name.length);
        if (bound == 0) {
            return new NamespaceLock(fd);
        }
        LibC.close(fd);
        if (bound == -Errno.EADDRINUSE) {
            throw new KernelException(
                    "an agent is already running on this host; see 'onlink status'", Errno.name(Errno.EADDRINUSE));
        }
        throw NetlinkSocket.exception("bind the unix socket " + NAME, bound);
    }

    @Override
    public void close() {
        LibC.close(fd);
    }
}
