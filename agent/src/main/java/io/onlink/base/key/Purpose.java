package io.onlink.base.key;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** What a signature is for. It is signed too, so that a signature is valid for nothing else. The names are part of the wire format. */
public enum Purpose {
    CLAIM,
    ESP,
    ORDER,
    RECEIPT,
    FALLBACK;

    /** What is signed of a message that is valid only from the run with one boot id to the run with another. */
    public static byte[] between(long from, long to, byte[] message) {
        return ByteBuffer.allocate(2 * Long.BYTES + message.length)
                .putLong(from)
                .putLong(to)
                .put(message)
                .array();
    }

    byte[] before(byte[] message) {
        byte[] head = ("onlink " + name().toLowerCase(Locale.ROOT) + "\n").getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(head.length + message.length)
                .put(head)
                .put(message)
                .array();
    }
}
