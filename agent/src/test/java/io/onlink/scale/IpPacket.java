package io.onlink.scale;

import io.onlink.base.inet.Ipv4;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** An IPv4 packet without options (RFC 791). */
@SuppressWarnings("ArrayRecordComponent") // never compared
record IpPacket(Ipv4 src, Ipv4 dst, int protocol, byte[] payload) {
    static final int UDP = 17;

    private static final int HEADER = 20;
    private static final int UDP_HEADER = 8;
    private static final int TTL = 64;

    static IpPacket parse(byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new IpPacket(
                new Ipv4(in.getInt(12)),
                new Ipv4(in.getInt(16)),
                Byte.toUnsignedInt(bytes[9]),
                Arrays.copyOfRange(bytes, HEADER, Short.toUnsignedInt(in.getShort(2))));
    }

    /** Without a UDP checksum. */
    static IpPacket udp(Ipv4 src, int srcPort, Ipv4 dst, int dstPort, byte[] data) {
        ByteBuffer udp = ByteBuffer.allocate(UDP_HEADER + data.length);
        udp.putShort((short) srcPort).putShort((short) dstPort).putShort((short) udp.capacity());
        return new IpPacket(src, dst, UDP, udp.putShort((short) 0).put(data).array());
    }

    /** 0 unless it is UDP. */
    int srcPort() {
        return port(0);
    }

    int dstPort() {
        return port(2);
    }

    private int port(int offset) {
        return protocol == UDP ? Short.toUnsignedInt(ByteBuffer.wrap(payload).getShort(offset)) : 0;
    }

    /** The payload of UDP. */
    byte[] data() {
        return Arrays.copyOfRange(payload, UDP_HEADER, payload.length);
    }

    byte[] bytes() {
        ByteBuffer out = ByteBuffer.allocate(HEADER + payload.length);
        out.putInt(0x4500 << 16 | out.capacity()).putInt(0).putInt(TTL << 24 | protocol << 16);
        out.putInt(src.bits()).putInt(dst.bits()).put(payload);
        int sum = 0;
        for (int i = 0; i < HEADER; i += 2) {
            sum += Short.toUnsignedInt(out.getShort(i));
            sum = (sum & 0xffff) + (sum >>> 16);
        }
        return out.putShort(10, (short) ~sum).array();
    }
}
