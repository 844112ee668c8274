package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.OuterHeader;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.Uapi;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** {@code ip tunnel change}: the ioctl is the only way to change tunl0, because netlink refuses the module's own link. */
final class TunnelHeader {
    private static final long SIOCGETTUNNEL = 0x89f0;
    private static final long SIOCCHGTUNNEL = 0x89f3;
    private static final int IFREQ_BYTES = 40;

    /** {@code sizeof(struct ip_tunnel_parm)}, and the offset of its IPv4 header. */
    private static final int PARM_BYTES = 52;

    private static final int IPH = 32;

    private TunnelHeader() {}

    /** Returns the kernel's error, or null. */
    static @Nullable NetlinkError set(String link, OuterHeader header) {
        int fd = LibC.socket(Uapi.AF_INET, Uapi.SOCK_DGRAM | Uapi.SOCK_CLOEXEC, 0);
        if (fd < 0) {
            return new NetlinkError(-fd, "cannot open a socket");
        }
        LibC.Block request = new LibC.Block(IFREQ_BYTES + PARM_BYTES);
        request.buffer
                .put(0, link.getBytes(StandardCharsets.US_ASCII))
                .putLong(Uapi.IFNAMSIZ, request.address + IFREQ_BYTES);
        int result = LibC.ioctl(fd, SIOCGETTUNNEL, request);
        if (result >= 0) {
            // Version and length, type of service, flags, time to live (RFC 791 section 3.1).
            int at = IFREQ_BYTES + IPH;
            request.buffer
                    .put(at, (byte) 0x45)
                    .put(at + 1, (byte) header.tos())
                    .put(at + 6, (byte) (header.pmtudisc() ? 0x40 : 0))
                    .put(at + 8, (byte) header.ttl());
            result = LibC.ioctl(fd, SIOCCHGTUNNEL, request);
        }
        LibC.close(fd);
        return result < 0 ? new NetlinkError(-result, "") : null;
    }
}
