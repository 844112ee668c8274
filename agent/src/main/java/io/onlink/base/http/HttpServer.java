package io.onlink.base.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.Promise;
import io.onlink.base.thread.AcceptErrors;
import io.onlink.base.thread.EventLoops;
import io.onlink.base.thread.InputFaults;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves endpoints over TCP and a unix socket, on one thread of its own. */
public final class HttpServer implements AutoCloseable {
    private static final long CLOSE_SECONDS = 2;

    /** Ports below this one need CAP_NET_BIND_SERVICE (ip(7)). */
    private static final int FIRST_UNPRIVILEGED = 1024;

    private final Router router;
    private final Throttle throttle;
    private final String socketMode;
    private final IoEventLoopGroup loop = EventLoops.create("onlink-http", NioIoHandler.newFactory());
    private final ChannelGroup channels = new DefaultChannelGroup(loop.next());
    private volatile @Nullable SocketFile socketFile;
    private @Nullable Channel unix;

    /**
     * Does not listen yet.
     *
     * @throws IllegalArgumentException if two endpoints have the same method and path
     */
    public HttpServer(List<Endpoint> endpoints) {
        this(endpoints, Throttle.NONE, "rw-rw----");
    }

    private HttpServer(List<Endpoint> endpoints, Throttle throttle, String socketMode) {
        this.router = Router.of(endpoints);
        this.throttle = throttle;
        this.socketMode = socketMode;
        keepTimer();
    }

    /** A server whose unix socket every local user may use (mode 0666). All of them together get only a small share of one core. */
    public static HttpServer forAllUsers(List<Endpoint> endpoints) {
        return new HttpServer(endpoints, new Throttle(true), "rw-rw-rw-");
    }

    /** Without any timer, Netty wakes its thread every second. */
    private void keepTimer() {
        var unused = EventLoops.schedule(loop.next(), TimeUnit.HOURS.toNanos(1), this::keepTimer);
    }

    /**
     * Serves the endpoints that are marked for TCP.
     *
     * @param host an address or name of this host
     * @param port 0 for any free port
     * @return the address on which it listens
     * @throws IOException with a message that names the address, the cause and what to do
     */
    public InetSocketAddress bindTcp(String host, int port) throws IOException {
        return bindTcp(host, port, client -> Optional.empty());
    }

    /** Does the same, but answers 403 to each request of a client for which {@code refusal} gives a reason. */
    public InetSocketAddress bindTcp(String host, int port, Function<InetAddress, Optional<String>> refusal)
            throws IOException {
        InetSocketAddress address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new IOException("cannot listen on " + host + ":" + port + ": this name has no address");
        }
        ServerBootstrap listener = listener(NioServerSocketChannel.class, channel -> {
            InetAddress client = ((InetSocketAddress) channel.remoteAddress()).getAddress();
            return router.overTcp().unless(() -> refusal.apply(client));
        });
        listener.option(ChannelOption.SO_REUSEADDR, true);
        String advice = (isLocal(address.getAddress())
                        ? "; stop the other program (ss -antp 'sport = :" + port + "')"
                                + (port < FIRST_UNPRIVILEGED ? ", give this one CAP_NET_BIND_SERVICE" : "")
                        : "; this host has no address " + host + ": add it")
                + ", or choose another --http, or off";
        return (InetSocketAddress)
                bind(listener, address, "TCP " + host + ":" + port, advice).localAddress();
    }

    /** Not derived from the bind error: its text depends on the locale. */
    private static boolean isLocal(InetAddress address) throws IOException {
        return address.isAnyLocalAddress()
                || address.isLoopbackAddress()
                || NetworkInterface.getByInetAddress(address) != null;
    }

    /**
     * Serves all endpoints on a unix socket, by default for owner and group (mode 0660). Replaces a stale socket file. If the
     * file has been removed, a second call creates the socket again.
     *
     * @throws IOException if the path is too long, is not a socket, or another agent answers on it
     */
    public void bindUnix(Path path) throws IOException {
        SocketFile file = new SocketFile(path);
        file.checkFree();
        file.clearStaging();
        Channel bound = bind(
                listener(NioServerDomainSocketChannel.class, channel -> router),
                UnixDomainSocketAddress.of(file.staging()),
                path.toString(),
                "; choose another --run-dir");
        try {
            file.publish(socketMode);
        } catch (IOException e) {
            bound.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
            throw e;
        }
        Channel previous = unix;
        unix = bound;
        socketFile = file;
        if (previous != null) {
            previous.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Whether clients can still find the unix socket: its file may have been removed or replaced. */
    public boolean hasSocketFile() {
        SocketFile file = socketFile;
        return file != null && file.isOurs();
    }

    private ServerBootstrap listener(Class<? extends ServerChannel> type, Function<Channel, Router> router) {
        return new ServerBootstrap()
                .group(loop)
                .channel(type)
                .handler(new AcceptErrors(InputFaults.HTTP))
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(Limits.READ).maxMessagesPerRead(1))
                .childHandler(new ConnectionInitializer(router, channels, throttle));
    }

    private Channel bind(ServerBootstrap listener, SocketAddress address, String name, String advice)
            throws IOException {
        ChannelFuture bound = listener.bind(address).awaitUninterruptibly();
        Throwable failure = bound.cause();
        if (failure != null) {
            throw new IOException("cannot listen on " + name + ": " + failure.getMessage() + advice, failure);
        }
        channels.add(bound.channel());
        return bound.channel();
    }

    /** Deletes the socket file, sends responses that are ready, closes all connections and stops the thread. */
    @Override
    public void close() throws IOException {
        throttle.end();
        try {
            if (socketFile != null) {
                socketFile.delete();
            }
        } finally {
            // A response that was completed just now needs two passes of the event loop: one to arrive, one to be
            // written.
            for (int step = 0; step < 2 && !loop.isShuttingDown(); step++) {
                Promise<Boolean> passed = loop.next().newPromise();
                EventLoops.execute(loop.next(), () -> passed.setSuccess(true));
                passed.awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
            }
            channels.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
            loop.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
                    .awaitUninterruptibly(2 * CLOSE_SECONDS, TimeUnit.SECONDS);
        }
    }
}
