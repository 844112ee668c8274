package io.onlink.linux;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.Uapi;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.PortUnreachableException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Packets that a member sends unasked to the public address of a new host, one for each of IPIP, IPIP in UDP and WireGuard. 1:1 NAT
 * passes them, and a router that forwards only the gossip port does not. An object receives them; one thread at a time.
 */
public final class TestPackets implements AutoCloseable {
    private static final String TEXT = "onlink NAT test";
    private static final byte[] BYTES = TEXT.getBytes(StandardCharsets.US_ASCII);

    /** The port "discard" (RFC 863). */
    private static final int INNER_PORT = 9;

    /** The maximum number of packets read from one socket in one call. */
    private static final int MAX_BATCH = 1024;

    private static final int WAIT_MILLIS = 1000;

    /** Raw sockets get copies, so it does not matter who has the ports; see raw(7). */
    private final List<Integer> sockets = Stream.of(Outer.IPIP, Outer.FOU)
            .map(outer -> LibC.socket(Uapi.af(Family.IPV4), Uapi.SOCK_RAW | Uapi.SOCK_CLOEXEC, outer.protocol()))
            .toList();

    private final LibC.Block packet = new LibC.Block(128);
    private boolean arrived;

    /**
     * Sends them. IPv4 needs no route for a socket that is bound to a link.
     *
     * @param tunnel the IPIP link; empty to send nothing that looks like an unencrypted tunnel
     */
    public static void send(Ipv4 from, Ipv4 to, Optional<String> tunnel) throws KernelException {
        try (TunnelSocket socket = TunnelSocket.open(new TunnelSocket.Place("", from, 0), BYTES.length)) {
            socket.sendThrough("", from, to, Outer.WIREGUARD.port(), BYTES);
            if (tunnel.isPresent()) {
                socket.sendThrough("", from, to, Outer.FOU.port(), BYTES);
                socket.sendThrough(tunnel.get(), from, to, INNER_PORT, BYTES);
            }
        }
    }

    /** Whether a host that does not use WireGuard now refuses a packet to that port. If so, its firewalls pass the port. Takes up to 1 s. */
    public static boolean reachWireGuardPort(Ipv4 host) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(InetAddress.getByAddress(host.bytes()), Outer.WIREGUARD.port());
            socket.setSoTimeout(WAIT_MILLIS);
            socket.send(new DatagramPacket(BYTES, BYTES.length));
            socket.receive(new DatagramPacket(new byte[1], 1));
            return false;
        } catch (IOException | UncheckedIOException e) {
            return e instanceof PortUnreachableException;
        }
    }

    /** Whether one has arrived since this object was made. Also true without CAP_NET_RAW, because nothing is known then. */
    public boolean mayHaveArrived() {
        for (int socket : sockets) {
            arrived |= socket < 0;
            for (int i = 0; i < MAX_BATCH && !arrived; i++) {
                int length = LibC.receive(socket, packet, Uapi.MSG_DONTWAIT);
                if (length < 0) {
                    break;
                }
                arrived = StandardCharsets.ISO_8859_1
                        .decode(packet.buffer.slice(0, length))
                        .toString()
                        .endsWith(TEXT);
            }
        }
        return arrived;
    }

    @Override
    public void close() {
        sockets.stream().filter(socket -> socket >= 0).forEach(LibC::close);
    }
}
