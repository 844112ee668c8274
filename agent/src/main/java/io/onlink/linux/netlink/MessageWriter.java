package io.onlink.linux.netlink;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/** Writes netlink messages with their attributes, one after the other, into a buffer in host byte order. */
public final class MessageWriter {
    private ByteBuffer buffer;
    private int start;
    private int position;
    private int count;
    private int sequence;
    private int sender;

    public MessageWriter(ByteBuffer buffer) {
        this.buffer = buffer;
    }

    /** Discards the written messages. Sequence numbers continue. */
    void clear() {
        start = 0;
        position = 0;
        count = 0;
    }

    /** Continues in another, empty buffer of the same byte order. Sequence numbers continue. */
    void moveTo(ByteBuffer other) {
        buffer = other;
        clear();
    }

    /** Number of messages started since {@link #clear}. */
    public int count() {
        return count;
    }

    /** Number of bytes written. */
    public int length() {
        return position;
    }

    /** Type of the message at a position, from 0. */
    public int type(int position) {
        int at = 0;
        for (int i = 0; i < position; i++) {
            at += buffer.getInt(at) + 3 & ~3;
        }
        return Short.toUnsignedInt(buffer.getShort(at + 4));
    }

    /** Sequence number of the last message. */
    public int sequence() {
        return sequence;
    }

    /** Starts a message with the next sequence number. Adds NLM_F_REQUEST to the flags. */
    public MessageWriter start(int type, int flags) {
        start = position;
        sequence++;
        count++;
        buffer.putInt(start, MessageReader.HEADER_BYTES);
        buffer.putShort(start + 4, (short) type);
        buffer.putShort(start + 6, (short) (flags | Uapi.NLM_F_REQUEST));
        buffer.putInt(start + 8, sequence);
        buffer.putInt(start + 12, sender);
        position = start + MessageReader.HEADER_BYTES;
        return this;
    }

    /** Sets {@code nlmsg_pid} of all later messages. xfrm repeats it in its notifications. */
    public void sender(int port) {
        sender = port;
    }

    /** Requests an acknowledgement for the last message. */
    public void acknowledge() {
        buffer.putShort(start + 6, (short) (buffer.getShort(start + 6) | Uapi.NLM_F_ACK));
    }

    /** Writes four 8-bit fields. */
    public MessageWriter bytes(int a, int b, int c, int d) {
        buffer.put(position, (byte) a);
        buffer.put(position + 1, (byte) b);
        buffer.put(position + 2, (byte) c);
        buffer.put(position + 3, (byte) d);
        return grow(4);
    }

    /** Writes a 32-bit field in host byte order. */
    public MessageWriter u32(int value) {
        buffer.putInt(position, value);
        return grow(4);
    }

    /** Writes an attribute with a 32-bit number in host byte order. */
    public MessageWriter u32(int type, int value) {
        header(type, 4);
        return u32(value);
    }

    /** Writes an attribute with an 8-bit number. */
    public MessageWriter u8(int type, int value) {
        header(type, 1);
        return bytes(value, 0, 0, 0);
    }

    /** Writes an attribute with an IP address. */
    public MessageWriter address(int type, Ip address) {
        return address instanceof Ipv4 ipv4 ? be32(type, ipv4.bits()) : bytes(type, address.bytes());
    }

    /** Writes a 16-bit attribute in the host's byte order. */
    public MessageWriter u16(int type, int value) {
        return bytes(
                type,
                ByteBuffer.allocate(2)
                        .order(buffer.order())
                        .putShort((short) value)
                        .array());
    }

    /** Writes a 16-bit attribute in network byte order. */
    public MessageWriter be16(int type, int value) {
        return bytes(type, new byte[] {(byte) (value >>> 8), (byte) value});
    }

    /** Writes a 32-bit field in network byte order. */
    public MessageWriter be32(int value) {
        return bytes(value >>> 24, value >>> 16, value >>> 8, value);
    }

    /**
     * Writes {@code tcm_info} of a filter: the preference in the upper half, the EtherType in network byte order in the
     * lower.
     */
    public MessageWriter tcmInfo(int preference, int protocol) {
        boolean little = buffer.order() == ByteOrder.LITTLE_ENDIAN;
        short wire = little ? Short.reverseBytes((short) protocol) : (short) protocol;
        return u32(preference << 16 | Short.toUnsignedInt(wire));
    }

    /** Writes two 16-bit fields in host byte order. */
    public MessageWriter u16Pair(int first, int second) {
        buffer.putShort(position, (short) first);
        buffer.putShort(position + 2, (short) second);
        return grow(4);
    }

    /** Writes an attribute with a 32-bit number in network byte order, which nf_tables uses for all numbers. */
    public MessageWriter be32(int type, int value) {
        header(type, 4);
        return u32(buffer.order() == ByteOrder.BIG_ENDIAN ? value : Integer.reverseBytes(value));
    }

    /** Writes an attribute with a byte string. */
    public MessageWriter bytes(int type, byte[] bytes) {
        header(type, bytes.length);
        int padded = bytes.length + 3 & ~3;
        for (int i = 0; i < padded; i++) {
            buffer.put(position + i, i < bytes.length ? bytes[i] : 0);
        }
        return grow(padded);
    }

    /** Writes an attribute with zero-terminated text. */
    public MessageWriter text(int type, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return bytes(type, Arrays.copyOf(bytes, bytes.length + 1));
    }

    /** Writes an attribute that contains the attributes written by {@code inner}. */
    public MessageWriter nest(int type, Consumer<MessageWriter> inner) {
        int at = position;
        header(type | Uapi.NLA_F_NESTED, 0);
        inner.accept(this);
        buffer.putShort(at, (short) (position - at));
        return this;
    }

    /**
     * Writes only the header of an attribute. The caller writes the value next.
     *
     * @param length of the value in bytes, without padding
     */
    public MessageWriter header(int type, int length) {
        buffer.putShort(position, (short) (4 + length));
        buffer.putShort(position + 2, (short) type);
        return grow(4);
    }

    private MessageWriter grow(int bytes) {
        position += bytes;
        buffer.putInt(start, position - start);
        return this;
    }
}
