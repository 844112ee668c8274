package io.onlink.core.gossip.transport;

import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.nio.NioIoHandle;
import io.netty.channel.nio.NioIoOps;
import io.onlink.base.thread.EventLoops;
import io.onlink.base.thread.InputFaults;
import io.onlink.core.gossip.wire.FrameCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectableChannel;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The UDP socket of gossip. Netty serves it on the gossip thread.
 *
 * <p>It receives all datagrams into one buffer, so that a foreign datagram can be rejected without allocating memory.
 * Netty's own datagram channel allocates several objects for each.
 */
final class GossipSocket implements NioIoHandle {
    /** Maximum number of datagrams received before the gossip thread handles other sockets and timers. */
    static final int MAX_BATCH = 256;

    /** Size of the kernel's receive buffer in bytes. The kernel limits it to net.core.rmem_max. */
    private static final int RECEIVE_BUFFER = 1 << 20;

    /** One datagram counts as at most this many ns of work, so that a pause of the process is not seen as overload. */
    private static final long LONGEST_READ = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * If the UDP receive queue has not emptied after this many nanoseconds of work, its datagrams are dropped. A queue
     * that keeps growing makes every answer late, so handshakes and pings would all fail, and be repeated.
     */
    static final long STANDING = TimeUnit.SECONDS.toNanos(2);

    /** The most datagrams discarded at once to empty an overloaded socket. The kernel's buffer holds fewer. */
    private static final int MAX_DROPPED = 4096;

    private static final Logger LOG = LoggerFactory.getLogger(GossipSocket.class);

    /** Handles received datagrams, on the gossip thread. */
    interface Reader {
        /** Handles the first {@code length} bytes of {@code packet}. The array is reused for the next datagram. */
        void datagram(byte[] packet, int length, InetSocketAddress source);
    }

    private final DatagramChannel channel;
    private final Reader reader;
    private final LongSupplier clock;

    /** The receive buffer. It has one byte more than the longest valid datagram, so that longer ones are detected. */
    private final ByteBuffer in = ByteBuffer.allocateDirect(FrameCodec.MAX_DATAGRAM + 1);

    private final ByteBuffer out = ByteBuffer.allocateDirect(FrameCodec.MAX_DATAGRAM);
    private final byte[] packet = new byte[FrameCodec.MAX_DATAGRAM + 1];

    private long backlog;

    /** The ns spent on datagrams since the receive queue was last empty. At 2 s, the queue is discarded. */
    private long busy;

    private GossipSocket(DatagramChannel channel, Reader reader, LongSupplier clock) {
        this.channel = channel;
        this.reader = reader;
        this.clock = clock;
    }

    /** Binds gossip's UDP socket, which {@code loop}, the gossip thread, then reads. The clock counts nanoseconds. */
    static GossipSocket open(InetSocketAddress local, IoEventLoop loop, Reader reader, LongSupplier clock)
            throws IOException {
        DatagramChannel channel = DatagramChannel.open(StandardProtocolFamily.INET);
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER);
            channel.bind(local);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        GossipSocket socket = new GossipSocket(channel, reader, clock);
        EventLoops.onDone(loop.register(socket), done -> {
            if (done.isSuccess()) {
                done.getNow().submit(NioIoOps.READ);
            } else if (!loop.isShuttingDown()) {
                throw new IllegalStateException("cannot receive gossip on " + local, done.cause());
            }
        });
        return socket;
    }

    @Override
    public SelectableChannel selectableChannel() {
        return channel;
    }

    @Override
    public void handle(IoRegistration registration, IoEvent readable) {
        readBatch();
        backlog = 0;
    }

    /** Returns the ns spent so far on the current batch of datagrams, or 0 outside one. A long time shows overload. */
    long backlog() {
        return backlog;
    }

    private void readBatch() {
        for (int i = 0; i < MAX_BATCH; i++) {
            SocketAddress source = receive();
            if (source == null) {
                busy = 0;
                return;
            }
            in.flip();
            int length = in.remaining();
            in.get(packet, 0, length);
            long began = clock.getAsLong();
            read(length, (InetSocketAddress) source);
            long took = Math.min(clock.getAsLong() - began, LONGEST_READ);
            backlog += took;
            busy += took;
            if (busy >= STANDING) {
                dropWaiting();
                return;
            }
        }
    }

    private void dropWaiting() {
        int dropped = 0;
        while (dropped < MAX_DROPPED && receive() != null) {
            dropped++;
        }
        busy = 0;
        LOG.debug("gossip is overloaded; dropped {} waiting datagrams", dropped);
    }

    /** Reads one datagram into the receive buffer. Returns its source, or null if none waits or the read fails. */
    private @Nullable SocketAddress receive() {
        try {
            return channel.receive(in.clear());
        } catch (IOException e) {
            LOG.debug("cannot receive gossip: {}", e.toString());
            return null;
        }
    }

    /** Hands a datagram to the reader. An unexpected exception drops the datagram, and leaves the socket open. */
    private void read(int length, InetSocketAddress source) {
        try {
            reader.datagram(packet, length, source);
        } catch (RuntimeException | Error fault) {
            InputFaults.GOSSIP.dropped("a datagram from " + source, fault);
        }
    }

    /** Sends a datagram, on the gossip thread only. An error is only logged, because any datagram can be lost. */
    void send(InetSocketAddress to, byte[] datagram) {
        out.clear().put(datagram).flip();
        try {
            int unused = channel.send(out, to);
        } catch (IOException e) {
            LOG.debug("cannot send to {}: {}", to, e.toString());
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
