package io.onlink.base.key;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** The private key of a node, with its public key. */
public final class NodeKeyPair {
    private final byte[] secret;
    private final NodeKey key;

    private NodeKeyPair(byte[] secret) {
        byte[] bytes = new byte[NodeKey.BYTES];
        Ed25519.generatePublicKey(secret, 0, bytes, 0);
        this.secret = secret;
        this.key = new NodeKey(bytes);
    }

    /** Outside of tests, the generator must be a secure one. */
    public static NodeKeyPair generate(RandomGenerator random) {
        byte[] secret = new byte[NodeKey.BYTES];
        random.nextBytes(secret);
        return new NodeKeyPair(secret);
    }

    /**
     * The opposite of {@link #text}.
     *
     * @throws IllegalArgumentException with a message that does not repeat the text
     */
    public static NodeKeyPair parse(String text) {
        if (!text.matches("[0-9a-f]{64}")) {
            throw new IllegalArgumentException("it is not a node key");
        }
        return new NodeKeyPair(HexFormat.of().parseHex(text));
    }

    /** The private key as 64 hexadecimal digits. */
    public String text() {
        return HexFormat.of().formatHex(secret);
    }

    public NodeKey key() {
        return key;
    }

    /**
     * The node's WireGuard keys. They are the same in each run, and do not reveal the node key. The private key is the SHA-256 of
     * "onlink wireguard", a newline and the private node key.
     */
    public WireGuardKeyPair wireGuard() {
        return new WireGuardKeyPair(Sha256.of("onlink wireguard\n".getBytes(StandardCharsets.US_ASCII), secret));
    }

    /** Returns {@value NodeKey#SIGNATURE} bytes. */
    public byte[] sign(Purpose purpose, byte[] message) {
        byte[] signed = purpose.before(message);
        byte[] signature = new byte[NodeKey.SIGNATURE];
        Ed25519.sign(secret, 0, key.bytes(), 0, signed, 0, signed.length, signature, 0);
        return signature;
    }

    /** Does not contain the private key. */
    @Override
    public String toString() {
        return "node key " + key.fingerprint();
    }
}
