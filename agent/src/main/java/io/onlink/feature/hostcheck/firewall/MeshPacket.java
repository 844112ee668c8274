package io.onlink.feature.hostcheck.firewall;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Way;
import io.onlink.feature.hostcheck.firewall.MeshTraffic.Device;

/**
 * A kind of packet that the mesh sends.
 *
 * @param way how it passes this host
 * @param protocol the IP protocol
 * @param port the destination port, or 0 if it has none or may have any
 * @param input name and index of the link on which it arrives
 * @param output name and index of the link through which it leaves
 * @param source the prefix with its source
 * @param destination the prefix with its destination
 * @param heard whether packets of this kind are known to arrive
 * @param reply whether connection tracking has seen packets of both directions
 */
record MeshPacket(
        Way way,
        int protocol,
        int port,
        Device input,
        Device output,
        Prefix source,
        Prefix destination,
        boolean heard,
        boolean reply) {
    static final int TCP = 6;
    static final int UDP = 17;

    private static final int PROTOCOL_OFFSET = 9;
    private static final int NEXT_HEADER_OFFSET = 6;

    Family family() {
        return destination.family();
    }

    /** The link on the side of the peer. */
    Device peerLink() {
        return way == Way.TO_SUBNET || output.equals(Device.NONE) ? input : output;
    }

    /** Offset of the destination in the IP header, whose last field it is (RFC 791 section 3.1, RFC 8200 section 3). */
    int destinationOffset() {
        return family().headerBytes() - addressBytes();
    }

    int addressBytes() {
        return family().bits() / Byte.SIZE;
    }

    /** What is known of the IP header. */
    PartialBytes header() {
        return PartialBytes.unknown(family().headerBytes())
                .with(family() == Family.IPV4 ? PROTOCOL_OFFSET : NEXT_HEADER_OFFSET, PartialBytes.of((byte) protocol))
                .with(destinationOffset() - addressBytes(), PartialBytes.address(source))
                .with(destinationOffset(), PartialBytes.address(destination));
    }

    /** The same packet with another destination. */
    MeshPacket to(Prefix other) {
        return new MeshPacket(way, protocol, port, input, output, source, other, heard, reply);
    }

    /** The same packet as a reply. */
    MeshPacket asReply() {
        return new MeshPacket(way, protocol, port, input, output, source, destination, heard, true);
    }
}
