package io.onlink.crypto;

import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** HKDF with SHA-256 (RFC 5869), limited to one block of output. */
final class Hkdf {
    /** Length of the output of both steps in bytes. */
    static final int BYTES = 32;

    private Hkdf() {}

    /** HKDF-Extract (section 2.2). */
    static byte[] extract(byte[] salt, byte[] secret) {
        return hmac(salt).doFinal(secret);
    }

    /** HKDF-Expand (section 2.3) to {@value #BYTES} bytes. The purpose is the RFC's "info". */
    static byte[] expand(byte[] extracted, byte[] purpose) {
        return expand(hmac(extracted), purpose);
    }

    /** The same with the result of {@link #hmac}, which can be used again. */
    static byte[] expand(Mac extracted, byte[] purpose) {
        extracted.update(purpose);
        return extracted.doFinal(new byte[] {1});
    }

    static Mac hmac(byte[] key) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has HmacSHA256", e);
        }
    }
}
