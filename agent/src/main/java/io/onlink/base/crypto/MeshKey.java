package io.onlink.base.crypto;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.params.KeyParameter;
import org.jspecify.annotations.Nullable;

/**
 * A mesh key: 32 random bytes that all agents of a mesh share.
 *
 * <p>Logs and status pages show only its fingerprint, the first four bytes of its SHA-256 in hexadecimal.
 */
public final class MeshKey {
    /** Length in bytes. In a key file a key is 44 characters of base64. */
    public static final int BYTES = 32;

    private static final byte[] SALT = ascii("onlink seal v1");
    private static final byte[] MAC = ascii("onlink mac");
    private static final byte[] PACKET = ascii("onlink pair");

    private final int id;
    private final byte[] secret;
    private final byte[] extracted;

    /** The key of {@link SipHash} for packets made with this key. */
    final KeyParameter mac;

    private MeshKey(byte[] bytes) {
        id = ByteBuffer.wrap(sha256(bytes)).getInt();
        secret = bytes.clone();
        extracted = Hkdf.extract(SALT, bytes);
        mac = SipHash.key(expand(MAC));
    }

    /** A new key in the format of a key file. Outside of tests, the generator must be a secure one. */
    public static String newText(RandomGenerator random) {
        byte[] bytes = new byte[BYTES];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    /**
     * Reads a key in the format of a key file.
     *
     * @throws IllegalArgumentException if the text is not a key. The message does not repeat the text.
     */
    public static MeshKey parse(String text) {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("is not base64");
        }
        try {
            if (bytes.length != BYTES) {
                throw new IllegalArgumentException("is " + bytes.length + " bytes long, not " + BYTES);
            }
            return new MeshKey(bytes);
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }

    /** A key that is not secret: the SHA-256 of a text. */
    static MeshKey ofText(String text) {
        return new MeshKey(sha256(ascii(text)));
    }

    /** The key itself, in the format of a key file. */
    public String text() {
        return Base64.getEncoder().encodeToString(secret);
    }

    /** The fingerprint as a number. Each packet carries it, so that the receiver finds the key. */
    public int id() {
        return id;
    }

    /** The fingerprint, eight hexadecimal digits. */
    public String fingerprint() {
        return fingerprint(id);
    }

    /** The fingerprint of the key with this id, which need not be in the keyring. */
    public static String fingerprint(int id) {
        return HexFormat.of().toHexDigits(id);
    }

    /**
     * The ChaCha20-Poly1305 key of packets from one agent to another.
     *
     * @param from boot id of the sender
     * @param to boot id of the receiver, or 0 if the sender does not know it yet
     */
    SecretKeySpec packetKey(long from, long to) {
        byte[] purpose = ByteBuffer.allocate(PACKET.length + 2 * Long.BYTES)
                .put(PACKET)
                .putLong(from)
                .putLong(to)
                .array();
        return new SecretKeySpec(expand(purpose), "ChaCha20");
    }

    /** A key for another purpose than packets, 32 bytes. It does not reveal the mesh key. */
    byte[] derive(String purpose) {
        return expand(ascii(purpose));
    }

    private byte[] expand(byte[] purpose) {
        return Hkdf.expand(extracted, purpose);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MeshKey key && id == key.id && MessageDigest.isEqual(extracted, key.extracted);
    }

    @Override
    public int hashCode() {
        return id;
    }

    @Override
    public String toString() {
        return fingerprint();
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
