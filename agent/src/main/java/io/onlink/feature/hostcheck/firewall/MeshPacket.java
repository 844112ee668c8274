package io.onlink.feature.hostcheck.firewall;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Way;
import io.onlink.feature.hostcheck.firewall.FirewallRules.BaseChain;
import io.onlink.feature.hostcheck.firewall.MeshTraffic.Device;
import io.onlink.linux.nft.NftUapi;

/**
 * A kind of packet that the mesh sends.
 *
 * @param way how it passes this host
 * @param protocol the IP protocol
 * @param input name and index of the link on which it arrives
 * @param output name and index of the link through which it leaves
 * @param source the prefix with its source
 * @param destination the prefix with its destination
 * @param heard whether packets of this kind are known to arrive
 */
record MeshPacket(
        Way way,
        int protocol,
        Ports ports,
        Device input,
        Device output,
        Prefix source,
        Prefix destination,
        boolean heard,
        State state) {
    static final int TCP = 6;
    static final int UDP = 17;

    /** This port stands for all that clients choose. IPIP in UDP uses it as its source port. */
    static final int EPHEMERAL = 55117;

    private static final int PROTOCOL_OFFSET = 9;
    private static final int NEXT_HEADER_OFFSET = 6;

    // These are from the TCP header (RFC 9293 section 3.1).
    private static final int FLAGS_OFFSET = 13;
    private static final byte SYN = 0x02;
    private static final byte ACK = 0x10;

    /** The ports of a packet; 0 stands for any. In an {@code answer}, the source port is the one that the mesh uses. */
    record Ports(int source, int destination, boolean answer) {
        static Ports to(int port) {
            return new Ports(EPHEMERAL, port, false);
        }

        static Ports both(int port) {
            return new Ports(port, port, false);
        }

        int own() {
            return answer ? source : destination;
        }
    }

    /** The state of a connection, with its bit in {@code NF_CT_STATE_BIT} and {@code XT_CONNTRACK_STATE_BIT}. */
    enum State {
        INVALID(1),
        ESTABLISHED(2),
        NEW(8);

        final int bit;

        State(int bit) {
            this.bit = bit;
        }
    }

    /** Creates the first packet of a connection. */
    MeshPacket(Way way, int protocol, Ports ports, Device input, Device output, Prefix source, Prefix destination) {
        this(way, protocol, ports, input, output, source, destination, false, State.NEW);
    }

    Family family() {
        return destination.family();
    }

    /** The link on the side of the peer. */
    Device peerLink() {
        return way.arrives() ? input : output;
    }

    /** Returns the prefix of this host or its workloads. */
    Prefix own() {
        return way.arrives() ? destination : source;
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

    /** Returns what is known of the header of TCP or UDP. */
    PartialBytes transport() {
        PartialBytes header = PartialBytes.unknown(FLAGS_OFFSET + 1);
        if (protocol == TCP) {
            header = header.with(FLAGS_OFFSET, PartialBytes.of(flags()));
        }
        return protocol == TCP || protocol == UDP
                ? header.with(0, port(ports.source)).with(Short.BYTES, port(ports.destination))
                : header;
    }

    byte flags() {
        return ports.answer || state == State.ESTABLISHED ? ACK : SYN;
    }

    private static PartialBytes port(int number) {
        return number == 0
                ? PartialBytes.unknown(Short.BYTES)
                : PartialBytes.of((byte) (number >> Byte.SIZE), (byte) number);
    }

    /**
     * Returns the packet as this chain sees it. It has no output link before routing, and no state before connection
     * tracking. A forward chain may admit only some ports of the workloads on purpose. The other chains also see this
     * host's own packets, so their rules for single ports are not meant for workloads.
     */
    MeshPacket in(BaseChain chain) {
        return new MeshPacket(
                way,
                protocol,
                way.isForwarded() && chain.hook() != NftUapi.NF_INET_FORWARD ? Ports.to(EPHEMERAL) : ports,
                input,
                chain.hook() == NftUapi.NF_INET_PRE_ROUTING ? Device.NONE : output,
                source,
                destination,
                heard,
                chain.precedesTracking() ? State.INVALID : state);
    }

    /** The same packet with another destination. */
    MeshPacket to(Prefix other) {
        return new MeshPacket(way, protocol, ports, input, output, source, other, heard, state);
    }

    /** Returns the same packet to a port that no rule is likely to name. */
    MeshPacket toOrdinaryPort() {
        return new MeshPacket(way, protocol, Ports.to(EPHEMERAL), input, output, source, destination, heard, state);
    }

    /** Returns the same packet from an address that no host has (RFC 5737, RFC 3849). */
    MeshPacket fromStranger() {
        Prefix other = Prefix.parse(family() == Family.IPV4 ? "203.0.113.255/32" : "2001:db8::ffff/128");
        return new MeshPacket(way, protocol, ports, input, output, other, destination, heard, state);
    }

    MeshPacket with(State other) {
        return new MeshPacket(way, protocol, ports, input, output, source, destination, heard, other);
    }

    MeshPacket heard(boolean arrives) {
        return new MeshPacket(way, protocol, ports, input, output, source, destination, arrives, state);
    }

    /** Returns the same request from the other end. */
    @SuppressWarnings("ArgumentSelectionDefectChecker") // the ends change places
    MeshPacket mirrored() {
        return new MeshPacket(way.opposite(), protocol, ports, output, input, destination, source);
    }

    /** Returns the answer to this request. */
    @SuppressWarnings("ArgumentSelectionDefectChecker") // the ends change places
    MeshPacket answer() {
        Ports back = new Ports(ports.destination, ports.source, true);
        return new MeshPacket(way.opposite(), protocol, back, output, input, destination, source)
                .with(State.ESTABLISHED);
    }
}
