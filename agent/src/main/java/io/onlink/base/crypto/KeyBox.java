package io.onlink.base.crypto;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;

/** An X25519 key pair that receives a mesh key by HPKE (RFC 9180). It exists in memory only. */
public final class KeyBox {
    private static final byte[] INFO = "onlink mesh key 1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] NO_DATA = {};

    /** Length of a public key. */
    public static final int PUBLIC_BYTES = 32;

    private final AsymmetricCipherKeyPair pair = suite().generatePrivateKey();

    private static HPKE suite() {
        return new HPKE(HPKE.mode_base, HPKE.kem_X25519_SHA256, HPKE.kdf_HKDF_SHA256, HPKE.aead_CHACHA20_POLY1305);
    }

    public byte[] publicKey() {
        return suite().serializePublicKey(pair.getPublic());
    }

    /** Encrypts a key for the box with this {@link #publicKey}; empty if that is invalid. */
    public static Optional<byte[]> seal(MeshKey key, byte[] publicKey) {
        try {
            HPKE suite = suite();
            byte[] text = key.text().getBytes(StandardCharsets.US_ASCII);
            byte[][] sealed = suite.seal(suite.deserializePublicKey(publicKey), INFO, NO_DATA, text, null, null, null);
            return Optional.of(ByteBuffer.allocate(PUBLIC_BYTES + sealed[0].length)
                    .put(sealed[1])
                    .put(sealed[0])
                    .array());
        } catch (InvalidCipherTextException | IllegalArgumentException | IllegalStateException e) {
            return Optional.empty();
        }
    }

    /** The opposite of {@link #seal}; empty for all other bytes. */
    public Optional<MeshKey> open(byte[] sealed) {
        try {
            byte[] encrypted = Arrays.copyOfRange(sealed, PUBLIC_BYTES, sealed.length);
            byte[] text =
                    suite().open(Arrays.copyOf(sealed, PUBLIC_BYTES), pair, INFO, NO_DATA, encrypted, null, null, null);
            return Optional.of(MeshKey.parse(new String(text, StandardCharsets.US_ASCII)));
        } catch (InvalidCipherTextException | IllegalArgumentException | IllegalStateException e) {
            return Optional.empty();
        }
    }
}
