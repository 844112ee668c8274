package io.onlink.core.gossip.swim;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** An immutable byte string, compared by content. */
public final class Bytes {
    /** No bytes. */
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    /** Length of a leave token and of its commitment, in bytes. */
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

    /** A copy of these bytes. */
    public static Bytes of(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes.clone());
    }

    /** A copy of the content. */
    public byte[] toArray() {
        return content.clone();
    }

    /** The length in bytes. */
    public int size() {
        return content.length;
    }

    /** A hash of the content that is the same on every node. */
    long hash() {
        return hash;
    }

    /**
     * The commitment to this leave token: the first {@value #TOKEN_LENGTH} bytes of its SHA-256. Every member can check a
     * token against it, but cannot compute the token from it.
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
