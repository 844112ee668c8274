package io.onlink.linux.bpf;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.NetlinkSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * This class attaches two programs to a link with tcx, which Linux has had since 6.6. Unlike a filter of tc, that needs
 * no qdisc, so the link loses no packet. The programs run before all filters, and end with this object or its process.
 */
public final class TcxLinks implements AutoCloseable {
    // These values are from linux/bpf.h.
    private static final int BPF_TCX_INGRESS = 46;
    private static final int BPF_TCX_EGRESS = 47;
    private static final int QUERY_BYTES = 64;
    private static final int QUERY_COUNT_AT = 24;

    /** This is the number of programs that one object attaches. */
    public static final int PROGRAMS = 2;

    private final List<Integer> fds = new ArrayList<>();

    private TcxLinks() {}

    /**
     * Attaches the programs with these file descriptors. Returns nothing if the kernel has no tcx.
     *
     * @throws KernelException with ENODEV if the link does not exist
     */
    public static Optional<TcxLinks> attach(BpfFilters.Port link, int ingress, int egress) throws KernelException {
        TcxLinks both = new TcxLinks();
        for (int hook : List.of(BPF_TCX_EGRESS, BPF_TCX_INGRESS)) {
            LibC.Block request = new LibC.Block(3 * Integer.BYTES);
            request.buffer
                    .putInt(hook == BPF_TCX_INGRESS ? ingress : egress)
                    .putInt(link.index())
                    .putInt(hook);
            int fd = BpfCall.run(BpfCall.LINK_CREATE, request);
            if (fd < 0) {
                both.close();
                if (fd == -Errno.EINVAL) {
                    return Optional.empty();
                }
                throw NetlinkSocket.exception("attach an eBPF program to " + link.name(), fd);
            }
            both.fds.add(fd);
        }
        return Optional.of(both);
    }

    /** Returns how many programs of any process the link has by tcx. That is 0 without tcx, or without the link. */
    public static int count(BpfFilters.Port link) {
        int programs = 0;
        for (int hook : List.of(BPF_TCX_EGRESS, BPF_TCX_INGRESS)) {
            LibC.Block request = new LibC.Block(QUERY_BYTES);
            request.buffer.putInt(link.index()).putInt(hook);
            if (BpfCall.run(BpfCall.PROG_QUERY, request) == 0) {
                programs += request.buffer.getInt(QUERY_COUNT_AT);
            }
        }
        return programs;
    }

    @Override
    public void close() {
        fds.forEach(LibC::close);
        fds.clear();
    }
}
