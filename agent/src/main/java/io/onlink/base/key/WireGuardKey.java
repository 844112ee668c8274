package io.onlink.base.key;

import java.util.Base64;
import org.bouncycastle.math.ec.rfc7748.X25519;

/**
 * A public key of WireGuard (X25519, RFC 7748).
 *
 * @param text in base64, as wg(8) prints it
 */
public record WireGuardKey(String text) {
    /** @throws IllegalArgumentException unless there are 32 bytes */
    public static WireGuardKey of(byte[] bytes) {
        if (bytes.length != X25519.POINT_SIZE) {
            throw new IllegalArgumentException("a WireGuard key has 32 bytes, not " + bytes.length);
        }
        return new WireGuardKey(Base64.getEncoder().encodeToString(bytes));
    }

    public byte[] bytes() {
        return Base64.getDecoder().decode(text);
    }

    @Override
    public String toString() {
        return text;
    }
}
