package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.onlink.core.gossip.Node;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class InboundStreamTest {
    private static final long NO_TASK = -1;

    private final Transport transport =
            new Transport(Node.settings(Node.claim(1, 101, 1, Node.freePort())), new GossipStats(), frame -> {});

    @AfterEach
    void close() {
        transport.close();
    }

    private static final class Connection extends EmbeddedChannel {
        @Override
        protected SocketAddress remoteAddress0() {
            return new InetSocketAddress("192.0.2.1", 40000);
        }
    }

    @Test
    void unauthenticatedConnectionHasATimeout() {
        Connection connection = new Connection();
        connection.pipeline().addLast(new InboundStream(transport));
        assertThat(connection.runScheduledPendingTasks())
                .isBetween(1L, TimeUnit.SECONDS.toNanos(InboundStream.AUTHENTICATION_SECONDS));
        var unused = connection.close();
    }

    /** Otherwise a flood of short connections would stay in memory for seconds. */
    @Test
    void closingAConnectionCancelsItsTimeout() {
        Connection connection = new Connection();
        connection.pipeline().addLast(new InboundStream(transport));
        connection.writeInbound(Unpooled.buffer().writeInt(-1));
        assertThat(connection.isOpen()).isFalse();
        assertThat(connection.runScheduledPendingTasks()).isEqualTo(NO_TASK);
    }
}
