package io.onlink.feature.path.probe;

import io.onlink.base.crypto.ProbeMac;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A probe or a reply on the wire: 24 bytes, a MAC, and in a probe zeros up to its size. Numbers are big-endian.
 *
 * <pre>
 *  0  'O' 'P'   2  version 1   3  1 probe, 2 reply   4  size   6  heard   8  run   16  number   24  MAC
 * </pre>
 *
 * <p>The MAC covers all fields and both addresses. A trial of a carrier is a probe with another MAC key. A full-size probe is as large
 * as the path's assumed MTU and must not be fragmented, so it tests that MTU too. Probes have their own port, because gossip occupies
 * its port on all addresses where {@code bind} is 0.0.0.0.
 *
 * @param reply whether it is a reply
 * @param size bytes of the probe's whole IP packet; a reply repeats it
 * @param heard as in {@link ProbeRequest}, from the sender's point of view
 * @param run random number of the probing agent's run
 * @param number of the probe
 */
public record Packet(boolean reply, int size, int heard, long run, long number) {
    /** Value of {@code heard}: nothing was received, or not in the last 109 minutes. */
    public static final int NEVER = 0xffff;

    /** Value of {@code heard}: nothing was received, because the sender's packet guard drops the receiver's packets. */
    public static final int GUARD_DROPS = 0xfffe;

    /** Bytes of an IPv4 header without options and a UDP header. */
    public static final int HEADERS = 28;

    private static final int FIELDS = 24;

    /** Bytes of a reply, and of the smallest probe. */
    public static final int MIN_LENGTH = FIELDS + ProbeMac.BYTES;

    /** Bytes of the smallest probe's IPv4 packet. The smallest IPv6 probe states this size too. */
    public static final int SMALL = MIN_LENGTH + HEADERS;

    private static final int MAGIC = 0x4f500100;

    /** Tunnel addresses of the sender and the receiver. */
    public record Addresses(Ip from, Ip to) {}

    /** Length of the UDP payload in bytes. */
    public int length(Family family) {
        return reply
                ? MIN_LENGTH
                : Math.max(MIN_LENGTH, size - HEADERS + Family.IPV4.headerBytes() - family.headerBytes());
    }

    /** The first {@value #MIN_LENGTH} bytes of the UDP payload; the rest are zeros. */
    public byte[] encode(ProbeMac mac, Addresses addresses) {
        byte[] bytes = new byte[MIN_LENGTH];
        ByteBuffer.wrap(bytes)
                .putInt(MAGIC | (reply ? 2 : 1))
                .putShort((short) size)
                .putShort((short) heard)
                .putLong(run)
                .putLong(number);
        mac.put(authenticated(bytes, addresses), bytes, FIELDS);
        return bytes;
    }

    /**
     * Reads a packet.
     *
     * @param bytes at least the first {@value #MIN_LENGTH} bytes of the UDP payload, if it has as many
     * @param length of the whole UDP payload
     * @return empty if it is not a probe or reply, is truncated, or has no valid MAC for these two addresses
     */
    public static Optional<Packet> decode(ProbeMac mac, byte[] bytes, int length, Addresses addresses) {
        if (length < MIN_LENGTH || bytes.length < MIN_LENGTH) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int kind = in.getInt() ^ MAGIC;
        int size = Short.toUnsignedInt(in.getShort());
        Packet packet = new Packet(kind == 2, size, Short.toUnsignedInt(in.getShort()), in.getLong(), in.getLong());
        boolean whole = ((kind == 1 && size >= SMALL) || kind == 2)
                && length == packet.length(addresses.to().family());
        return whole && mac.fits(authenticated(bytes, addresses), bytes, FIELDS)
                ? Optional.of(packet)
                : Optional.empty();
    }

    /** The input of the MAC. It includes the addresses, so that a packet cannot be replayed to another host. */
    private static byte[] authenticated(byte[] bytes, Addresses addresses) {
        return ByteBuffer.allocate(FIELDS + 2 * addresses.to().family().bits() / 8)
                .put(bytes, 0, FIELDS)
                .put(addresses.from().bytes())
                .put(addresses.to().bytes())
                .array();
    }
}
