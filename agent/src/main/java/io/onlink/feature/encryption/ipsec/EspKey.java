package io.onlink.feature.encryption.ipsec;

import io.onlink.base.crypto.Hkdf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.random.RandomGenerator;

/** The key for one direction between two nodes: AES-256-GCM in ESP (RFC 4106). Its text form has no secret. */
public final class EspKey {
    private static final int SALT_BYTES = 4;

    private final int spi;
    private final byte[] material;

    /** Derives key, salt and SPI from 32 secret bytes. */
    EspKey(byte[] secret) {
        byte[] rest = Hkdf.expand(secret, "salt and spi".getBytes(StandardCharsets.US_ASCII));
        this.material = ByteBuffer.allocate(Hkdf.BYTES + SALT_BYTES)
                .put(Hkdf.expand(secret, "key".getBytes(StandardCharsets.US_ASCII)))
                .put(rest, 0, SALT_BYTES)
                .array();
        // SPIs below 256 are reserved (RFC 4303 section 2.1).
        this.spi = ByteBuffer.wrap(rest).getInt(SALT_BYTES) | 0x100;
    }

    /** A key that no other node has. */
    public static EspKey random(RandomGenerator random) {
        byte[] secret = new byte[Hkdf.BYTES];
        random.nextBytes(secret);
        return new EspKey(secret);
    }

    /** The security parameters index, which names the key in packets. Never 0. */
    public int spi() {
        return spi;
    }

    /** 32 bytes of key and 4 of salt (RFC 4106 section 8.1). */
    public byte[] material() {
        return material.clone();
    }
}
