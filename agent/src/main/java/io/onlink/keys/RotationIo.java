package io.onlink.keys;

import io.onlink.gossip.FrameType;
import io.onlink.message.Attempt;
import java.time.Duration;

/** The network and the thread of this package. */
public interface RotationIo {
    /** Sends a frame to a run. It can be lost. */
    void send(long boot, FrameType type, byte[] payload, Attempt attempt);

    void after(Duration delay, Runnable task);

    /** Monotonic, in nanoseconds. */
    long now();
}
