package io.onlink.core.gossip.transport;

import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.FrameCodec;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the memory of messages that wait for a session, a connection or a slow peer. Without a limit, a faulty member
 * could name any number of peers to send to. Only the gossip thread uses this class.
 */
final class SendQueueLimits {
    /** The maximum number of bytes that may wait for all peers together. */
    static final int MAX_BYTES = 4 << 20;

    /** The maximum number of bytes that may wait for one peer. It is enough for two frames of maximum length. */
    static final int MAX_BYTES_PER_PEER = 2 * FrameCodec.MAX_FRAME;

    /** Approximate memory of a message in addition to its text, in bytes. */
    static final int OVERHEAD = 256;

    private final Map<Contact, Integer> bytesByPeer = new HashMap<>();
    private long totalBytes;

    /** Adds a message of this length. Returns false if it exceeds a limit and must not be sent. */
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

    /** Removes a message that was sent or has failed. */
    void remove(Contact to, int length) {
        int size = length + OVERHEAD;
        bytesByPeer.computeIfPresent(to, (peer, queued) -> queued > size ? queued - size : null);
        totalBytes -= size;
    }
}
