package io.onlink.core.mesh;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.Purpose;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The part of an advertisement that proves its sender: the node key, and the bytes that this key has signed.
 *
 * @param revision grows with each advertisement of a run
 * @param gossipIp where the node's gossip listens; 0.0.0.0 for its node IP
 * @param encoded the advertisement as it was received, with its signature at the end; empty if it has no signature.
 *     {@link #equals} ignores these bytes
 */
@SuppressWarnings("ArrayRecordComponent") // neither compared nor changed
public record Identity(NodeKey key, long revision, Ipv4 gossipIp, byte[] encoded) {
    /** The length in bytes of the signature field that ends an encoded advertisement, with its tag and length. */
    public static final int SIGNATURE_FIELD = 3 + NodeKey.SIGNATURE;

    /**
     * The protobuf tag and length that must precede an advertisement's signature. They are not signed, so they are
     * compared: a forged shorter length would make a decoder read the rest of the signature as further fields.
     */
    private static final byte[] HEAD = {(byte) 0xba, 0x01, NodeKey.SIGNATURE};

    /** Creates an identity that is not signed yet. The parameters are those of the {@link Identity} record. */
    public Identity(NodeKey key, long revision, Ipv4 gossipIp) {
        this(key, revision, gossipIp, new byte[0]);
    }

    /** Returns whether the advertisement has a valid signature of its own node key. The check takes about 0.1 ms. */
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
