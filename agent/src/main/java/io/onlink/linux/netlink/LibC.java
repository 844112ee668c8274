package io.onlink.linux.netlink;

import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Pointer;
import jnr.ffi.Runtime;

/**
 * Calls the C library through jnr-ffi. Every method returns the result of the call, or the negated errno.
 *
 * <p>Callers pass memory as a {@link Block}, so a call neither allocates nor copies. A block passed here stays alive
 * during the call. If a block contains the address of another block, the caller must keep the other one reachable.
 *
 * <p>No function here takes six arguments: jnr-ffi 2.3.4 passes the sixth incorrectly on x86-64.
 */
public final class LibC {
    /** The JVM has loaded the C library. With a name, jnr-ffi would list all library directories to find it. */
    private static final Calls CALLS =
            LibraryLoader.create(Calls.class).failImmediately().searchDefault().load();

    private static final Runtime RUNTIME = Runtime.getRuntime(CALLS);

    private LibC() {}

    /**
     * C signatures for jnr-ffi. Public, because jnr-ffi generates the implementation in another package.
     *
     * <p>A Java {@code long} stands for {@code size_t} and for pointers, which have the same width on Linux.
     * Annotations with exact types would slow down every start.
     */
    public interface Calls {
        int socket(int domain, int type, int protocol);

        int bind(int fd, long address, int length);

        int connect(int fd, long address, int length);

        int getsockname(int fd, long address, long length);

        int setsockopt(int fd, int level, int option, long value, int length);

        int getsockopt(int fd, int level, int option, long value, long length);

        int ioctl(int fd, long request, long argument);

        int poll(long fds, long count, int timeout);

        int eventfd(int initial, int flags);

        int close(int fd);

        long send(int fd, long buffer, long length, int flags);

        long recv(int fd, long buffer, long length, int flags);

        long sendmsg(int fd, long message, int flags);

        long recvmsg(int fd, long message, int flags);

        long read(int fd, long buffer, long length);

        long write(int fd, long buffer, long length);
    }

    /** Memory outside the Java heap, initially zero, in host byte order. */
    public static final class Block {
        public final ByteBuffer buffer;
        public final long address;

        public Block(int size) {
            buffer = ByteBuffer.allocateDirect(size).order(ByteOrder.nativeOrder());
            address = Pointer.wrap(RUNTIME, buffer).address();
        }
    }

    public static int socket(int domain, int type, int protocol) {
        return result(CALLS.socket(domain, type, protocol));
    }

    public static int bind(int fd, Block address, int length) {
        return result(CALLS.bind(fd, address.address, length), address);
    }

    public static int connect(int fd, Block address, int length) {
        return result(CALLS.connect(fd, address.address, length), address);
    }

    static int getsockname(int fd, Block address, Block length) {
        return result(CALLS.getsockname(fd, address.address, length.address), address, length);
    }

    /** Sets a socket option to the first {@code length} bytes of the block. */
    public static int setsockopt(int fd, int level, int option, Block value, int length) {
        return result(CALLS.setsockopt(fd, level, option, value.address, length), value);
    }

    /**
     * Reads a socket option. {@code length} contains the size of {@code value} before the call and the option's length
     * after it.
     */
    public static int getsockopt(int fd, int level, int option, Block value, Block length) {
        return result(CALLS.getsockopt(fd, level, option, value.address, length.address), value, length);
    }

    public static int ioctl(int fd, long request, Block argument) {
        return result(CALLS.ioctl(fd, request, argument.address), argument);
    }

    public static int poll(Block fds, int count, int timeoutMillis) {
        return result(CALLS.poll(fds.address, count, timeoutMillis), fds);
    }

    public static int eventfd() {
        return result(CALLS.eventfd(0, Uapi.SOCK_CLOEXEC));
    }

    public static int close(int fd) {
        return result(CALLS.close(fd));
    }

    public static int send(int fd, Block message, int length) {
        return result(CALLS.send(fd, message.address, length, 0), message);
    }

    public static int receive(int fd, Block into, int flags) {
        return result(CALLS.recv(fd, into.address, into.buffer.capacity(), flags), into);
    }

    /** {@code message} is a {@code struct msghdr}. */
    public static int sendmsg(int fd, Block message, int flags) {
        return result(CALLS.sendmsg(fd, message.address, flags), message);
    }

    /** {@code message} is a {@code struct msghdr}. */
    public static int recvmsg(int fd, Block message, int flags) {
        return result(CALLS.recvmsg(fd, message.address, flags), message);
    }

    public static int read(int fd, Block into) {
        return result(CALLS.read(fd, into.address, into.buffer.capacity()), into);
    }

    public static int write(int fd, Block from, int length) {
        return result(CALLS.write(fd, from.address, length), from);
    }

    private static int result(long returned, Block used, Block alsoUsed) {
        try {
            return result(returned, used);
        } finally {
            Reference.reachabilityFence(alsoUsed.buffer);
        }
    }

    /**
     * Keeps the block reachable until the call has returned. Otherwise the garbage collector could free it during the
     * call.
     */
    private static int result(long returned, Block used) {
        try {
            return result(returned);
        } finally {
            Reference.reachabilityFence(used.buffer);
        }
    }

    private static int result(long returned) {
        return returned >= 0 ? (int) returned : -RUNTIME.getLastError();
    }
}
