package io.onlink.core.gossip.transport;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.RejectReason;
import io.onlink.base.crypto.Sessions;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.thread.EventLoops;
import io.onlink.core.gossip.GossipIo;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.RunKeys;
import io.onlink.core.gossip.Sockets;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.gossip.wire.GossipCodec;
import io.onlink.core.gossip.wire.MalformedGossipException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends and receives gossip as sealed packets on one UDP and one TCP port. Tests use another {@link GossipIo}. */
public final class GossipSockets implements GossipIo, GossipKeys {
    private static final Logger LOG = LoggerFactory.getLogger(GossipSockets.class);

    private final GossipStats stats = new GossipStats();
    private final GossipCodec codec;
    final Transport transport;
    private final Optional<RunKeys> keys;
    private final GossipSettings settings;

    private final Map<FrameType, Messenger.Receiver> handlers = new ConcurrentHashMap<>();
    private @Nullable Receiver receiver;
    private volatile Observer observer = new Observer() {};

    /** Lets a feature learn the source addresses of gossip packets. Its methods run on the gossip thread. */
    public interface Observer {
        /** Notes that a SWIM message has come from this address and boot id directly, not on a detour. */
        default void heard(Contact from) {}

        /**
         * Handles a {@link FrameType#WHERE} frame, in which the sender asks from which address its packets arrive.
         * {@code from} has that address, and {@code payload} is the frame's content. The sender need not be a member.
         */
        default void asked(Contact from, byte[] payload) {}
    }

    public GossipSockets(GossipSettings settings) {
        this.codec = new GossipCodec(settings.endpoint().ip().isLoopback());
        this.keys = settings.keys();

        this.settings = settings;
        this.transport = new Transport(settings, stats, this::receive);
    }

    /**
     * Checks that gossip could listen on this address and port, before the host is changed for it.
     *
     * @throws MembershipException if it could not; the message says what to do
     */
    public static void checkPort(Ipv4 bind, int port) throws MembershipException {
        new GossipPort(bind, port).tryOut();
    }

    @Override
    public void keyring(Keyring keyring) {
        transport.keyring(keyring);
    }

    @Override
    public RetiredKeyUsers retiredKeyUsers() {
        return stats.unknownKeys.retired;
    }

    /** Returns the node key pair and this run's leave token, or empty if this run has no node key. */
    public Optional<RunKeys> keys() {
        return keys;
    }

    /** Returns the counters of the traffic on the gossip sockets since the start. */
    public GossipCounters counters() {
        return stats.snapshot();
    }

    public void observeBy(Observer next) {
        observer = next;
    }

    public GossipSettings settings() {
        return settings;
    }

    /** Returns the sealed sessions with other agents. Only the gossip thread may use them. */
    public Sessions sessions() {
        return transport.sessions;
    }

    /** Sets the receiver for incoming frames of a type other than SWIM's. A type without a receiver is ignored. */
    public void handle(FrameType type, Messenger.Receiver handler) {
        handlers.put(type, handler);
    }

    /** Counts a message that was rejected for its malformed content. Any thread may call this. */
    void countMalformed() {
        stats.refused(RejectReason.CONTENT);
    }

    @Override
    public void send(Contact to, FrameType type, byte[] payload) {
        transport.send(to, Frame.oneWay(type, payload), lost -> {});
    }

    /**
     * Returns the content of a datagram that gossip ignores. A feature sends it to a peer's gossip port, which is known
     * to be open, to test whether the peer's kernel accepts a new key.
     */
    public static byte[] keyTest() {
        return Transport.KEY_TEST.clone();
    }

    @Override
    public long now() {
        return System.nanoTime();
    }

    @Override
    public void open(Receiver to) throws MembershipException {
        receiver = to;
        transport.onWaiting(to::waiting);
        try {
            transport.open();
        } catch (MembershipException e) {
            close();
            throw e;
        }
    }

    private void receive(Frame frame) {
        Contact source = frame.source();
        Receiver to = receiver;
        if (source == null || to == null) {
            return;
        }
        if (frame.type() == FrameType.MEMBERSHIP) {
            observer.heard(source);
            try {
                to.message(source, codec.decode(frame.payload()));
            } catch (MalformedGossipException e) {
                LOG.debug("{}: {}", source, e.getMessage());
                countMalformed();
            }
        } else if (frame.type() == FrameType.WHERE) {
            observer.asked(source, frame.payload());
        } else {
            to.heard(source);
            if (!(frame.type() == FrameType.DETOUR
                    ? to.detour(source, frame.payload())
                    : deliver(source, frame.type(), frame.payload()))) {
                countMalformed();
            }
        }
    }

    @Override
    public boolean deliver(Contact from, FrameType type, byte[] payload) {
        return handlers.getOrDefault(type, (address, boot, bytes) -> true).receive(from.ip(), from.boot(), payload);
    }

    @Override
    public void execute(Runnable task) {
        EventLoops.execute(transport.loop(), task);
    }

    @Override
    public Timer schedule(Runnable task, long nanos) {
        Future<?> timer = EventLoops.schedule(transport.loop(), nanos, task);
        return () -> timer.cancel(false);
    }

    @Override
    public int send(Contact to, Message message) {
        byte[] payload = GossipCodec.encode(message);
        send(to, FrameType.MEMBERSHIP, payload);
        return payload.length;
    }

    @Override
    public CompletableFuture<Answer> connect(Contact peer, LongConsumer took) {
        return HostReachability.ask(transport.loop(), transport::outgoing, Sockets.address(peer), took);
    }

    @Override
    public CompletableFuture<Answer> connectOnce(Contact peer, LongConsumer took) {
        return HostReachability.ask(transport.loop(), transport::outgoing, Sockets.address(peer), took, 1);
    }

    @Override
    public CompletableFuture<Answer> connectFrom(Ipv4 source, Contact peer) {
        return HostReachability.ask(
                transport.loop(),
                () -> transport.outgoing().localAddress(Sockets.address(source, 0)),
                Sockets.address(peer),
                millis -> {});
    }

    @Override
    public void expect(Predicate<InetAddress> addresses) {
        transport.expect(addresses);
    }

    @Override
    public void callsBack(LongPredicate boots) {
        transport.callBacks.expectFrom(boots);
    }

    @Override
    public void overloaded(long delay) {
        transport.overloaded(delay);
    }

    @Override
    public long backlog() {
        return transport.backlog();
    }

    /** After {@link #close}, waits until the gossip port is free: up to two minutes, as a busy host may need. */
    public void awaitClosed() throws InterruptedException {
        boolean unused = transport.loop().awaitTermination(2, TimeUnit.MINUTES);
    }

    @Override
    public void close() {
        transport.close();
    }
}
