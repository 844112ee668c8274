package io.onlink.scale;

import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.Uapi;
import java.nio.charset.StandardCharsets;
import jnr.ffi.LibraryLoader;

/** The TUN device through which the played peers get and send all packets except TCP. One thread reads, and one writes. */
final class Wire {
    private static final int O_RDWR = 2;
    private static final long TUNSETIFF = 0x400454caL;
    private static final short IFF_TUN_NO_PI = 0x1001;

    private final int fd;
    private final LibC.Block in = new LibC.Block(1 << 16);
    private final LibC.Block out = new LibC.Block(1 << 16);

    /** Public for jnr-ffi. */
    public interface Library {
        int open(String path, int flags);
    }

    /** Attaches to an existing device. */
    Wire(String name) {
        fd = LibraryLoader.create(Library.class).searchDefault().load().open("/dev/net/tun", O_RDWR);
        in.buffer.put(0, name.getBytes(StandardCharsets.UTF_8)).putShort(Uapi.IFNAMSIZ, IFF_TUN_NO_PI);
        check(LibC.ioctl(fd, TUNSETIFF, in));
    }

    private static int check(int result) {
        if (result < 0) {
            throw new IllegalStateException("the TUN device fails with errno " + -result);
        }
        return result;
    }

    /** Waits for the next IPv4 packet. */
    IpPacket read() {
        byte[] bytes;
        do {
            bytes = new byte[check(LibC.read(fd, in))];
            in.buffer.get(0, bytes);
        } while (bytes[0] != 0x45);
        return IpPacket.parse(bytes);
    }

    void write(IpPacket packet) {
        byte[] bytes = packet.bytes();
        out.buffer.put(0, bytes);
        check(LibC.write(fd, out, bytes.length));
    }
}
