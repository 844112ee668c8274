package io.onlink.core.gossip.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.onlink.base.crypto.RejectReason;
import io.onlink.base.crypto.SealedPacket;
import io.onlink.base.crypto.Session;
import io.onlink.base.thread.EventLoops;
import io.onlink.base.thread.InputFaults;
import io.onlink.core.gossip.wire.FrameCodec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the sealed gossip packets of one TCP connection, each preceded by its length in four bytes. The first packet is
 * a CONFIRM, the last step of the handshake that opens the session.
 *
 * <p>The connection is closed at the first invalid packet, and if no complete packet arrives in time.
 *
 * <p>A connection carries packets in one direction, unless a host behind shared NAT opened it ({@link CallBacks}).
 */
final class InboundStream extends ByteToMessageDecoder {
    /** A new TCP connection is closed unless a packet sealed with a mesh key arrives within this many seconds. */
    static final int AUTHENTICATION_SECONDS = 5;

    /** A member's connection is closed after this many seconds without a packet. */
    static final int IDLE_SECONDS = 15;

    private final Transport transport;
    private boolean authenticated;
    private boolean closed;
    private long deadline;

    /** The timer that closes a silent connection. It is cancelled at the close, to free the connection's memory. */
    private @Nullable Future<?> timeout;

    InboundStream(Transport transport) {
        this.transport = transport;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        Channel channel = context.channel();
        if (!(channel.remoteAddress() instanceof InetSocketAddress source)) {
            close(context); // already closed by the peer
            return;
        }
        InetAddress address = source.getAddress();
        transport.limits.addPending(channel, address, transport.knows(address)).forEach(this::reject);
        deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(AUTHENTICATION_SECONDS);
        EventLoops.onDone(channel.closeFuture(), done -> {
            transport.limits.remove(channel);
            Future<?> last = timeout;
            if (last != null) {
                last.cancel(false);
            }
        });
        if (channel.isOpen()) {
            scheduleTimeout(context);
        }
    }

    private void reject(Channel channel) {
        transport.stats.refused(RejectReason.CONNECTION);
        var unused = channel.close();
    }

    /** Closes a member's surplus connection without counting it as refused. Behind shared NAT, it is normal. */
    private static void retire(Channel channel) {
        var unused = channel.close();
    }

    private void scheduleTimeout(ChannelHandlerContext context) {
        long delay = Math.max(1, deadline - System.nanoTime());
        timeout = EventLoops.schedule(context.executor(), delay, () -> checkDeadline(context));
    }

    private void checkDeadline(ChannelHandlerContext context) {
        if (!context.channel().isOpen()) {
            return;
        }
        if (System.nanoTime() - deadline < 0) {
            scheduleTimeout(context);
        } else if (authenticated || context.channel().parent() == null) {
            // A peer need not write on a connection that this host has opened.
            close(context);
        } else {
            reject(context.channel());
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> none) {
        readPacket(context, in);
        // The limits have already removed a closed channel, and its buffer is released with it.
        if (context.channel().isOpen()) {
            transport
                    .limits
                    .setIncomplete(context.channel(), in.readableBytes())
                    .forEach(this::reject);
        }
    }

    private void readPacket(ChannelHandlerContext context, ByteBuf in) {
        if (closed) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (in.readableBytes() < Integer.BYTES) {
            return;
        }
        int length = in.getInt(in.readerIndex());
        int maxLength = authenticated ? FrameCodec.MAX_FRAME : FrameCodec.MAX_DATAGRAM;
        if (length < SealedPacket.OVERHEAD || length > maxLength) {
            transport.stats.refused(RejectReason.SIZE);
            close(context);
        } else if (in.readableBytes() >= Integer.BYTES + length) {
            byte[] packet = new byte[length];
            in.skipBytes(Integer.BYTES).readBytes(packet);
            receive(context, packet);
        }
    }

    private void receive(ChannelHandlerContext context, byte[] packet) {
        long now = System.nanoTime();
        transport.stats.bytesReceived.add(packet.length);
        Session sender =
                transport.frame(packet, (InetSocketAddress) context.channel().remoteAddress(), now);
        if (sender == null) {
            close(context);
            return;
        }
        deadline = now + TimeUnit.SECONDS.toNanos(IDLE_SECONDS);
        if (!authenticated) {
            authenticated = true;
            transport
                    .limits
                    .addMember(context.channel(), sender.boot())
                    .forEach(
                            transport.isBehindSharedNat() || transport.callBacks.isNeeded(sender)
                                    ? InboundStream::retire
                                    : this::reject);
            transport.callBacks.accept(sender, context.channel());
        }
    }

    private void close(ChannelHandlerContext context) {
        closed = true;
        var unused = context.close();
    }

    /** Closes the connection. An {@link IOException}, such as a reset by the peer, is not reported as a fault. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException)) {
            InputFaults.GOSSIP.dropped("a connection from " + context.channel().remoteAddress(), cause);
        }
        close(context);
    }
}
