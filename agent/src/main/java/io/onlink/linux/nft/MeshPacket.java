package io.onlink.linux.nft;

import io.onlink.inet.Prefix;
import io.onlink.linux.nft.BlockingRule.Way;
import io.onlink.linux.nft.MeshTraffic.Device;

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
    static final int IPIP = 4;
    static final int TCP = 6;
    static final int UDP = 17;

    /** The same packet with another destination. */
    MeshPacket to(Prefix other) {
        return new MeshPacket(way, protocol, port, input, output, source, other, heard, reply);
    }

    /** The same packet as a reply. */
    MeshPacket asReply() {
        return new MeshPacket(way, protocol, port, input, output, source, destination, heard, true);
    }
}
