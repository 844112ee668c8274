package io.onlink.linux;

import io.onlink.base.inet.Ipv4;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.Uapi;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds IPv4 packets with valid checksums, and sends and receives them through raw sockets. */
final class Packets implements AutoCloseable {
    static final int IPIP = 4;
    static final int UDP = 17;
    private static final int HEADER = 20;
    private static final int ETHERNET = 14;
    private static final int AF_PACKET = 17;
    private static final int IPPROTO_RAW = 255;
    private static final int ROOM = 4096;

    private final int raw;
    private final int ipip;
    private final int wire;
    private final LibC.Block block = new LibC.Block(ROOM);

    /**
     * Opens the sockets in the calling thread's network namespace. {@code link} is the one that {@link #inject} uses.
     */
    Packets(String link) throws Exception {
        raw = check(LibC.socket(Uapi.AF_INET, Uapi.SOCK_RAW, IPPROTO_RAW));
        ipip = check(LibC.socket(Uapi.AF_INET, Uapi.SOCK_RAW, IPIP));
        wire = check(LibC.socket(AF_PACKET, Uapi.SOCK_RAW, 0));
        Matcher index = Pattern.compile("^([0-9]+):").matcher(Namespace.run("ip -o link show " + link));
        if (!index.find()) {
            throw new IllegalStateException("no index of " + link);
        }
        LibC.Block address = new LibC.Block(20);
        address.buffer.putShort(0, (short) AF_PACKET).putInt(4, Integer.parseInt(index.group(1)));
        address.buffer.order(ByteOrder.BIG_ENDIAN).putShort(2, (short) 0x0800);
        check(LibC.bind(wire, address, 20));
    }

    private static int check(int result) {
        if (result < 0) {
            throw new IllegalStateException("errno " + -result);
        }
        return result;
    }

    /** Builds a packet with a payload. */
    static byte[] packet(String from, String to, int protocol, byte[] payload) {
        return packet(from, to, protocol, payload, new byte[0], 0);
    }

    /** Builds a packet with options and the given flags and fragment offset. */
    static byte[] packet(String from, String to, int protocol, byte[] payload, byte[] options, int fragment) {
        int header = HEADER + options.length;
        ByteBuffer packet = ByteBuffer.allocate(header + payload.length);
        packet.put((byte) (0x40 | (header / 4))).put((byte) 0).putShort((short) packet.capacity());
        packet.putShort((short) 4711).putShort((short) fragment).put((byte) 64).put((byte) protocol);
        packet.putShort((short) 0)
                .putInt(Ipv4.parse(from).bits())
                .putInt(Ipv4.parse(to).bits());
        packet.put(options).put(payload);
        int sum = 0;
        for (int i = 0; i < header; i += 2) {
            sum += packet.getShort(i) & 0xffff;
        }
        sum = (sum & 0xffff) + (sum >>> 16);
        packet.putShort(10, (short) ~((sum & 0xffff) + (sum >>> 16)));
        return packet.array();
    }

    /** Sends a packet to an address of this host through loopback. The source can be any address. */
    void send(byte[] packet) {
        LibC.Block to = new LibC.Block(16);
        to.buffer.putShort(0, (short) Uapi.AF_INET);
        for (int i = 0; i < 4; i++) {
            to.buffer.put(4 + i, packet[16 + i]);
        }
        check(LibC.connect(raw, to, 16));
        put(packet, 0);
        check(LibC.send(raw, block, packet.length));
    }

    /** The next accepted IPIP packet without its outer header, or null if there is none. */
    byte @org.jspecify.annotations.Nullable [] received() {
        int length = LibC.receive(ipip, block, Uapi.MSG_DONTWAIT);
        if (length < 0) {
            return null;
        }
        int header = (block.buffer.get(0) & 0xf) * 4;
        byte[] inner = new byte[length - header];
        for (int i = 0; i < inner.length; i++) {
            inner[i] = block.buffer.get(header + i);
        }
        return inner;
    }

    /** Sends a packet out of the link, as an Ethernet broadcast. */
    void inject(byte[] packet) {
        for (int i = 0; i < 12; i++) {
            block.buffer.put(i, (byte) (i < 6 ? 0xff : 0x02));
        }
        block.buffer.put(12, (byte) 8).put(13, (byte) 0);
        put(packet, ETHERNET);
        check(LibC.send(wire, block, ETHERNET + packet.length));
    }

    private void put(byte[] bytes, int at) {
        for (int i = 0; i < bytes.length; i++) {
            block.buffer.put(at + i, bytes[i]);
        }
    }

    @Override
    public void close() {
        LibC.close(raw);
        LibC.close(ipip);
        LibC.close(wire);
    }
}
