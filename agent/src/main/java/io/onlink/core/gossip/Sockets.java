package io.onlink.core.gossip;

import io.netty.channel.ChannelException;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.linux.PathMtuDiscovery;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** Creates socket addresses, and TCP sockets for Netty whose packets routers may fragment. */
public final class Sockets {
    private Sockets() {}

    /** Returns the sender of a packet as a {@link Contact}. {@code from} must be an IPv4 address. */
    public static Contact sender(InetSocketAddress from, long boot) {
        return new Contact(Ip.of(from.getAddress().getAddress()).v4(), from.getPort(), boot);
    }

    public static InetSocketAddress address(Contact contact) {
        return address(contact.ip(), contact.port());
    }

    /** Returns the socket address for an IP address and a port, without a DNS lookup. */
    public static InetSocketAddress address(Ipv4 ip, int port) {
        try {
            return new InetSocketAddress(InetAddress.getByAddress(ip.bytes()), port);
        } catch (UnknownHostException e) {
            throw new AssertionError("four octets are an address", e);
        }
    }

    /** Creates an unconnected TCP socket whose packets routers may fragment. */
    public static NioSocketChannel outgoing() {
        try {
            SocketChannel channel = SocketChannel.open(StandardProtocolFamily.INET);
            PathMtuDiscovery.allowFragmentation(channel);
            return new NioSocketChannel(channel);
        } catch (IOException e) {
            throw new ChannelException("cannot create a TCP socket: " + e.getMessage(), e);
        }
    }

    /** Creates an unbound TCP server socket whose packets routers may fragment. */
    public static NioServerSocketChannel listening() {
        try {
            ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.INET);
            PathMtuDiscovery.allowFragmentation(channel);
            return new NioServerSocketChannel(channel);
        } catch (IOException e) {
            throw new ChannelException("cannot create a listening TCP socket: " + e.getMessage(), e);
        }
    }
}
