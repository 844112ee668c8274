package io.onlink.core.gossip.swim;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** An immutable byte string, compared by content. */
public final class Bytes {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    /** The length in bytes of a leave token, the secret that proves a leave, and of the token's public hash. */
    public static final int TOKEN_LENGTH = 16;

    private final byte[] content;
    private final long hash;

    private Bytes(byte[] content) {
        this.content = content;
        long h = Hash64.of(content.length);
        for (byte b : content) {
            h = Hash64.of(h ^ b);
        }
        this.hash = h;
    }

    /** Returns a byte string that holds a copy of the array. */
    public static Bytes of(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes.clone());
    }

    /** Returns a copy of these bytes. */
    public byte[] toArray() {
        return content.clone();
    }

    public int size() {
        return content.length;
    }

    /** Returns a hash of these bytes that is the same on every node, so that members can compare their records. */
    long hash() {
        return hash;
    }

    /**
     * Returns the public hash of this leave token, the secret that proves a member's leave: the first {@value
     * #TOKEN_LENGTH} bytes of its SHA-256. Members can check a token against it, but cannot compute the token from it.
     */
    Bytes commitment() {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(content);
            return new Bytes(Arrays.copyOf(digest, TOKEN_LENGTH));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java has SHA-256", e);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bytes that && Arrays.equals(content, that.content);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(hash);
    }

    @Override
    public String toString() {
        return content.length + " bytes";
    }
}
