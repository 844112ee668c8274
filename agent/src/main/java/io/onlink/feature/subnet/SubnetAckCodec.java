package io.onlink.feature.subnet;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The payload of {@code FrameType.SUBNET_ACK}: the address of a subnet (4 or 16 bytes), and its prefix length (1 byte).
 */
public final class SubnetAckCodec {
    private SubnetAckCodec() {}

    public static byte[] encode(Prefix subnet) {
        byte[] address = subnet.base().bytes();
        return ByteBuffer.allocate(address.length + 1)
                .put(address)
                .put((byte) subnet.length())
                .array();
    }

    /** Returns the acknowledged subnet, or empty if the payload is malformed. */
    public static Optional<Prefix> decode(byte[] payload) {
        int last = payload.length - 1;
        if (last != 4 && last != 16) {
            return Optional.empty();
        }
        Ip address = Ip.of(Arrays.copyOf(payload, last));
        int length = Byte.toUnsignedInt(payload[last]);
        return length <= address.family().bits() ? Optional.of(Prefix.of(address, length)) : Optional.empty();
    }

    /** Tells {@code chooser} that this host does not object to the subnet that it wants. The message can be lost. */
    static void send(Advertisement chooser, Membership membership) {
        membership.send(
                chooser,
                FrameType.SUBNET_ACK,
                encode(chooser.reservations().wanted().orElseThrow()));
    }
}
