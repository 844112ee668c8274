package io.onlink.core.gossip.wire;

import io.onlink.core.gossip.swim.Contact;
import org.jspecify.annotations.Nullable;

/**
 * One message between two agents.
 *
 * @param source the sender of a received frame; null if this frame is to be sent
 */
@SuppressWarnings("ArrayRecordComponent")
public // frames are neither compared nor changed
record Frame(FrameType type, byte[] payload, @Nullable Contact source) {
    public static Frame oneWay(FrameType type, byte[] payload) {
        return new Frame(type, payload, null);
    }

    /** Returns a copy of this received frame with {@code sender} as its source. */
    public Frame from(Contact sender) {
        return new Frame(type, payload, sender);
    }
}
