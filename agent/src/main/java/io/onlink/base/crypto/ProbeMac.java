package io.onlink.base.crypto;

import java.nio.ByteBuffer;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * Authenticates short plaintext messages: the id of a mesh key, and a SipHash-2-4 with a key derived from it. It does
 * not encrypt and does not detect replays.
 */
public final class ProbeMac {
    /** Length in bytes. */
    public static final int BYTES = Integer.BYTES + Long.BYTES;

    private final int[] ids;
    private final KeyParameter[] hashKeys;

    /**
     * Creates codes with the first key and accepts codes made with any key.
     *
     * @param purpose a text that differs for each kind of message, so that one cannot pass for another
     */
    public ProbeMac(Keyring ring, String purpose) {
        ids = new int[ring.keys().size()];
        hashKeys = new KeyParameter[ids.length];
        for (int i = 0; i < ids.length; i++) {
            MeshKey key = ring.keys().get(i);
            byte[] derived = key.derive("onlink " + purpose);
            ids[i] = key.id();
            hashKeys[i] = SipHash.key(derived);
        }
    }

    /** Writes the code of {@code message} into {@code to}, {@value #BYTES} bytes from {@code offset} on. */
    public void put(byte[] message, byte[] to, int offset) {
        ByteBuffer.wrap(to, offset, BYTES).putInt(ids[0]).putLong(hash(0, message));
    }

    /** Whether {@code from} has a valid code of {@code message} at {@code offset}. */
    public boolean fits(byte[] message, byte[] from, int offset) {
        ByteBuffer code = ByteBuffer.wrap(from, offset, BYTES);
        int id = code.getInt();
        for (int i = 0; i < ids.length; i++) {
            if (ids[i] == id) {
                return hash(i, message) == code.getLong();
            }
        }
        return false;
    }

    private long hash(int key, byte[] message) {
        return SipHash.hash(hashKeys[key], message, message.length);
    }
}
