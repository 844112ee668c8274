package io.onlink.base.crypto;

import org.bouncycastle.crypto.params.KeyParameter;

/** Bouncy Castle's SipHash-2-4, with one instance for each thread, so that a call allocates nothing. */
final class SipHash {
    private static final ThreadLocal<org.bouncycastle.crypto.macs.SipHash> MAC =
            ThreadLocal.withInitial(org.bouncycastle.crypto.macs.SipHash::new);

    private SipHash() {}

    /** Returns the key that consists of the first 16 of these bytes. */
    static KeyParameter key(byte[] bytes) {
        return new KeyParameter(bytes, 0, 16);
    }

    /** Returns the hash of the first {@code length} bytes. */
    static long hash(KeyParameter key, byte[] in, int length) {
        var mac = MAC.get();
        mac.init(key);
        mac.update(in, 0, length);
        return mac.doFinal();
    }
}
