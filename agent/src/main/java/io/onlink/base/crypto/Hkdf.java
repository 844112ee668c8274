package io.onlink.base.crypto;

import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;

/** Bouncy Castle's HKDF with SHA-256 (RFC 5869), limited to one block of output. */
public final class Hkdf {
    /** Length of the output of both steps in bytes. */
    public static final int BYTES = 32;

    private Hkdf() {}

    /** HKDF-Extract (section 2.2). */
    public static byte[] extract(byte[] salt, byte[] secret) {
        return new HKDFBytesGenerator(new SHA256Digest()).extractPRK(salt, secret);
    }

    /** HKDF-Expand (section 2.3) to {@value #BYTES} bytes. The purpose is the RFC's "info". */
    public static byte[] expand(byte[] extracted, byte[] purpose) {
        HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
        hkdf.init(HKDFParameters.skipExtractParameters(extracted, purpose));
        byte[] key = new byte[BYTES];
        hkdf.generateBytes(key, 0, BYTES);
        return key;
    }
}
