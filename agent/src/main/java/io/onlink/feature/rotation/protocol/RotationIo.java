package io.onlink.feature.rotation.protocol;

import io.onlink.base.message.Attempt;
import io.onlink.core.gossip.wire.FrameType;
import java.time.Duration;

/** The network and the thread of this package. */
public interface RotationIo {
    /** Sends a frame to a run. It can be lost. */
    void send(long boot, FrameType type, byte[] payload, Attempt attempt);

    void after(Duration delay, Runnable task);

    /** Monotonic, in nanoseconds. */
    long now();
}
