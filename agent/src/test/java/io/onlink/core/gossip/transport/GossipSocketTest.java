package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.onlink.base.thread.InputFaults;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class GossipSocketTest {
    /**
     * The backlog is the time spent on reading queued datagrams without a break. Four datagrams are queued, and each
     * takes 30 ms, except that the process pauses for a minute during the second. That pause counts as only 200 ms.
     */
    @Test
    void backlogAddsUpTheTimesOfAQueueButNotAPause() throws Exception {
        MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        CompletableFuture<GossipSocket> filled = new CompletableFuture<>();
        AtomicLong clock = new AtomicLong();
        List<Long> backlogs = new CopyOnWriteArrayList<>();
        GossipSocket.Reader reader = (packet, length, from) -> {
            backlogs.add(TimeUnit.NANOSECONDS.toMillis(filled.join().backlog()));
            clock.addAndGet(TimeUnit.MILLISECONDS.toNanos(backlogs.size() == 2 ? 60_000 : 30));
        };
        InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (GossipSocket socket = GossipSocket.open(here, group.next(), reader, clock::get);
                DatagramChannel sender = DatagramChannel.open()) {
            SocketAddress to = ((DatagramChannel) socket.selectableChannel()).getLocalAddress();
            for (int i = 0; i < 4; i++) {
                assertThat(sender.send(ByteBuffer.allocate(1), to)).isOne();
            }
            filled.complete(socket);
            await().until(() -> backlogs.size() == 4);

            assertThat(backlogs).containsExactly(0L, 30L, 230L, 260L);
            assertThat(group.submit(socket::backlog).get(30, TimeUnit.SECONDS)).isZero();
        } finally {
            var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /** Fifty datagrams wait in the socket, and each takes 100 ms to handle. After 2 s, the remaining 30 are dropped. */
    @Test
    void queueThatStandsForTwoSecondsIsDropped() throws Exception {
        MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        CompletableFuture<Boolean> filled = new CompletableFuture<>();
        AtomicLong clock = new AtomicLong();
        List<Integer> lengths = new CopyOnWriteArrayList<>();
        GossipSocket.Reader reader = (packet, length, from) -> {
            filled.join();
            clock.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
            lengths.add(length);
        };
        InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (GossipSocket socket = GossipSocket.open(here, group.next(), reader, clock::get);
                DatagramChannel sender = DatagramChannel.open()) {
            SocketAddress to = ((DatagramChannel) socket.selectableChannel()).getLocalAddress();
            for (int i = 0; i < 50; i++) {
                assertThat(sender.send(ByteBuffer.allocate(1), to)).isOne();
            }
            filled.complete(true);
            await().until(() -> !lengths.isEmpty());
            assertThat(group.submit(lengths::size).get(30, TimeUnit.SECONDS)).isEqualTo(20);

            assertThat(sender.send(ByteBuffer.allocate(2), to)).isEqualTo(2);

            await().until(() -> lengths.contains(2));
            assertThat(lengths).hasSize(21);
        } finally {
            var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    @Test
    void errorDropsOnlyThatDatagram() throws Exception {
        CompletableFuture<Throwable> caught = new CompletableFuture<>();
        MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(
                1,
                task -> {
                    Thread thread = new Thread(task, "onlink-gossip");
                    thread.setUncaughtExceptionHandler((where, error) -> caught.complete(error));
                    return thread;
                },
                NioIoHandler.newFactory());
        InetAddress here = InetAddress.getLoopbackAddress();
        NoClassDefFoundError thrown = new NoClassDefFoundError("io/onlink/core/gossip/swim/Suspicion");
        try (GossipSocket socket = GossipSocket.open(
                        new InetSocketAddress(here, 0),
                        group.next(),
                        (packet, length, from) -> {
                            if (packet[0] == 0) {
                                throw new StackOverflowError("drops only this datagram");
                            }
                            throw thrown;
                        },
                        System::nanoTime);
                DatagramChannel sender = DatagramChannel.open()) {
            InetSocketAddress to = (InetSocketAddress) ((DatagramChannel) socket.selectableChannel()).getLocalAddress();
            long before = InputFaults.GOSSIP.count();
            assertThat(sender.send(ByteBuffer.wrap(new byte[] {0}), to)).isOne();
            assertThat(sender.send(ByteBuffer.wrap(new byte[] {1}), to)).isOne();
            await().until(() -> InputFaults.GOSSIP.count() == before + 2);
            assertThat(caught).isNotDone();
        } finally {
            var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
