package io.onlink.mesh.key;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** What a signature is for. It is signed too, so that a signature is valid for nothing else. The names are part of the wire format. */
public enum Purpose {
    CLAIM,
    ESP,
    ORDER,
    RECEIPT;

    byte[] before(byte[] message) {
        byte[] head = ("onlink " + name().toLowerCase(Locale.ROOT) + "\n").getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(head.length + message.length)
                .put(head)
                .put(message)
                .array();
    }
}
