package io.onlink.base.crypto;

import java.net.InetSocketAddress;
import java.util.Objects;

/**
 * A received packet whose short hash is valid.
 *
 * @param stream whether it came over TCP
 * @param key the mesh key that it was made with
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record InboundPacket(byte[] packet, int length, InetSocketAddress source, boolean stream, MeshKey key, long now) {
    SealedPacket.Type type() {
        return Objects.requireNonNull(SealedPacket.type(packet));
    }

    long from() {
        return SealedPacket.from(packet);
    }

    long sequence() {
        return SealedPacket.sequence(packet);
    }
}
