package io.onlink.core.gossip.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.ReferenceCountUtil;
import io.onlink.base.crypto.Session;
import io.onlink.base.thread.EventLoops;
import io.onlink.base.thread.FatalErrors;
import io.onlink.base.thread.InputFaults;
import java.io.IOException;
import java.net.ConnectException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Outbound TCP connections, for messages that do not fit into a datagram. There is at most one for each peer, and it is
 * closed when idle. Only the gossip thread uses this class.
 */
final class OutboundStreams {
    /** Is called once for an outgoing message, when the kernel has taken the message or sending it has failed. */
    interface Callback {
        /** Receives the reason why the message could not be sent, or null if it was sent. */
        void done(@Nullable Throwable error);
    }

    private final Transport transport;
    private final Supplier<Bootstrap> bootstrap;

    /** The connections that are open or being opened, by the peer's boot id. */
    private final Map<Long, ChannelFuture> connections = new HashMap<>();

    OutboundStreams(Transport transport, Supplier<Bootstrap> bootstrap) {
        this.transport = transport;
        this.bootstrap = bootstrap;
    }

    /** Seals the encoded frame {@code text}, and sends it to the peer by TCP. Opens a connection if there is none. */
    void send(Session to, byte[] text, Callback callback) {
        EventLoops.onDone(connection(to), connected -> {
            if (connected.isSuccess()) {
                write(connected.channel(), () -> transport.sessions.seal(to, text), callback);
            } else {
                // If no socket could be created, Netty calls this on another thread.
                EventLoops.execute(transport.loop(), () -> callback.done(connected.cause()));
            }
        });
    }

    /**
     * Returns the TCP connection to a peer, and opens it if needed. A host behind shared NAT also receives on it,
     * because the peer cannot connect to such a host.
     */
    ChannelFuture connection(Session to) {
        ChannelFuture existing = connections.get(to.boot());
        if (existing != null && (!existing.isDone() || existing.channel().isActive())) {
            return existing;
        }
        boolean twoWay = transport.isBehindSharedNat();
        ChannelFuture connecting = bootstrap
                .get()
                .handler(twoWay ? new ChannelInboundHandlerAdapter() : new Setup())
                .connect(to.address());
        if (twoWay) {
            var unused = EventLoops.schedule(
                    transport.loop(), CallBacks.USE, () -> connections.remove(to.boot(), connecting));
        }
        connections.put(to.boot(), connecting);
        EventLoops.onDone(connecting.channel().closeFuture(), closed -> connections.remove(to.boot(), connecting));
        // Listeners run in the order in which they were added, so the opener is the first packet.
        EventLoops.onDone(connecting, connected -> {
            if (connected.isSuccess()) {
                if (twoWay) {
                    connecting.channel().pipeline().addLast(new InboundStream(transport));
                }
                write(connecting.channel(), () -> transport.sessions.opener(to), error -> {});
            }
        });
        return connecting;
    }

    /**
     * Writes a sealed packet with its length to a TCP connection. Fails if too much already waits for a slow peer.
     *
     * @param packet encrypts the packet when it is written, so that sequence numbers are in order
     */
    void write(Channel stream, Supplier<byte[]> packet, Callback callback) {
        if (!stream.isWritable()) {
            callback.done(new ConnectException("peer reads too slowly"));
            return;
        }
        byte[] bytes = packet.get();
        transport.stats.bytesSent.add(bytes.length);
        ByteBuf frame = stream.alloc()
                .buffer(Integer.BYTES + bytes.length)
                .writeInt(bytes.length)
                .writeBytes(bytes);
        EventLoops.onDone(stream.writeAndFlush(frame), sent -> callback.done(sent.cause()));
    }

    /** Sets up a send-only TCP connection, so that it closes when it is idle or when the peer sends anything. */
    private static final class Setup extends ChannelInitializer<SocketChannel> {
        @Override
        protected void initChannel(SocketChannel channel) {
            FatalErrors.run(() -> addHandlers(channel));
        }

        private static void addHandlers(SocketChannel channel) {
            channel.pipeline()
                    .addLast(new IdleStateHandler(0, 0, InboundStream.IDLE_SECONDS, TimeUnit.SECONDS))
                    .addLast(new ChannelInboundHandlerAdapter() {
                        @Override
                        public void channelRead(ChannelHandlerContext context, Object unexpected) {
                            ReferenceCountUtil.release(unexpected);
                            close(context);
                        }

                        @Override
                        public void userEventTriggered(ChannelHandlerContext context, Object idle) {
                            close(context);
                        }

                        @Override
                        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                            if (!(cause instanceof IOException)) {
                                InputFaults.GOSSIP.dropped(
                                        "a connection to " + context.channel().remoteAddress(), cause);
                            }
                            close(context);
                        }
                    });
        }

        private static void close(ChannelHandlerContext context) {
            var unused = context.close();
        }
    }
}
