package io.onlink.feature.encryption.ipsec;

import io.onlink.base.crypto.Hkdf;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.random.RandomGenerator;
import javax.crypto.KeyAgreement;

/** One node's half of one X25519 exchange (RFC 7748). Not thread-safe. */
public final class EphemeralKey {
    /** Length of a public key in bytes. */
    public static final int BYTES = 32;

    private static final byte[] SALT = "onlink esp 1".getBytes(StandardCharsets.US_ASCII);
    private static final String MISSING = "this Java has no X25519; add the module jdk.crypto.ec";
    private static final BigInteger BASE_POINT = BigInteger.valueOf(9);

    private final byte[] secret = new byte[BYTES];
    private final byte[] publicKey;
    private boolean used;

    /** The keys for both directions, as this node sees them. */
    public record Keys(EspKey in, EspKey out) {}

    /** Creates a key. Outside of tests, the generator must be a secure one. */
    public EphemeralKey(RandomGenerator random) {
        random.nextBytes(secret);
        publicKey = multiply(BASE_POINT).orElseThrow();
    }

    /** Why this Java cannot exchange keys; empty if it can. Computes no key, which would delay the start. */
    public static Optional<String> problem() {
        try {
            var unusedFactory = KeyFactory.getInstance("X25519");
            var unusedAgreement = KeyAgreement.getInstance("X25519");
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            return Optional.of(MISSING);
        }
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
        Optional<byte[]> shared = used || Arrays.equals(theirs, publicKey) ? Optional.empty() : multiply(point(theirs));
        used = true;
        Arrays.fill(secret, (byte) 0);
        return shared.map(bytes -> Hkdf.extract(SALT, bytes))
                .map(root -> new Keys(derive(root, theirs, publicKey), derive(root, publicKey, theirs)));
    }

    private static EspKey derive(byte[] root, byte[] sender, byte[] receiver) {
        return new EspKey(Hkdf.expand(
                root, ByteBuffer.allocate(2 * BYTES).put(sender).put(receiver).array()));
    }

    private static BigInteger point(byte[] littleEndian) {
        byte[] bigEndian = new byte[BYTES];
        for (int i = 0; i < BYTES; i++) {
            bigEndian[i] = littleEndian[BYTES - 1 - i];
        }
        return new BigInteger(1, bigEndian).clearBit(255);
    }

    private Optional<byte[]> multiply(BigInteger point) {
        try {
            KeyFactory factory = KeyFactory.getInstance("X25519");
            KeyAgreement agreement = KeyAgreement.getInstance("X25519");
            agreement.init(factory.generatePrivate(new XECPrivateKeySpec(NamedParameterSpec.X25519, secret)));
            agreement.doPhase(factory.generatePublic(new XECPublicKeySpec(NamedParameterSpec.X25519, point)), true);
            return Optional.of(agreement.generateSecret());
        } catch (InvalidKeyException smallOrder) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(MISSING, e);
        }
    }
}
