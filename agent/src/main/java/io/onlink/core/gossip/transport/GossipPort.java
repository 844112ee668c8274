package io.onlink.core.gossip.transport;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.Sockets;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * The local address and port of gossip. If they cannot be opened, {@link #failed} explains the cause to the user.
 *
 * @param bind local address, or 0.0.0.0 for all
 * @param port the UDP and TCP port
 */
record GossipPort(Ipv4 bind, int port) {
    /**
     * Checks that gossip could listen on this port, by opening and closing a TCP and a UDP socket.
     *
     * @throws MembershipException if one of them cannot be opened
     */
    void tryOut() throws MembershipException {
        try (ServerSocketChannel tcp = ServerSocketChannel.open(StandardProtocolFamily.INET)) {
            tcp.setOption(StandardSocketOptions.SO_REUSEADDR, true);
            tcp.bind(Sockets.address(bind, port));
        } catch (IOException e) {
            throw failed("TCP", e);
        }
        try (DatagramChannel udp = DatagramChannel.open(StandardProtocolFamily.INET)) {
            udp.bind(Sockets.address(bind, port));
        } catch (IOException e) {
            throw failed("UDP", e);
        }
    }

    MembershipException failed(String protocol, @Nullable Throwable cause) {
        String where = protocol + " port " + port + " of " + bind;
        String advice = cause != null && !(cause instanceof BindException)
                ? where + " cannot be opened; if the limit of open files is reached, raise it (ulimit -n)"
                : isOwnAddress()
                        ? where + " is in use or not allowed: stop the other program (ss -lntup 'sport = :" + port
                                + "') or choose another --gossip-port"
                        : where + ": this host does not have that address; set --bind to one that 'ip address' shows";
        return new MembershipException(
                "gossip cannot start: " + advice + reason(cause), cause == null ? new ConnectException() : cause);
    }

    private static String reason(@Nullable Throwable cause) {
        Throwable root = cause;
        while (root != null && root.getCause() != null) {
            root = root.getCause();
        }
        return root == null ? " (timed out)" : " (" + root.getMessage() + ")";
    }

    /**
     * Returns whether this host has the address {@code bind}, by binding any free port there. The text of the failed
     * bind's exception cannot tell that, because it depends on the locale.
     */
    private boolean isOwnAddress() {
        try (DatagramSocket anyPort = new DatagramSocket(Sockets.address(bind, 0))) {
            return anyPort.isBound();
        } catch (SocketException e) {
            return false;
        }
    }
}
