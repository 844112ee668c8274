package io.onlink.linux;

import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.Uapi;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The offloads of a link that {@code ethtool -K} switches. The numbers are those of {@code linux/ethtool.h}. */
public enum Offloads {
    /** The link takes packets without a checksum; ethtool calls that {@code tx}. */
    CHECKSUM(0x16),
    /** The link takes TCP packets above its MTU; ethtool calls that {@code tso}. */
    SEGMENTATION(0x1e);

    private static final long SIOCETHTOOL = 0x8946;
    private static final int IFREQ_BYTES = 40;

    private final int command;

    Offloads(int command) {
        this.command = command;
    }

    /** Returns whether the link has this offload turned off. The result is false if the kernel gives no answer. */
    public boolean isOff(String link) {
        int socket = LibC.socket(Uapi.AF_INET, Uapi.SOCK_DGRAM | Uapi.SOCK_CLOEXEC, 0);
        if (socket < 0) {
            return false;
        }
        // This is a struct ethtool_value: the command, and then the answer.
        LibC.Block value = new LibC.Block(2 * Integer.BYTES);
        value.buffer.putInt(0, command);
        LibC.Block request = new LibC.Block(IFREQ_BYTES);
        request.buffer
                .put(0, Arrays.copyOf(link.getBytes(StandardCharsets.UTF_8), Uapi.IFNAMSIZ))
                .putLong(Uapi.IFNAMSIZ, value.address);
        int result = LibC.ioctl(socket, SIOCETHTOOL, request);
        LibC.close(socket);
        return result >= 0 && value.buffer.getInt(Integer.BYTES) == 0;
    }
}
