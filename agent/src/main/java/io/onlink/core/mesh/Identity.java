package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.Purpose;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The node key in an advertisement.
 *
 * @param revision grows with each advertisement of a run
 * @param gossipIp where the node's gossip listens; 0.0.0.0 for its node IP
 * @param encoded the advertisement as it was received, with its signature at the end; empty if it has none. It does not count for
 *     {@link #equals}
 */
@SuppressWarnings("ArrayRecordComponent") // neither compared nor changed
public record Identity(NodeKey key, long revision, Ipv4 gossipIp, byte[] encoded) {
    /** Length of the field with the signature, in bytes. */
    public static final int SIGNATURE_FIELD = 3 + NodeKey.SIGNATURE;

    /** Tag and length of that field. With another length, the signature's own bytes would be read as fields. */
    private static final byte[] HEAD = {(byte) 0xba, 0x01, NodeKey.SIGNATURE};

    /** Without a signature. */
    public Identity(NodeKey key, long revision, Ipv4 gossipIp) {
        this(key, revision, gossipIp, new byte[0]);
    }

    /** Whether the key has signed the advertisement. It takes about 0.1 ms. */
    public boolean isSigned() {
        int length = encoded.length;
        return length > SIGNATURE_FIELD
                && Arrays.equals(encoded, length - SIGNATURE_FIELD, length - NodeKey.SIGNATURE, HEAD, 0, HEAD.length)
                && key.hasSigned(
                        Purpose.CLAIM,
                        Arrays.copyOf(encoded, length - SIGNATURE_FIELD),
                        Arrays.copyOfRange(encoded, length - NodeKey.SIGNATURE, length));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Identity that
                && revision == that.revision
                && key.equals(that.key)
                && gossipIp.equals(that.gossipIp);
    }

    @Override
    public int hashCode() {
        return key.hashCode() + Long.hashCode(revision);
    }

    @Override
    public String toString() {
        return key.fingerprint() + "/" + revision;
    }
}
