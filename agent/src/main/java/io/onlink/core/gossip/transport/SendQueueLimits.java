package io.onlink.core.gossip.transport;

import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.FrameCodec;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the memory of outgoing messages that wait for a session, a connection or a slow peer. Otherwise a faulty
 * member could fill the heap by announcing many peers that do not exist. Only the gossip thread uses this class.
 */
final class SendQueueLimits {
    /** The maximum number of bytes of outgoing messages that may wait to be sent, for all peers together. */
    static final int MAX_BYTES = 4 << 20;

    /** The maximum number of bytes that may wait to be sent to one peer: two frames of maximum length. */
    static final int MAX_BYTES_PER_PEER = 2 * FrameCodec.MAX_FRAME;

    /** The bytes that are added to the length of each queued message, as an estimate for its Java objects. */
    static final int OVERHEAD = 256;

    private final Map<Contact, Integer> bytesByPeer = new HashMap<>();
    private long totalBytes;

    /** Reserves room for an outgoing message of {@code length} bytes. Returns false if it must be dropped. */
    boolean add(Contact to, int length) {
        int size = length + OVERHEAD;
        int queued = bytesByPeer.getOrDefault(to, 0);
        if (queued + size > MAX_BYTES_PER_PEER || totalBytes + size > MAX_BYTES) {
            return false;
        }
        bytesByPeer.put(to, queued + size);
        totalBytes += size;
        return true;
    }

    /** Frees the room that an outgoing message of {@code length} bytes took, after it was sent or has failed. */
    void remove(Contact to, int length) {
        int size = length + OVERHEAD;
        bytesByPeer.computeIfPresent(to, (peer, queued) -> queued > size ? queued - size : null);
        totalBytes -= size;
    }
}
