package io.onlink.feature.hostcheck.firewall;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Bytes of which some bits may be unknown. An example is an address of which only the subnet is known. */
final class PartialBytes {
    private final byte[] value;

    /** Bits that are known. The others are 0 in {@link #value}. */
    private final byte[] known;

    private PartialBytes(byte[] value, byte[] known) {
        this.value = value;
        this.known = known;
    }

    static PartialBytes unknown(int length) {
        return new PartialBytes(new byte[length], new byte[length]);
    }

    static PartialBytes of(byte... value) {
        byte[] known = new byte[value.length];
        Arrays.fill(known, (byte) 0xff);
        return new PartialBytes(value, known);
    }

    /** A 32-bit number in host byte order. */
    static PartialBytes number(int number) {
        return of(inHostOrder(number));
    }

    static byte[] inHostOrder(int number) {
        return ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(number)
                .array();
    }

    /** Text that is padded with zeros. */
    static PartialBytes text(String text, int length) {
        return of(Arrays.copyOf(text.getBytes(StandardCharsets.UTF_8), length));
    }

    /** An address in the prefix. */
    static PartialBytes address(Prefix prefix) {
        Ip ones = prefix.base().highest(0);
        return new PartialBytes(
                prefix.base().bytes(), ones.lowest(prefix.length()).bytes());
    }

    int length() {
        return value.length;
    }

    /** A part of the bytes. What is beyond the end is unknown. */
    PartialBytes slice(int from, int length) {
        return from > value.length
                ? unknown(length)
                : new PartialBytes(
                        Arrays.copyOfRange(value, from, from + length), Arrays.copyOfRange(known, from, from + length));
    }

    /** These bytes with others written over them. */
    PartialBytes with(int at, PartialBytes other) {
        byte[] values = Arrays.copyOf(value, Math.max(value.length, at + other.length()));
        byte[] bits = Arrays.copyOf(known, values.length);
        System.arraycopy(other.value, 0, values, at, other.length());
        System.arraycopy(other.known, 0, bits, at, other.length());
        return new PartialBytes(values, bits);
    }

    /** {@code (this & mask) ^ xor}. The arguments have the same length. */
    PartialBytes bitwise(byte[] mask, byte[] xor) {
        byte[] values = new byte[value.length];
        byte[] bits = new byte[value.length];
        for (int i = 0; i < value.length; i++) {
            bits[i] = (byte) (known[i] | ~mask[i]);
            values[i] = (byte) (((value[i] & mask[i]) ^ xor[i]) & bits[i]);
        }
        return new PartialBytes(values, bits);
    }

    /** Whether they are equal to the other bytes. */
    Match equal(byte[] other) {
        boolean complete = true;
        for (int i = 0; i < other.length; i++) {
            if (((value[i] ^ other[i]) & known[i]) != 0) {
                return Match.NO;
            }
            complete &= known[i] == (byte) 0xff;
        }
        return complete ? Match.YES : Match.MAYBE;
    }

    /** Whether they are, as an unsigned number in network byte order, at least {@code from} and at most {@code to}. */
    Match between(byte[] from, byte[] to) {
        byte[] highest = value.clone();
        for (int i = 0; i < highest.length; i++) {
            highest[i] |= (byte) ~known[i];
        }
        if (Arrays.compareUnsigned(highest, from) < 0 || Arrays.compareUnsigned(value, to) > 0) {
            return Match.NO;
        }
        boolean inside = Arrays.compareUnsigned(value, from) >= 0 && Arrays.compareUnsigned(highest, to) <= 0;
        return inside ? Match.YES : Match.MAYBE;
    }
}
