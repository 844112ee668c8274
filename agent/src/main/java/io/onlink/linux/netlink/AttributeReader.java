package io.onlink.linux.netlink;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Iterates over the attributes of a message or of a nested attribute ({@code struct nlattr}: length, type, value,
 * padded to 4 bytes).
 *
 * <p>Throws if an attribute exceeds its container or its value has an unexpected length. After such an error {@link
 * #next()} throws again; it never skips the attribute.
 */
public final class AttributeReader {
    private static final int HEADER_BYTES = 4;

    private final ByteBuffer buffer;
    private final int start;
    private final int end;
    private int next;
    private int value;
    private int length;
    private int type;

    /** Reads attributes that {@link #bytes} has copied. */
    public AttributeReader(byte[] bytes) {
        this(ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()), 0, bytes.length);
    }

    /** Reads the bytes from {@code from} to {@code end} of the buffer. Both must be within the buffer. */
    public AttributeReader(ByteBuffer buffer, int from, int end) {
        this.buffer = buffer;
        this.start = from;
        this.next = from;
        this.end = end;
    }

    /** Moves to the next attribute. Returns false at the end. */
    public boolean next() throws NetlinkException {
        if (next >= end) {
            return false;
        }
        int size = end - next < HEADER_BYTES ? 0 : Short.toUnsignedInt(buffer.getShort(next));
        if (size < HEADER_BYTES || size > end - next) {
            throw new NetlinkException("an attribute of " + size + " bytes where " + (end - next) + " are left");
        }
        type = buffer.getShort(next + 2) & Uapi.NLA_TYPE_MASK;
        value = next + HEADER_BYTES;
        length = size - HEADER_BYTES;
        next += size + 3 & ~3;
        return true;
    }

    /** Moves to the last attribute of a type. Returns false if there is none. Each call reads all attribute headers. */
    public boolean find(int wanted) throws NetlinkException {
        int found = end;
        next = start;
        for (int at = next; next(); at = next) {
            found = type == wanted ? at : found;
        }
        next = found;
        return next();
    }

    /** The attributes nested in the one of a type. None if it is missing. */
    public AttributeReader findNest(int wanted) throws NetlinkException {
        return find(wanted) ? nest() : new AttributeReader(buffer, end, end);
    }

    /** The {@link #be32()} of the attribute of a type, or {@code missing}. */
    public int findBe32(int wanted, int missing) throws NetlinkException {
        return find(wanted) ? be32() : missing;
    }

    /** The attribute type without the flags NLA_F_NESTED and NLA_F_NET_BYTEORDER. */
    public int type() {
        return type;
    }

    /** The value as a 32-bit number in host byte order. */
    public int u32() throws NetlinkException {
        if (length != Integer.BYTES) {
            throw new NetlinkException("attribute " + type + " has " + length + " bytes instead of 4");
        }
        return buffer.getInt(value);
    }

    /** The value as a 32-bit number in network byte order, which nf_tables uses for all numbers. */
    public int be32() throws NetlinkException {
        int number = u32();
        return buffer.order() == ByteOrder.BIG_ENDIAN ? number : Integer.reverseBytes(number);
    }

    /** The value as a 64-bit number in network byte order. */
    public long be64() throws NetlinkException {
        if (length != Long.BYTES) {
            throw new NetlinkException("attribute " + type + " has " + length + " bytes instead of 8");
        }
        long number = buffer.getLong(value);
        return buffer.order() == ByteOrder.BIG_ENDIAN ? number : Long.reverseBytes(number);
    }

    /** A copy of the value. */
    public byte[] bytes() {
        byte[] bytes = new byte[length];
        buffer.get(value, bytes);
        return bytes;
    }

    /** The value as an 8-bit number, 0 to 255. */
    public int u8() throws NetlinkException {
        if (length != 1) {
            throw new NetlinkException("attribute " + type + " has " + length + " bytes instead of 1");
        }
        return Byte.toUnsignedInt(buffer.get(value));
    }

    /** Length of the value in bytes. */
    public int length() {
        return length;
    }

    /** The 8-bit field at an offset of a value that is a C structure. */
    public int u8At(int offset) throws NetlinkException {
        requireLength(offset + 1);
        return Byte.toUnsignedInt(buffer.get(value + offset));
    }

    /** The 16-bit field at an offset of a value that is a C structure, in host byte order. */
    public int u16At(int offset) throws NetlinkException {
        requireLength(offset + Short.BYTES);
        return Short.toUnsignedInt(buffer.getShort(value + offset));
    }

    /** The 32-bit field at an offset of a value that is a C structure, in host byte order. */
    public int u32At(int offset) throws NetlinkException {
        requireLength(offset + Integer.BYTES);
        return buffer.getInt(value + offset);
    }

    /** The 32-bit field at an offset of a value that is a C structure, in network byte order. */
    public int be32At(int offset) throws NetlinkException {
        int number = u32At(offset);
        return buffer.order() == ByteOrder.BIG_ENDIAN ? number : Integer.reverseBytes(number);
    }

    /** The 64-bit field at an offset of a value that is a C structure, in host byte order. */
    public long u64At(int offset) throws NetlinkException {
        requireLength(offset + Long.BYTES);
        return buffer.getLong(value + offset);
    }

    private void requireLength(int bytes) throws NetlinkException {
        if (length < bytes) {
            throw new NetlinkException("attribute " + type + " has " + length + " bytes, not " + bytes + " or more");
        }
    }

    /** The value as an IPv4 address. */
    public Ipv4 address() throws NetlinkException {
        return new Ipv4(be32());
    }

    /** The value as an address of that family. */
    public Ip address(Family family) throws NetlinkException {
        if (family == Family.IPV4) {
            return address();
        }
        if (length != 16) {
            throw new NetlinkException("an IPv6 address of " + length + " bytes");
        }
        return Ip.of(bytes());
    }

    /** The value as 16 bits in network byte order. */
    public int be16() throws NetlinkException {
        return u8At(0) << 8 | u8At(1);
    }

    /** Whether the value has the length of an IPv4 address. IPv6 addresses have 16 bytes. */
    public boolean isIpv4() {
        return length == Integer.BYTES;
    }

    /** The value as text, up to the first zero byte. Throws if the text is longer than {@code limit} bytes. */
    public String text(int limit) throws NetlinkException {
        int size = 0;
        while (size < length && buffer.get(value + size) != 0) {
            size++;
        }
        if (size > limit) {
            throw new NetlinkException("attribute " + type + " has more than " + limit + " bytes of text");
        }
        byte[] bytes = new byte[size];
        buffer.get(value, bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** A reader for the attributes nested in this one. */
    public AttributeReader nest() {
        return new AttributeReader(buffer, value, value + length);
    }
}
