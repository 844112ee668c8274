package io.onlink.linux.model;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;

/**
 * A tunnel link that a carrier needs, besides the tunnel. The agent recognizes such links by {@link #PREFIX} and the
 * link group {@value Route#PROTOCOL}.
 *
 * @param name at most 15 characters
 * @param kind as for {@code ip link add type}
 * @param local this host's node IP; {@link Ipv4#ANY} if each route has both addresses ({@code external})
 * @param remote the peer's node IP, or {@link Ipv4#ANY} likewise
 * @param key 1 to 2^32-1; 0 for none
 * @param udpPort the port if it sends in UDP, otherwise 0
 * @param sourcePort of those UDP packets; 0 if each inner flow gets its own
 */
public record Device(
        String name, String kind, Ipv4 local, Ipv4 remote, long key, int udpPort, int sourcePort, OuterHeader header) {
    /** Start of all names. */
    public static final String PREFIX = "ol-";

    /** The WireGuard link that leads straight to peers. */
    public static final String WIREGUARD_LINK = PREFIX + "wg";

    /** The WireGuard link whose packets a relay forwards. */
    public static final String RELAY_LINK = PREFIX + "relay";

    /** The UDP port of that link. Its packets travel inside the mesh, between tunnel addresses. */
    public static final int RELAY_PORT = 5119;

    /** The kind of both. */
    public static final String WIREGUARD = "wireguard";

    /**
     * One port for all flows, so that connection tracking needs one entry for each peer and direction. It is an ephemeral port, as those
     * that the kernel would choose, so a stateful firewall gives the same verdict.
     */
    public static final int SOURCE_PORT = 55_117;

    /** A link as the agent wants it. */
    public Device(String name, String kind, Ipv4 local, Ipv4 remote, long key, int udpPort, OuterHeader header) {
        this(name, kind, local, remote, key, udpPort, udpPort == 0 ? 0 : SOURCE_PORT, header);
    }

    /** A WireGuard link. Its port and peers are in a {@link WireGuardState}. */
    public static Device wireGuard(String name) {
        return new Device(name, WIREGUARD, Ipv4.ANY, Ipv4.ANY, 0, 0, OuterHeader.DEFAULT);
    }

    public boolean isWireGuard() {
        return kind.equals(WIREGUARD);
    }

    /** Whether it sends to all peers, and receives from any host. */
    public boolean isShared() {
        return remote.equals(Ipv4.ANY);
    }

    /** What the kernel finds a link by. Two links cannot have the same. */
    public String endpoints() {
        return isWireGuard() ? name : kind + " " + local + " " + remote + " " + key;
    }

    /** The words of {@code ip link add}. */
    @Override
    public String toString() {
        return name + " type " + kind
                + (isWireGuard() ? "" : isShared() ? " external" : " local " + local + " remote " + remote)
                + (key == 0 ? "" : " key " + key)
                + (udpPort == 0
                        ? ""
                        : " encap fou encap-sport " + (sourcePort == 0 ? "auto" : sourcePort) + " encap-dport "
                                + udpPort)
                + (header.equals(OuterHeader.DEFAULT) ? "" : " " + header);
    }
}
