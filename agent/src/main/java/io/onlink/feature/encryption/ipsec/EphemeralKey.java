package io.onlink.feature.encryption.ipsec;

import io.onlink.base.crypto.Hkdf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.bouncycastle.math.ec.rfc7748.X25519;

/** One node's half of one X25519 exchange (RFC 7748). Not thread-safe. */
public final class EphemeralKey {
    /** Length of a public key in bytes. */
    public static final int BYTES = 32;

    private static final byte[] SALT = "onlink esp 1".getBytes(StandardCharsets.US_ASCII);

    private final byte[] secret = new byte[BYTES];
    private final byte[] publicKey = new byte[BYTES];
    private boolean used;

    /** The keys for both directions, as this node sees them. */
    public record Keys(EspKey in, EspKey out) {}

    /** Creates a key. Outside of tests, the generator must be a secure one. */
    public EphemeralKey(RandomGenerator random) {
        random.nextBytes(secret);
        X25519.generatePublicKey(secret, 0, publicKey, 0);
    }

    /** Runs an exchange between two new keys. Throws whatever keeps this process from doing that. */
    public static void selfTest(RandomGenerator random) {
        var unused = new EphemeralKey(random).agree(new EphemeralKey(random).publicKey());
    }

    /** The public key in the encoding of RFC 7748 section 5, as 64 hexadecimal digits. */
    public String publicKey() {
        return HexFormat.of().formatHex(publicKey);
    }

    /**
     * Derives the keys and erases the private key. GCM is broken if a key starts at sequence number 0 twice, so only the
     * first call has a result.
     *
     * @param peerKey the peer's {@link #publicKey}
     * @return empty also if the peer's key has small order or is this node's own
     */
    public Optional<Keys> agree(String peerKey) {
        byte[] theirs = HexFormat.of().parseHex(peerKey);
        byte[] shared = new byte[BYTES];
        // The library returns false for an all-zero secret, which a key of small order yields (RFC 7748 section 6.1).
        boolean agreed = !used
                && !Arrays.equals(theirs, publicKey)
                && X25519.calculateAgreement(secret, 0, theirs, 0, shared, 0);
        used = true;
        Arrays.fill(secret, (byte) 0);
        if (!agreed) {
            return Optional.empty();
        }
        byte[] root = Hkdf.extract(SALT, shared);
        return Optional.of(new Keys(derive(root, theirs, publicKey), derive(root, publicKey, theirs)));
    }

    private static EspKey derive(byte[] root, byte[] sender, byte[] receiver) {
        return new EspKey(Hkdf.expand(
                root, ByteBuffer.allocate(2 * BYTES).put(sender).put(receiver).array()));
    }
}
