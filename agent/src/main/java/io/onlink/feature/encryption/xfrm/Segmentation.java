package io.onlink.feature.encryption.xfrm;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.NetlinkSocket;
import io.onlink.linux.netlink.Uapi;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.regex.Pattern;

/**
 * Switches the segmentation offload of tunnel links off, so that they split large packets before they encapsulate them.
 *
 * <p>With esp4_offload, the kernel splits them after encapsulation and corrupts them (seen on Linux 6.1 to 7.3). Only
 * states that are added while that code is present use it. The requests are those of {@code
 * include/uapi/linux/ethtool.h}. Not thread-safe.
 */
public final class Segmentation implements AutoCloseable {
    private static final long SIOCETHTOOL = 0x8946;
    private static final int ETHTOOL_GSTRINGS = 0x1b;
    private static final int ETHTOOL_GSSET_INFO = 0x37;
    private static final int ETHTOOL_SFEATURES = 0x3b;
    private static final int ETH_SS_FEATURES = 4;
    private static final int ETH_GSTRING_LEN = 32;
    /** Linux has 64. */
    private static final int MAX_FEATURES = 256;
    /** {@code sizeof(struct ifreq)}. */
    private static final int IFREQ_BYTES = 40;
    /** The kinds of large packet that a tunnel link takes whole. */
    private static final Pattern OFFLOADS = Pattern.compile("tx-(tcp.*|udp|sctp)-segmentation|tx-gso-list");

    private final int socket;
    private final LibC.Block request = new LibC.Block(IFREQ_BYTES);
    private final LibC.Block data = new LibC.Block(3 * Integer.BYTES + MAX_FEATURES * ETH_GSTRING_LEN);
    /** The bits of {@link #OFFLOADS} in blocks of 32. Empty until they are needed. */
    private int[] mask = {};

    private Segmentation(int socket) {

        this.socket = socket;
    }

    public static Segmentation open() throws KernelException {
        int socket = LibC.socket(Uapi.AF_INET, Uapi.SOCK_DGRAM | Uapi.SOCK_CLOEXEC, 0);
        if (socket < 0) {
            throw NetlinkSocket.exception("open a socket", socket);
        }
        return new Segmentation(socket);
    }

    /** Returns whether the kernel may have esp4_offload. Call it after a state is added, and before traffic uses it. */
    public static boolean mayCorruptEsp() {
        return mayCorruptEsp(Path.of("/sys/module"));
    }

    /** Built-in code leaves no trace in /sys. But esp4_offload needs esp4, so it is a module if esp4 is one. */
    static boolean mayCorruptEsp(Path modules) {
        return Files.exists(modules.resolve("esp4_offload")) || !Files.exists(modules.resolve("esp4/initstate"));
    }

    /** Switches the offload. Links that do not exist are skipped. */
    public void offload(Collection<String> links, boolean on) throws KernelException {
        if (mask.length == 0) {
            mask = readMask();
        }
        for (String link : links) {
            data.buffer.putInt(Integer.BYTES, mask.length);
            for (int i = 0; i < mask.length; i++) {
                data.buffer
                        .putInt(Long.BYTES * (i + 1), mask[i])
                        .putInt(Long.BYTES * (i + 1) + Integer.BYTES, on ? mask[i] : 0);
            }
            ethtool(link, ETHTOOL_SFEATURES);
        }
    }

    /** The position of a feature differs between kernels, but not between links. */
    private int[] readMask() throws KernelException {
        data.buffer.putLong(Long.BYTES, 1L << ETH_SS_FEATURES);
        ethtool("lo", ETHTOOL_GSSET_INFO);
        int count = data.buffer.getInt(2 * Long.BYTES);
        if (count <= 0 || count > MAX_FEATURES) {
            throw new KernelException(
                    "cannot switch the segmentation offload: the kernel reports " + count + " features", "");
        }
        data.buffer.putInt(Integer.BYTES, ETH_SS_FEATURES).putInt(2 * Integer.BYTES, count);
        ethtool("lo", ETHTOOL_GSTRINGS);
        int[] bits = new int[(count + Integer.SIZE - 1) / Integer.SIZE];
        byte[] name = new byte[ETH_GSTRING_LEN];
        for (int i = 0; i < count; i++) {
            data.buffer.get(3 * Integer.BYTES + i * ETH_GSTRING_LEN, name);
            if (OFFLOADS.matcher(new String(name, StandardCharsets.US_ASCII).trim())
                    .matches()) {
                bits[i / Integer.SIZE] |= 1 << (i % Integer.SIZE);
            }
        }
        return bits;
    }

    private void ethtool(String link, int command) throws KernelException {
        data.buffer.putInt(0, command);
        request.buffer
                .put(0, Arrays.copyOf(link.getBytes(StandardCharsets.UTF_8), Uapi.IFNAMSIZ))
                .putLong(Uapi.IFNAMSIZ, data.address);
        int result = LibC.ioctl(socket, SIOCETHTOOL, request);
        if (result < 0 && result != -Errno.ENODEV) {
            throw NetlinkSocket.exception("switch the segmentation offload of " + link, result);
        }
    }

    @Override
    public void close() {
        LibC.close(socket);
    }
}
