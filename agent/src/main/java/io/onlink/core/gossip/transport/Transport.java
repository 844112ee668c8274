package io.onlink.core.gossip.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.ThreadAwareExecutor;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.PacketSink;
import io.onlink.base.crypto.RejectReason;
import io.onlink.base.crypto.SealedPacket;
import io.onlink.base.crypto.Session;
import io.onlink.base.crypto.SessionCallback;
import io.onlink.base.crypto.Sessions;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.thread.AcceptErrors;
import io.onlink.base.thread.EventLoops;
import io.onlink.base.thread.InputFaults;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.Sockets;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameCodec;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.gossip.wire.MalformedGossipException;
import io.onlink.linux.PathMtuDiscovery;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends and receives sealed frames over one UDP and one TCP port. The gossip thread owns the sockets and the sessions.
 *
 * <p>A frame that fits into a datagram is sent by UDP, a longer one by TCP. Packets from outside the mesh are counted
 * and dropped without an answer.
 */
final class Transport implements PacketSink {
    /** Timeout of a TCP connection attempt, in milliseconds. */
    static final int CONNECT_TIMEOUT_MILLIS = 1000;

    /** The payload of the datagrams with which IPsec tests a new key in the peer's kernel. Gossip discards them. */
    static final byte[] KEY_TEST = "onlink key test".getBytes(StandardCharsets.US_ASCII);

    /** Gets each frame that arrives from another agent, decrypted and decoded, on the gossip thread. */
    interface Inbox {
        /** Handles a received frame, whose {@link Frame#source} names the sender and is never null. */
        void frame(Frame frame);
    }

    final GossipStats stats;
    final ConnectionLimits limits = new ConnectionLimits();
    final Sessions sessions;

    /**
     * The gossip thread's lag under overload, in nanoseconds. A handshake waits longer by twice this time before it
     * retries, because the answer may be delayed too.
     */
    private long overloadDelay;

    private final Inbox inbox;
    private final GossipSettings settings;
    private final CompletableFuture<IoHandler> io = new CompletableFuture<>();
    private final IoEventLoopGroup group = EventLoops.create("onlink-gossip", this::ioHandler);
    private final IoEventLoop loop = group.next();
    private final ByteBufAllocator heap = new UnpooledByteBufAllocator(false);

    private final SendQueueLimits queued = new SendQueueLimits();
    private final OutboundStreams streams = new OutboundStreams(this, this::outgoing);
    final CallBacks callBacks = new CallBacks(this, streams);

    /**
     * The timer that repeats or gives up unanswered session handshakes, or null if none is under way. The fields from
     * here on belong to the gossip thread.
     */
    private @Nullable Future<?> timer;

    private long timerAt;

    /** Matches the addresses of seeds and members, even silent ones. {@link #expect} says how they are favoured. */
    private Predicate<InetAddress> expected = address -> false;

    /** Is told of each agent that repeats its session handshake because it got no answer from this host in time. */
    private Consumer<Contact> waiting = agent -> {};

    /** The UDP socket, or null while the transport is not open. Any thread may read this field. */
    private volatile @Nullable GossipSocket udp;

    Transport(GossipSettings settings, GossipStats stats, Inbox inbox) {
        this.settings = settings;
        this.stats = stats;
        this.inbox = inbox;

        Contact self = settings.endpoint();
        // Accept a HELLO that names any address: NAT changes the addresses, and a host without a node IP does not know
        // yet whether it is behind NAT.
        boolean anyAddress = settings.bind().equals(Ipv4.ANY)
                || settings.site().nat().isPresent()
                || settings.self().nodeIp().equals(Ipv4.ANY);
        this.sessions = new Sessions(
                new Sessions.Self(self.boot(), Sockets.address(self), anyAddress),
                settings.keyring(),
                this,
                new SecureRandom(),
                System.nanoTime());
    }

    private IoHandler ioHandler(ThreadAwareExecutor executor) {
        io.complete(NioIoHandler.newFactory().newHandler(executor));
        return io.join();
    }

    boolean isBehindSharedNat() {
        return settings.self().isBehindSharedNat();
    }

    EventLoop loop() {
        return loop;
    }

    /** Binds the UDP and TCP sockets of the gossip port, and starts the gossip thread. */
    void open() throws MembershipException {
        InetSocketAddress local = Sockets.address(settings.bind(), settings.port());
        Channel unused = bound(
                new ServerBootstrap()
                        .group(group)
                        .channelFactory(Sockets::listening)
                        .handler(new AcceptErrors(InputFaults.GOSSIP))
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.ALLOCATOR, heap)
                        .childHandler(new ChannelInitializer<SocketChannel>() {
                            @Override
                            protected void initChannel(SocketChannel channel) {
                                channel.pipeline().addLast(new InboundStream(Transport.this));
                            }

                            @Override
                            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                                InputFaults.GOSSIP.dropped("a new connection", cause);
                                var unusedClose = context.close();
                            }
                        })
                        .bind(local),
                "TCP");
        try {
            GossipSocket socket = GossipSocket.open(local, loop, this::datagram, System::nanoTime);
            PathMtuDiscovery.allowFragmentation(socket.selectableChannel());
            udp = socket;
        } catch (IOException e) {
            throw failed("UDP", e);
        }
    }

    private Channel bound(ChannelFuture binding, String protocol) throws MembershipException {
        if (binding.awaitUninterruptibly(10, TimeUnit.SECONDS) && binding.isSuccess()) {
            return binding.channel();
        }
        throw failed(protocol, binding.cause());
    }

    private MembershipException failed(String protocol, @Nullable Throwable cause) {
        close();
        return new GossipPort(settings.bind(), settings.port()).failed(protocol, cause);
    }

    /** Replaces the mesh keys. Any thread may call this. */
    void keyring(Keyring keyring) {
        EventLoops.execute(loop, () -> sessions.keyring(keyring));
    }

    /**
     * Sends a frame, after a handshake if there is no session with the peer. Any thread may call this.
     *
     * @param failed called if the frame could not be sent, on the gossip thread or before this method returns
     */
    void send(Contact to, Frame frame, Consumer<Throwable> failed) {
        byte[] text;
        try {
            text = FrameCodec.encode(frame);
        } catch (IllegalArgumentException tooLarge) {
            failed.accept(tooLarge);
            return;
        }
        boolean fits = text.length + SealedPacket.OVERHEAD <= FrameCodec.MAX_DATAGRAM;
        if (udp == null || loop.isShuttingDown()) {
            failed.accept(new ConnectException("gossip is closed"));
        } else if (loop.inEventLoop()) {
            send(to, text, fits, failed);
        } else {
            EventLoops.execute(loop, () -> send(to, text, fits, failed));
        }
    }

    private void send(Contact to, byte[] text, boolean fits, Consumer<Throwable> failed) {
        if (!queued.add(to, text.length)) {
            failed.accept(new ConnectException("too many messages are waiting to be sent"));
            return;
        }
        OutboundStreams.Callback callback = error -> {
            queued.remove(to, text.length);
            if (error != null) {
                failed.accept(error);
            }
        };
        sessions.reach(Sockets.address(to), to.boot(), System.nanoTime(), new SessionCallback() {
            @Override
            public void ready(Session session) {
                if (fits) {
                    sessions.send(session, text, System.nanoTime());
                    callback.done(null);
                } else if (callBacks.isNeeded(session)) {
                    callBacks.send(session, text, callback);
                } else {
                    streams.send(session, text, callback);
                }
            }

            @Override
            public void failed(String reason) {
                callback.done(new ConnectException(reason));
            }
        });
        updateTimer();
    }

    /** Returns for how many nanoseconds the gossip thread has read datagrams without a break, delaying its timers. */
    long backlog() {
        GossipSocket socket = udp;
        return socket == null ? 0 : socket.backlog();
    }

    /** Sets the gossip thread's lag in nanoseconds, or 0 if none. Handshakes retry later by twice that time. */
    void overloaded(long delay) {
        boolean ended = delay == 0 && overloadDelay > 0;
        overloadDelay = delay;
        if (ended) {
            updateTimer();
        }
    }

    /** Schedules the next retry or timeout of the unanswered session handshakes, if there are any. */
    private void updateTimer() {
        if (!sessions.isWaiting()) {
            return;
        }
        long deadline = sessions.deadline() + 2 * overloadDelay;
        Future<?> current = timer;
        if (current != null) {
            if (deadline - timerAt >= 0) {
                return;
            }
            current.cancel(false);
        }
        timerAt = deadline;
        timer = EventLoops.schedule(loop, Math.max(0, deadline - System.nanoTime()), () -> {
            timer = null;
            sessions.tick(System.nanoTime());
            updateTimer();
        });
    }

    private void datagram(byte[] packet, int length, InetSocketAddress source) {
        stats.datagramsReceived.increment();
        stats.bytesReceived.add(length);
        if (length > FrameCodec.MAX_DATAGRAM) {
            stats.refused(RejectReason.SIZE);
        } else if (!Arrays.equals(packet, 0, length, KEY_TEST, 0, KEY_TEST.length)) {
            sessions.datagram(packet, length, source, System.nanoTime());
            startTimer();
        }
    }

    /** Handles a sealed packet that came by TCP. Returns the sender's session, or null to close the connection. */
    @Nullable
    Session frame(byte[] packet, InetSocketAddress source, long now) {
        Session sender = sessions.frame(packet, source, now);
        startTimer();
        return sender;
    }

    /** Sets the timer for handshake retries if none is set. Called after each packet, which may start a handshake. */
    private void startTimer() {
        if (timer == null) {
            updateTimer();
        }
    }

    @Override
    public void datagram(InetSocketAddress to, byte[] packet) {
        GossipSocket socket = udp;
        if (socket != null) {
            stats.datagramsSent.increment();
            stats.bytesSent.add(packet.length);
            socket.send(to, packet);
        }
    }

    @Override
    public void message(Session from, byte[] text) {
        Frame frame;
        try {
            frame = FrameCodec.decode(text).from(Sockets.sender(from.address(), from.boot()));
        } catch (MalformedGossipException e) {
            stats.refused(RejectReason.CONTENT);
            return;
        }
        if (frame.type() == FrameType.CALL_BACK && isBehindSharedNat()) {
            var unused = streams.connection(from);
        }
        try {
            inbox.frame(frame);
        } catch (RuntimeException | Error fault) {
            InputFaults.GOSSIP.dropped("a message from " + from.address(), fault);
        }
    }

    /**
     * Sets which addresses belong to seeds and members. Each of them gets its own warning about an unknown mesh key. If
     * too many TCP connections await authentication, theirs are closed last. Only the gossip thread calls this.
     */
    void expect(Predicate<InetAddress> addresses) {
        expected = addresses;
    }

    /** Returns whether this address belongs to a seed or a member, as opposed to a stranger. */
    boolean knows(InetAddress address) {
        return sessions.knows(address) || expected.test(address);
    }

    @Override
    public void refused(RejectReason why, InetSocketAddress source, int keyId) {
        stats.refused(why);
        if (why == RejectReason.UNKNOWN_KEY) {
            InetAddress address = source.getAddress();
            stats.unknownKeys.retired.packet(address, keyId, System.nanoTime());
            if (knows(address)) {
                stats.unknownKeys.member(address, keyId, System.nanoTime());
            } else {
                stats.unknownKeys.stranger(address, keyId, System.nanoTime());
            }
        }
    }

    /**
     * Sets the listener that learns of each agent that repeats its session handshake because this host has not answered
     * in time. Gossip then asks another member to contact that agent. Call this before {@link #open}.
     */
    void onWaiting(Consumer<Contact> listener) {
        waiting = listener;
    }

    @Override
    public void waiting(InetSocketAddress source, long boot) {
        waiting.accept(Sockets.sender(source, boot));
    }

    @Override
    public void opened(Session session) {
        stats.sessions.increment();
        stats.unknownKeys.retired.cured(session.address().getAddress());
    }

    /** Prepares a TCP connection from this node's address. The caller sets the handler. */
    Bootstrap outgoing() {
        Bootstrap bootstrap = new Bootstrap()
                .group(group)
                .channelFactory(Sockets::outgoing)
                .option(ChannelOption.ALLOCATOR, heap)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS);
        return settings.bind().equals(Ipv4.ANY)
                ? bootstrap
                : bootstrap.localAddress(Sockets.address(settings.bind(), 0));
    }

    /** Closes all sockets and ends the gossip thread. Takes at most 2 s. */
    synchronized void close() {
        udp = null;
        EventLoops.execute(loop, () -> {
            // Closes all sockets first. Netty 4.2 may leave them open, or accept a connection that it cannot serve.
            io.join().prepareToDestroy();
            var unusedEnd = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        });
        var unused = group.terminationFuture().awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
