package io.onlink.linux.bpf;

import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import java.lang.ref.Reference;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Runtime;

/** This class makes the system call bpf(2). The numbers of the commands are from {@code linux/bpf.h}. */
public final class BpfCall {
    static final int MAP_CREATE = 0;
    static final int MAP_LOOKUP_ELEM = 1;
    static final int MAP_UPDATE_ELEM = 2;
    static final int MAP_DELETE_ELEM = 3;
    static final int MAP_GET_NEXT_KEY = 4;
    static final int PROG_LOAD = 5;
    static final int PROG_QUERY = 16;
    static final int LINK_CREATE = 28;

    /** The C library has no function for this call. Its number is from {@code asm/unistd.h}, and 0 if unknown. */
    private static final long NUMBER = switch (System.getProperty("os.arch", "")) {
        case "amd64" -> 321;
        case "aarch64" -> 280;
        default -> 0;
    };

    private static final Syscall LIBRARY = LibraryLoader.create(Syscall.class)
            .failImmediately()
            .searchDefault()
            .load();

    private BpfCall() {}

    /** This interface is public, because jnr-ffi generates its implementation in another package. */
    public interface Syscall {
        long syscall(long number, long command, long request, long length);
    }

    /**
     * Returns the result of the command, or the negated errno.
     *
     * @param request the first fields of {@code union bpf_attr}
     * @param referenced the memory whose addresses are in the request
     */
    static int run(int command, LibC.Block request, LibC.Block... referenced) {
        if (NUMBER == 0) {
            return -Errno.EOPNOTSUPP;
        }
        try {
            long result = LIBRARY.syscall(NUMBER, command, request.address, request.buffer.capacity());
            return result >= 0 ? (int) result : -Runtime.getRuntime(LIBRARY).getLastError();
        } finally {
            Reference.reachabilityFence(request);
            Reference.reachabilityFence(referenced);
        }
    }

    /** Returns a copy of the bytes that the kernel can read. */
    static LibC.Block copy(byte[] bytes) {
        LibC.Block block = new LibC.Block(bytes.length);
        block.buffer.put(0, bytes);
        return block;
    }
}
