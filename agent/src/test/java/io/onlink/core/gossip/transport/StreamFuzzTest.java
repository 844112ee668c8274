package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.onlink.Patience;
import io.onlink.base.crypto.Session;
import io.onlink.base.crypto.SessionCallback;
import io.onlink.core.gossip.Node;
import io.onlink.core.gossip.wire.Frame;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;

/**
 * This test feeds arbitrary bytes to a mesh member as input from a TCP connection. The member must neither throw nor
 * answer.
 *
 * <p>The fuzzer's input is a list of pieces, each with one byte for its type and two bytes for its length. Depending on
 * its type, a piece is sent as raw bytes, is replaced by the valid first packet of a connection, or is sent encrypted
 * with a valid session key.
 */
class StreamFuzzTest {
    private static final List<Frame> RECEIVED = new ArrayList<>();
    private static Transport target;
    private static Transport member;
    private static Session session;

    private static void openSession() throws Exception {
        if (session != null) {
            return;
        }
        int port = Node.freePort();
        target = new Transport(Node.settings(Node.claim(1, 101, 1, port)), new GossipStats(), RECEIVED::add);
        member = new Transport(Node.settings(Node.claim(2, 102, 1, port)), new GossipStats(), frame -> {});
        target.open();
        member.open();
        InetSocketAddress address = new InetSocketAddress("127.0.1.1", port);
        CompletableFuture<Session> opened = new CompletableFuture<>();
        member.loop()
                .execute(() -> member.sessions.reach(address, 101, System.nanoTime(), new SessionCallback() {
                    @Override
                    public void ready(Session ready) {
                        opened.complete(ready);
                    }

                    @Override
                    public void failed(String reason) {
                        opened.completeExceptionally(new TimeoutException(reason));
                    }
                }));
        session = opened.get(Patience.SECONDS, TimeUnit.SECONDS);
    }

    @AfterAll
    static void closeBoth() {
        if (session != null) {
            target.close();
            member.close();
            session = null;
        }
    }

    @FuzzTest(maxDuration = "10m")
    void pieces(byte[] input) throws Exception {
        openSession();
        RECEIVED.clear();
        InboundStream stream = new InboundStream(target);
        Connection connection = new Connection();
        connection.pipeline().addLast(stream);
        ByteBuf received = Unpooled.buffer();
        ByteBuffer in = ByteBuffer.wrap(input);
        boolean authentic = false;
        try {
            while (in.remaining() >= 3 && connection.isOpen()) {
                int type = in.get() & 3;
                byte[] bytes = new byte[Math.min(in.getShort() & 0xffff, in.remaining())];
                in.get(bytes);
                authentic |= type >= 2;
                received.writeBytes(type < 2 ? bytes : framed(type == 2 ? opener() : seal(bytes)));
                decode(stream, connection.pipeline().firstContext(), received);
            }
            assertThat(RECEIVED.isEmpty() || authentic)
                    .as("accepts members' packets only")
                    .isTrue();
            assertThat(connection.outboundMessages()).as("answers").isEmpty();
        } finally {
            received.release();
            var unused = connection.close();
        }
    }

    /** Calls {@code stream.decode} until it consumes no more bytes, as Netty does, but catches no exceptions. */
    private static void decode(InboundStream stream, ChannelHandlerContext context, ByteBuf received) {
        int before = -1;
        while (context.channel().isOpen() && received.isReadable() && received.readerIndex() != before) {
            before = received.readerIndex();
            stream.decode(context, received, new ArrayList<>());
        }
        received.discardReadBytes();
    }

    private static byte[] opener() throws Exception {
        return member.loop().submit(() -> member.sessions.opener(session)).get();
    }

    private static byte[] seal(byte[] text) throws Exception {
        return member.loop().submit(() -> member.sessions.seal(session, text)).get();
    }

    private static byte[] framed(byte[] packet) {
        byte[] frame =
                Arrays.copyOf(ByteBuffer.allocate(4).putInt(packet.length).array(), 4 + packet.length);
        System.arraycopy(packet, 0, frame, 4, packet.length);
        return frame;
    }

    private static final class Connection extends EmbeddedChannel {
        @Override
        protected SocketAddress remoteAddress0() {
            return new InetSocketAddress("192.0.2.1", 40000);
        }
    }
}
