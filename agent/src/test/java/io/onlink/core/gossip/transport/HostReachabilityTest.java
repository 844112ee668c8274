package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.GossipIo.Answer;
import io.onlink.core.gossip.Node;
import io.onlink.core.gossip.Sockets;
import io.onlink.linux.Namespace;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 300, unit = TimeUnit.SECONDS)
class HostReachabilityTest {
    private static final int MILLIS = 1500;

    private final BlockingQueue<Long> took = new LinkedBlockingQueue<>();
    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @AfterEach
    void end() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private Bootstrap from(String address) {
        return from(address, NioSocketChannel::new);
    }

    private Bootstrap from(String address, ChannelFactory<NioSocketChannel> sockets) {
        return new Bootstrap()
                .group(group)
                .channelFactory(sockets)
                .localAddress(Sockets.address(Ipv4.parse(address), 0));
    }

    private CompletableFuture<Answer> ask(Supplier<Bootstrap> sockets, InetSocketAddress where) {
        return HostReachability.ask(group.next(), sockets, where, took::add);
    }

    private Answer ask(String from, InetSocketAddress where) {
        return ask(() -> from(from), where).join();
    }

    private static void assertSilent(CompletableFuture<Answer> answer) {
        assertThatThrownBy(() -> answer.get(MILLIS, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
    }

    /** This channel counts its attempts to connect. */
    private static final class Counted extends NioSocketChannel {
        private final AtomicInteger connects;

        Counted(AtomicInteger connects) {
            this.connects = connects;
        }

        @Override
        protected boolean doConnect(SocketAddress to, SocketAddress from) throws Exception {
            connects.incrementAndGet();
            return super.doConnect(to, from);
        }
    }

    /** This TCP listener has a full accept queue, so the kernel drops each SYN for its port. */
    private static final class Full implements AutoCloseable {
        private final ServerSocket socket;
        private final List<SocketChannel> fill = new ArrayList<>();

        Full() throws IOException {
            socket = new ServerSocket(
                    0, 1, Sockets.address(Ipv4.parse("127.0.0.1"), 0).getAddress());
            for (int i = 0; i < 8; i++) {
                SocketChannel channel = SocketChannel.open();
                channel.configureBlocking(false);
                channel.connect(where());
                fill.add(channel);
            }
        }

        InetSocketAddress where() {
            return Sockets.address(Ipv4.parse("127.0.0.1"), socket.getLocalPort());
        }

        /**
         * Closes the listener. The kernel then answers each SYN with a reset, which shows the sender that the host is
         * up.
         */
        void shut() throws IOException {
            socket.close();
        }

        @Override
        public void close() throws IOException {
            shut();
            for (SocketChannel channel : fill) {
                channel.close();
            }
        }
    }

    @Test
    void refusalIsAnAnswer() {
        assertThat(ask("127.0.0.1", Sockets.address(Ipv4.parse("127.0.0.1"), Node.freePort())))
                .isEqualTo(Answer.ACCEPTED_OR_REFUSED);
    }

    /**
     * A paused agent accepts no connections, and its accept queue is limited. The TCP connections with which peers test
     * whether the agent's host is up must not fill that queue, or the host would stop answering.
     */
    @Test
    void pausedAgentsHostAlwaysAnswers() throws IOException {
        InetSocketAddress any = Sockets.address(Ipv4.parse("127.0.0.1"), 0);
        try (ServerSocket still = new ServerSocket(0, 4, any.getAddress())) {
            InetSocketAddress where = Sockets.address(Ipv4.parse("127.0.0.1"), still.getLocalPort());
            for (int i = 0; i < 50; i++) {
                assertThat(ask("127.0.0.1", where)).isEqualTo(Answer.ACCEPTED_OR_REFUSED);
            }
        }
    }

    /**
     * If tcp_syn_retries is 1, connect() times out before the agent's own deadline for a reachability probe. That error
     * must count as no answer from the probed host.
     */
    @Test
    void kernelTimeoutIsSilence() {
        ChannelFactory<NioSocketChannel> givenUp = () -> new NioSocketChannel() {
            @Override
            protected boolean doConnect(SocketAddress remote, SocketAddress local) throws Exception {
                throw new ConnectException("Connection timed out");
            }
        };
        InetSocketAddress anywhere = Sockets.address(Ipv4.parse("127.0.0.1"), 9);
        assertSilent(ask(() -> from("127.0.0.1", givenUp), anywhere));
    }

    @Test
    void silentHostIsAskedAgainAndItsLateAnswerIsMeasured() throws Exception {
        AtomicInteger connects = new AtomicInteger();
        try (Full full = new Full()) {
            CompletableFuture<Answer> answer = ask(() -> from("127.0.0.1", () -> new Counted(connects)), full.where());
            await().until(() -> connects.get() >= HostReachability.QUICK_ATTEMPTS);
            assertThat(answer).isNotDone();
            full.shut();
            assertThat(answer.join()).isEqualTo(Answer.ACCEPTED_OR_REFUSED);
            assertThat(took.take()).isGreaterThan(800L);
        }
    }

    @Test
    void missingSourceAddressIsNoSilence() {
        assertThat(ask("203.0.113.7", Sockets.address(Ipv4.parse("127.0.0.1"), 9)))
                .isEqualTo(Answer.NOT_SENT);
    }

    /**
     * A missing local route and a router's ICMP error make connect() fail in the same way. The missing route must count
     * as "probe not sent", and the ICMP error as "host does not answer".
     */
    @Test
    @Tag("netns")
    void routerErrorIsSilence() throws Exception {
        InetSocketAddress dead = Sockets.address(Ipv4.parse("203.0.113.7"), 9);
        Namespace.inside(() -> {
            assertThat(ask("10.42.1.0", dead)).isEqualTo(Answer.NOT_SENT);
            // The test's network namespace is both sender and router: a packet leaves through the veth link tunl1 and
            // arrives on the other end, "far", where a routing rule rejects it as unreachable.
            Namespace.run("sysctl -qw net.ipv4.ip_forward=1");
            Namespace.run("ip link set far address 02:00:00:00:00:01");
            Namespace.run("ip rule add iif far unreachable");
            Namespace.run("ip neigh add 203.0.113.7 lladdr 02:00:00:00:00:01 dev tunl1 nud permanent");
            Namespace.run("ip route add 203.0.113.7 dev tunl1");
            assertSilent(ask(() -> from("10.42.1.0"), dead));
        });
    }
}
