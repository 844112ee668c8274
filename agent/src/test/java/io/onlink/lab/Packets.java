package io.onlink.lab;

import io.onlink.base.inet.Ipv4;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** Builds IPv4 packets (RFC 791) and tunnel packets (RFC 2003). */
final class Packets {
    static final int PORT = 7777;
    static final int IPIP = 4;

    private static final int UDP = 17;
    private static final int HEADER = 20;
    private static final int MORE_FRAGMENTS = 0x2000;

    /** Four no-operation options (RFC 791 section 3.1). */
    private static final byte[] NOTHING = {1, 1, 1, 1};

    private Packets() {}

    /** A UDP packet to {@link #PORT} with a text, without a checksum. */
    static byte[] udp(String source, String destination, String says) {
        byte[] text = says.getBytes(StandardCharsets.UTF_8);
        ByteBuffer datagram = ByteBuffer.allocate(8 + text.length);
        datagram.putShort((short) PORT).putShort((short) PORT).putShort((short) (8 + text.length));
        datagram.putShort((short) 0).put(text);
        return ip(source, destination, UDP, 0, new byte[0], datagram.array());
    }

    /** Encapsulates a packet. */
    static byte[] in(String source, String destination, byte[] packet) {
        return ip(source, destination, IPIP, 0, new byte[0], packet);
    }

    /** Encapsulates a packet; the outer header has options. */
    static byte[] inWithOptions(String source, String destination, byte[] packet) {
        return ip(source, destination, IPIP, 0, NOTHING, packet);
    }

    /** Encapsulates a packet several times, with the same addresses. */
    static byte[] nested(int headers, String source, String destination, byte[] packet) {
        byte[] whole = packet;
        for (int i = 0; i < headers; i++) {
            whole = in(source, destination, whole);
        }
        return whole;
    }

    /** Encapsulates a packet in two fragments; the first carries {@code first} octets, a multiple of eight. */
    static List<byte[]> inFragments(String source, String destination, int first, byte[] packet) {
        return List.of(
                ip(source, destination, IPIP, MORE_FRAGMENTS, new byte[0], Arrays.copyOf(packet, first)),
                laterFragment(source, destination, first, packet));
    }

    /** The second fragment. */
    static byte[] laterFragment(String source, String destination, int first, byte[] packet) {
        byte[] rest = Arrays.copyOfRange(packet, first, packet.length);
        return ip(source, destination, IPIP, first / 8, new byte[0], rest);
    }

    private static byte[] ip(
            String source, String destination, int protocol, int fragment, byte[] options, byte[] payload) {
        int header = HEADER + options.length;
        ByteBuffer packet = ByteBuffer.allocate(header + payload.length);
        packet.put((byte) (0x40 | header / 4)).put((byte) 0).putShort((short) (header + payload.length));
        packet.putShort((short) 0x1140).putShort((short) fragment);
        packet.put((byte) 64).put((byte) protocol).putShort((short) 0);
        packet.putInt(Ipv4.parse(source).bits()).putInt(Ipv4.parse(destination).bits());
        packet.put(options).put(payload);
        int sum = 0;
        for (int i = 0; i < header; i += 2) {
            sum += Short.toUnsignedInt(packet.getShort(i));
        }
        sum = (sum & 0xffff) + (sum >>> 16);
        packet.putShort(10, (short) ~((sum & 0xffff) + (sum >>> 16)));
        return packet.array();
    }
}
