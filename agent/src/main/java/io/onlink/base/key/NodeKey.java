package io.onlink.base.key;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.jspecify.annotations.Nullable;

/** The public key of a node. */
public final class NodeKey {
    /** Length in bytes. */
    public static final int BYTES = 32;

    /** Length of a signature in bytes. */
    public static final int SIGNATURE = 64;

    /** Length of a fingerprint in bytes. */
    public static final int FINGERPRINT = 15;

    private final byte[] bytes;

    /** @throws IllegalArgumentException unless there are {@value #BYTES} bytes */
    public NodeKey(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException("a node key has " + BYTES + " bytes, not " + bytes.length);
        }
        this.bytes = bytes.clone();
    }

    /** The opposite of {@link #toString}. */
    public static NodeKey parse(String hex) {
        return new NodeKey(HexFormat.of().parseHex(hex));
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    /** The start of its SHA-256, as 30 hexadecimal digits. People compare it, and grants name a key by it. */
    public String fingerprint() {
        return HexFormat.of().formatHex(Sha256.of(bytes), 0, FINGERPRINT);
    }

    /** Whether the signature is this key's. Accepts any bytes. */
    public boolean hasSigned(Purpose purpose, byte[] message, byte[] signature) {
        return hasSigned(purpose.before(message), signature);
    }

    /** The same for a message that begins with a purpose of its own, as those of an authority. */
    public boolean hasSigned(byte[] signed, byte[] signature) {
        return signature.length == SIGNATURE && Ed25519.verify(signature, 0, bytes, 0, signed, 0, signed.length);
    }

    /** The boot id of the run that leaves with this token: 63 bits of the SHA-256 of key and token. */
    public long bootOf(byte[] leaveToken) {
        return ByteBuffer.wrap(Sha256.of(bytes, leaveToken)).getLong() | 1;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeKey key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    /** The whole key as 64 hexadecimal digits. */
    @Override
    public String toString() {
        return HexFormat.of().formatHex(bytes);
    }
}
