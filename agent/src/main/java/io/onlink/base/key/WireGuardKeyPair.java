package io.onlink.base.key;

import org.bouncycastle.math.ec.rfc7748.X25519;
import org.jspecify.annotations.Nullable;

/** A private key of WireGuard, with its public key. */
public final class WireGuardKeyPair {
    private final byte[] secret;
    /** Null until it is needed: most meshes never use WireGuard. */
    private volatile @Nullable WireGuardKey key;

    WireGuardKeyPair(byte[] secret) {
        this.secret = secret;
    }

    /** The 32 bytes of the private key, for the kernel. */
    public byte[] secret() {
        return secret.clone();
    }

    public WireGuardKey key() {
        WireGuardKey known = key;
        if (known == null) {
            byte[] bytes = new byte[X25519.POINT_SIZE];
            X25519.generatePublicKey(secret, 0, bytes, 0);
            known = WireGuardKey.of(bytes);
            key = known;
        }
        return known;
    }

    /** Does not contain the private key. */
    @Override
    public String toString() {
        return "the private key of " + key();
    }
}
