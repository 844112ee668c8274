package io.onlink.core.gossip.wire;

import io.onlink.base.crypto.SealedPacket;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The wire format of frames, the same over UDP and TCP. A frame is the plaintext of a
 * {@linkplain io.onlink.base.crypto.SealedPacket sealed packet}:
 *
 * <pre>
 * type (1) | payload
 * </pre>
 */
public final class FrameCodec {
    /** The maximum bytes of a sealed packet sent by UDP. It leaves room for tunnel headers in an MTU of 1500. */
    public static final int MAX_DATAGRAM = 1400;

    /** The maximum bytes of a sealed packet sent by TCP. That is enough to list several thousand members. */
    public static final int MAX_FRAME = 1 << 20;

    private FrameCodec() {}

    /**
     * Returns the frame's type byte followed by its payload, ready to be sealed.
     *
     * @throws IllegalArgumentException if the sealed packet would be longer than {@link #MAX_FRAME}
     */
    public static byte[] encode(Frame frame) {
        if (frame.payload().length > MAX_FRAME - SealedPacket.OVERHEAD - 1) {
            throw new IllegalArgumentException(frame.type() + " message of " + frame.payload().length
                    + " bytes exceeds the maximum of " + MAX_FRAME);
        }
        return ByteBuffer.allocate(1 + frame.payload().length)
                .put((byte) frame.type().code)
                .put(frame.payload())
                .array();
    }

    public static Frame decode(byte[] text) throws MalformedGossipException {
        FrameType type = text.length == 0 ? null : FrameType.ofCode(text[0]);
        if (type == null) {
            throw new MalformedGossipException(text.length == 0 ? "is empty" : "has unknown type " + text[0]);
        }
        return Frame.oneWay(type, Arrays.copyOfRange(text, 1, text.length));
    }
}
