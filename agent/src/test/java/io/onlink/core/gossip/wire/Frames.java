package io.onlink.core.gossip.wire;

import io.onlink.base.crypto.SealedPacket;
import io.onlink.core.gossip.swim.Message;
import java.util.Arrays;
import java.util.Objects;

/** The text of sealed packets, for tests in other packages that speak to an agent. */
public final class Frames {
    private Frames() {}

    public static byte[] of(FrameType type, byte[] payload) {
        return FrameCodec.encode(Frame.oneWay(type, payload));
    }

    public static byte[] of(Message message) {
        return of(FrameType.MEMBERSHIP, GossipCodec.encode(message));
    }

    public static FrameType type(byte[] text) {
        return Objects.requireNonNull(FrameType.ofCode(text[0]));
    }

    public static byte[] payload(byte[] text) {
        return Arrays.copyOfRange(text, 1, text.length);
    }

    public static Message message(byte[] text) {
        try {
            return new GossipCodec(false).decode(payload(text));
        } catch (MalformedGossipException e) {
            throw new IllegalArgumentException(e);
        }
    }

    public static boolean fitsDatagram(byte[] text) {
        return text.length + SealedPacket.OVERHEAD <= FrameCodec.MAX_DATAGRAM;
    }
}
