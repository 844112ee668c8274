package io.onlink.core.gossip.transport;

import static io.onlink.core.gossip.LoopbackMesh.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelException;
import io.onlink.Patience;
import io.onlink.base.crypto.RejectReason;
import io.onlink.base.crypto.Session;
import io.onlink.base.crypto.SessionCallback;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.Node;
import io.onlink.core.gossip.PlainSettings;
import io.onlink.core.gossip.Sockets;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameType;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** These tests send packets between members on loopback, and send packets from outside the mesh to a member. */
@Timeout(value = 600, unit = TimeUnit.SECONDS)
class TransportTest {
    private static final int FLOOD = 250_000;

    private final int port = Node.freePort();
    private final List<Transport> open = new ArrayList<>();
    private final List<Frame> receivedBy2 = new CopyOnWriteArrayList<>();

    @AfterEach
    void closeAll() {
        open.forEach(Transport::close);
    }

    private Transport transport(int n, Transport.Inbox inbox) throws MembershipException {
        Transport transport = new Transport(Node.settings(Node.claim(n, 100 + n, 1, port)), new GossipStats(), inbox);
        transport.open();
        open.add(transport);
        return transport;
    }

    private Contact at(int n) {
        return new Contact(Node.claim(n, 1, 1, port).nodeIp(), port, 100 + n);
    }

    private static Frame frame(int bytes) {
        return Frame.oneWay(FrameType.MEMBERSHIP, new byte[bytes]);
    }

    private static long refused(Transport transport, RejectReason why) {
        return transport.stats.snapshot().refused().getOrDefault(why, 0L);
    }

    @Test
    void shortFramesUseUdpAndLongFramesTcp() throws MembershipException {
        Transport one = transport(1, frame -> {});
        Transport two = transport(2, receivedBy2::add);
        List<String> errors = new CopyOnWriteArrayList<>();
        // The first message completes the handshake before the test counts datagrams, because the number of handshake
        // retries varies with CPU load.
        one.send(at(2), frame(1), error -> errors.add(error.getMessage()));
        eventually().until(() -> receivedBy2.size() == 1);
        receivedBy2.clear();
        long before = two.stats.snapshot().datagramsReceived();
        for (int bytes : new int[] {0, 1354, 1355, 100_000, 1_000_000}) {
            one.send(at(2), frame(bytes), error -> errors.add(bytes + " " + error.getMessage()));
        }
        eventually().until(() -> receivedBy2.size() == 5);
        assertThat(errors).isEmpty();
        assertThat(receivedBy2.stream().map(frame -> frame.payload().length))
                .containsExactlyInAnyOrder(0, 1354, 1355, 100_000, 1_000_000);
        assertThat(receivedBy2).allSatisfy(frame -> assertThat(frame.source()).isEqualTo(at(1)));
        assertThat(two.stats.snapshot().datagramsReceived() - before).isEqualTo(2);
        assertThat(Node.rejected(two.stats.snapshot())).isZero();
    }

    @Test
    void frameToASilentAddressFails() throws MembershipException {
        Transport one = transport(1, frame -> {});
        List<String> errors = new CopyOnWriteArrayList<>();
        one.send(at(9), frame(1), error -> errors.add(error.getMessage()));
        eventually().until(() -> !errors.isEmpty());
        assertThat(errors).containsExactly("no agent answers at this address");
    }

    @Test
    void waitingFramesAreLimitedInBytes() throws MembershipException {
        Transport one = transport(1, frame -> {});
        List<String> errors = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 100; i++) {
            one.send(at(9), frame(1_000_000), error -> errors.add(error.getMessage()));
        }
        eventually().until(() -> errors.size() == 100);
        assertThat(errors.subList(0, 98)).containsOnly("too many messages are waiting to be sent");
        assertThat(errors.subList(98, 100)).containsOnly("no agent answers at this address");
        transport(2, receivedBy2::add);
        for (int i = 1; i <= 10; i++) {
            int sent = i;
            one.send(at(2), frame(1_000_000), error -> errors.add(error.getMessage()));
            eventually().until(() -> receivedBy2.size() == sent);
        }
        assertThat(errors).hasSize(100);
    }

    @Test
    void busyTransportReleasesItsPort() throws Exception {
        Transport busy = transport(1, frame -> {});
        CompletableFuture<Void> running = new CompletableFuture<>();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        busy.loop().execute(() -> {
            running.complete(null);
            closed.join();
        });
        running.get(Patience.SECONDS, TimeUnit.SECONDS);
        busy.close();
        closed.complete(null);
        eventually().until(busy.loop()::isTerminated);
        assertThatCode(() -> GossipSockets.checkPort(at(1).ip(), port)).doesNotThrowAnyException();
    }

    @Test
    void foreignKeyGetsNoAnswer() throws MembershipException {
        transport(2, receivedBy2::add);
        GossipSettings settings = Node.settings(Node.claim(1, 101, 1, port));
        Transport stranger = new Transport(
                PlainSettings.of(settings.bind(), port, List.of(), settings.self(), Node.newKeyring()),
                new GossipStats(),
                frame -> {});
        stranger.open();
        open.add(stranger);
        List<String> errors = new CopyOnWriteArrayList<>();
        stranger.send(at(2), frame(1), error -> errors.add(error.getMessage()));
        eventually().until(() -> !errors.isEmpty());
        assertThat(receivedBy2).isEmpty();
        assertThat(stranger.stats.snapshot().datagramsReceived()).as("answers").isZero();
    }

    private Socket connected() throws IOException {
        Socket socket = new Socket("127.0.1.2", port);
        socket.setSoTimeout(20);
        return socket;
    }

    /** Returns whether the other end has closed the connection. Fails if the other end has sent a byte. */
    private static boolean closed(Socket socket) {
        try {
            InputStream in = socket.getInputStream();
            int read = in.read();
            assertThat(read).as("answer").isEqualTo(-1);
            return true;
        } catch (SocketTimeoutException open) {
            return false;
        } catch (SocketException reset) {
            return true;
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    @Test
    void silentAndSlowConnectionsAreClosed() throws Exception {
        Transport two = transport(2, receivedBy2::add);
        long start = System.nanoTime();
        try (Socket silent = connected();
                Socket slow = connected()) {
            eventually().until(() -> {
                try {
                    slow.getOutputStream().write(0);
                } catch (SocketException gone) {
                    return closed(slow) && closed(silent);
                }
                return closed(slow) && closed(silent);
            });
            assertThat(System.nanoTime() - start).isGreaterThan(TimeUnit.SECONDS.toNanos(4));
        }
        assertThat(refused(two, RejectReason.CONNECTION) + refused(two, RejectReason.SIZE))
                .isGreaterThanOrEqualTo(1);
    }

    /** Netty logs a stack trace if it accepts a connection on an event loop that is shutting down. */
    @Test
    void loopShutsDownOnlyAfterThePortIsClosed() throws Exception {
        Transport two = transport(2, receivedBy2::add);
        Semaphore busy = new Semaphore(0);
        two.loop().execute(busy::acquireUninterruptibly);

        two.close();
        boolean early = two.loop().isShuttingDown();
        busy.release();

        assertThat(early).isFalse();
        eventually().until(two.loop()::isTerminated);
        assertThatThrownBy(this::connected).isInstanceOf(ConnectException.class);
    }

    @Test
    void invalidLengthClosesTheConnection() throws Exception {
        Transport two = transport(2, receivedBy2::add);
        for (int length : new int[] {-1, 0, 44, 1401, 1 << 20, Integer.MAX_VALUE}) {
            try (Socket socket = connected()) {
                socket.getOutputStream()
                        .write(ByteBuffer.allocate(4).putInt(length).array());
                eventually().until(() -> closed(socket));
            }
        }
        assertThat(refused(two, RejectReason.SIZE)).isEqualTo(6);
        try (Socket socket = connected()) {
            socket.getOutputStream().write(ByteBuffer.allocate(64).putInt(60).array());
            eventually().until(() -> closed(socket));
        }
        assertThat(refused(two, RejectReason.TYPE)).isEqualTo(1);
    }

    @Test
    void connectionsOfOneAddressAreLimited() throws Exception {
        Transport one = transport(1, frame -> {});
        Transport two = transport(2, receivedBy2::add);
        one.send(at(2), frame(2000), error -> {});
        eventually().until(() -> receivedBy2.size() == 1);
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 30; i++) {
                sockets.add(connected());
            }
            eventually()
                    .until(() ->
                            refused(two, RejectReason.CONNECTION) == 30 - ConnectionLimits.MAX_PENDING_PER_ADDRESS);
            eventually()
                    .untilAsserted(() -> assertThat(sockets.stream().filter(TransportTest::closed))
                            .hasSize(30 - ConnectionLimits.MAX_PENDING_PER_ADDRESS));
            one.send(at(2), frame(3000), error -> {});
            eventually().until(() -> receivedBy2.size() == 2);
            assertThat(refused(two, RejectReason.CONNECTION)).isEqualTo(30 - ConnectionLimits.MAX_PENDING_PER_ADDRESS);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /**
     * Opens an encrypted session from {@code member} to test node 2, and returns the result of {@code function}, which
     * gets that session on the event loop of {@code member}.
     */
    private <T> T inSession(Transport member, Function<Session, T> function) throws Exception {
        CompletableFuture<T> result = new CompletableFuture<>();
        member.loop()
                .execute(() ->
                        member.sessions.reach(Sockets.address(at(2)), 102, System.nanoTime(), new SessionCallback() {
                            @Override
                            public void ready(Session session) {
                                result.complete(function.apply(session));
                            }

                            @Override
                            public void failed(String reason) {
                                result.completeExceptionally(new ConnectException(reason));
                            }
                        }));
        return result.get(Patience.SECONDS, TimeUnit.SECONDS);
    }

    /** The callback for a failed send updates the byte count of the send queue, which only the event loop may do. */
    @Test
    void socketErrorIsReportedOnTheEventLoop() throws Exception {
        Transport one = transport(1, frame -> {});
        Transport unused = transport(2, receivedBy2::add);
        OutboundStreams streams = new OutboundStreams(
                one,
                () -> new Bootstrap().group(one.loop()).channelFactory(() -> {
                    throw new ChannelException("Too many open files");
                }));
        CompletableFuture<Boolean> onEventLoop = new CompletableFuture<>();
        Session to = inSession(one, session -> session);
        one.loop()
                .execute(() -> streams.send(
                        to,
                        new byte[1],
                        error ->
                                onEventLoop.complete(error != null && one.loop().inEventLoop())));
        assertThat(onEventLoop.get(30, TimeUnit.SECONDS)).isTrue();
    }

    /** Connects a new test node {@code n} to node 2, and sends a packet of size {@code bytes} without its last byte. */
    private Socket sendIncomplete(int n, int bytes) throws Exception {
        Transport member = transport(n, frame -> {});
        byte[] first = inSession(member, member.sessions::opener);
        Socket socket = connected();
        socket.getOutputStream()
                .write(ByteBuffer.allocate(8 + first.length + bytes - 1)
                        .putInt(first.length)
                        .put(first)
                        .putInt(bytes)
                        .array());
        return socket;
    }

    @Test
    void incompletePacketsOfMembersAreLimited() throws Exception {
        Transport two = transport(2, receivedBy2::add);
        List<Socket> slow = new ArrayList<>();
        try {
            for (int n = 3; n < 11; n++) {
                slow.add(sendIncomplete(n, 1_000_000));
            }
            eventually().until(() -> slow.stream().filter(TransportTest::closed).count() == 4);
            assertThat(refused(two, RejectReason.CONNECTION)).isEqualTo(4);
            Transport one = transport(1, frame -> {});
            one.send(at(2), frame(1_000_000), error -> {});
            eventually().until(() -> receivedBy2.size() == 1);
        } finally {
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    private static long allocated(Transport transport) throws Exception {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long id = transport.loop().submit(() -> Thread.currentThread().getId()).get();
        return threads.getThreadAllocatedBytes(id);
    }

    /**
     * Sends corrupted copies of {@code pattern} to {@code target} until {@code target} has received {@link #FLOOD}
     * datagrams, and checks that no copy is answered.
     */
    private void flood(Transport target, Random random, byte[] pattern) throws IOException {
        InetSocketAddress there = Sockets.address(at(2));
        long start = System.nanoTime();
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(1);
            byte[] bytes = pattern.clone();
            DatagramPacket packet = new DatagramPacket(bytes, bytes.length, there);
            long enough = target.stats.snapshot().datagramsReceived() + FLOOD;
            for (int i = 0;
                    i < 100 * FLOOD && (i % 1000 != 0 || target.stats.snapshot().datagramsReceived() < enough);
                    i++) {
                if (pattern.length == 1400) {
                    bytes[random.nextInt(64)] = (byte) random.nextInt();
                    packet.setLength(random.nextInt(200));
                } else {
                    System.arraycopy(pattern, 0, bytes, 0, bytes.length);
                    bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
                }
                socket.send(packet);
            }
            try {
                socket.receive(packet);
                throw new AssertionError("answered a foreign packet");
            } catch (SocketTimeoutException silence) {
                assertThat(silence).isNotNull();
            }
        }
        System.out.printf(
                "measured flood: %d ns a datagram, %d taken in%n",
                (System.nanoTime() - start) / FLOOD, target.stats.snapshot().datagramsReceived());
    }

    @Test
    void floodAllocatesNothingAndGetsNoAnswer() throws Exception {
        Transport one = transport(1, frame -> {});
        Transport two = transport(2, receivedBy2::add);
        one.send(at(2), frame(100), error -> {});
        eventually().until(() -> receivedBy2.size() == 1);
        byte[] recorded = recordPacket();
        Random random = new Random(5);
        byte[] noise = new byte[1400];
        random.nextBytes(noise);
        long sessions = two.stats.sessions.sum();
        // The test counts sent datagrams only after the handshake, because the number of handshake packets varies with
        // CPU load.
        long sent = two.stats.datagramsSent.sum();
        long before = allocated(two);
        flood(two, random, noise);
        flood(two, random, recorded);
        long allocated = allocated(two) - before;
        System.out.println("measured allocation: " + allocated + " bytes");
        assertThat(allocated).isLessThan(1 << 20);
        assertThat(two.stats.snapshot().datagramsReceived()).isGreaterThan(2L * FLOOD);
        assertThat(two.stats.datagramsSent.sum() - sent).isLessThan(3);
        assertThat(two.stats.sessions.sum()).isEqualTo(sessions);
        assertThat(receivedBy2).hasSize(1);
        sendDuringFlood(one, two, noise);
    }

    /**
     * Sends valid messages from {@code one} to {@code two} while {@code two} is flooded with {@code noise}. The flood
     * pauses while the receiver gets no CPU time, because the kernel would otherwise drop the valid messages too.
     */
    private void sendDuringFlood(Transport one, Transport two, byte[] noise) throws Exception {
        eventually().until(() -> {
            one.send(at(2), frame(100), error -> {});
            // Once a new message has arrived, the receiver's socket holds no datagrams that were sent before this
            // method was called.
            return receivedBy2.size() > 1;
        });
        receivedBy2.clear();
        Thread flood = new Thread(() -> {
            try (DatagramSocket socket = new DatagramSocket()) {
                DatagramPacket packet = new DatagramPacket(noise, 300, Sockets.address(at(2)));
                long sent = two.stats.snapshot().datagramsReceived();
                while (!Thread.currentThread().isInterrupted()) {
                    long received = two.stats.snapshot().datagramsReceived() - receivedBy2.size();
                    for (; sent < received + 100; sent++) {
                        socket.send(packet);
                    }
                }
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        });
        flood.start();
        try {
            for (int i = 1; i <= 200; i++) {
                int sent = i;
                one.send(at(2), frame(i % 50 == 0 ? 5000 : 100), error -> {});
                eventually().until(() -> receivedBy2.size() >= sent - 10);
            }
        } finally {
            flood.interrupt();
            flood.join();
        }
        System.out.println("measured frames received of 200 in a flood: " + receivedBy2.size());
    }

    /** Returns a valid handshake packet that test node 3 has sent to node 7, so that it can be replayed to node 2. */
    private byte[] recordPacket() throws Exception {
        try (DatagramSocket recorder = new DatagramSocket(Sockets.address(at(7)))) {
            recorder.setSoTimeout(Patience.MILLIS);
            Transport three = transport(3, frame -> {});
            three.send(new Contact(at(7).ip(), port, 0), frame(1), error -> {});
            DatagramPacket packet = new DatagramPacket(new byte[1400], 1400);
            recorder.receive(packet);
            return Arrays.copyOf(packet.getData(), packet.getLength());
        }
    }
}
