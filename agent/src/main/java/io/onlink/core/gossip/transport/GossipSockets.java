package io.onlink.core.gossip.transport;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.RejectReason;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.thread.EventLoops;
import io.onlink.core.gossip.GossipIo;
import io.onlink.core.gossip.GossipSettings;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.RunKeys;
import io.onlink.core.gossip.Sockets;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.wire.Frame;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.gossip.wire.GossipCodec;
import io.onlink.core.gossip.wire.MalformedGossipException;
import io.onlink.core.mesh.Site;
import io.onlink.feature.nat.AddressCheck;
import io.onlink.feature.nat.NatAdvice;
import io.onlink.feature.nat.NatProbe;
import io.onlink.feature.nat.Witnesses;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The real {@link GossipIo}: sealed packets over one UDP and one TCP port, on one event loop. */
public final class GossipSockets implements GossipIo, GossipKeys {
    private static final Logger LOG = LoggerFactory.getLogger(GossipSockets.class);

    private final GossipStats stats = new GossipStats();
    private final GossipCodec codec;
    final Transport transport;
    private final Optional<RunKeys> keys;
    private final Site site;
    private final GossipSettings settings;

    private final Map<FrameType, Messenger.Receiver> handlers = new ConcurrentHashMap<>();
    private @Nullable Receiver receiver;
    private @Nullable AddressCheck addressCheck;
    private volatile Adviser adviser = (asker, placeholder) -> Optional.empty();

    /** Answers a new host that asks for {@link FrameType#ADVICE}. It runs on the event loop. */
    public interface Adviser {
        /** Takes the address from which the question has come, and the placeholder of that host. Empty sends no answer. */
        Optional<NatAdvice> advise(Ipv4 asker, Ipv4 placeholder);
    }

    public GossipSockets(GossipSettings settings) {
        this.codec = new GossipCodec(settings.endpoint().ip().isLoopback());
        this.keys = settings.keys();
        this.site = settings.site();
        this.settings = settings;
        this.transport = new Transport(settings, stats, this::receive);
    }

    /**
     * Checks whether gossip could listen there, before anything is changed for it.
     *
     * @throws MembershipException if not, with what to do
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

    /** The secrets of this run. */
    public Optional<RunKeys> keys() {
        return keys;
    }

    /** What went over the sockets since the start. */
    public GossipCounters counters() {
        return stats.snapshot();
    }

    /** Starts an {@link AddressCheck}, whose results come on the event loop. Any thread. */
    public void checkAddress(Membership membership, Consumer<Optional<AddressCheck.Finding>> result) {
        execute(() -> {
            AddressCheck check =
                    new AddressCheck(settings.advertised(), site, new Witnesses(settings, this, membership), result);
            addressCheck = check;
            handle(FrameType.SEEN, (from, boot, payload) -> {
                NatProbe.decode(from, payload).ifPresent(check::answer);
                return true;
            });
        });
    }

    public void adviseBy(Adviser answerer) {
        adviser = answerer;
    }

    /** Sets the receiver of a type other than {@link FrameType#MEMBERSHIP}. Without one, such messages are ignored. */
    void handle(FrameType type, Messenger.Receiver handler) {
        handlers.put(type, handler);
    }

    /** Any thread. */
    void countMalformed() {
        stats.refused(RejectReason.CONTENT);
    }

    @Override
    public void send(Contact to, FrameType type, byte[] payload) {
        transport.send(to, Frame.oneWay(type, payload), lost -> {});
    }

    /** A datagram that the gossip port ignores. Tests of ESP keys go to that port, because firewalls leave it open. */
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
            if (addressCheck != null) {
                addressCheck.heard(source.ip());
            }
            try {
                to.message(source, codec.decode(frame.payload()));
            } catch (MalformedGossipException e) {
                LOG.debug("{}: {}", source, e.getMessage());
                countMalformed();
            }
        } else if (frame.type() == FrameType.WHERE) {
            NatProbe.answers(source, site).forEach(answer -> send(source, FrameType.SEEN, answer));
            if (frame.payload().length == Integer.BYTES) {
                adviser.advise(source.ip(), Ip.of(frame.payload()).v4())
                        .ifPresent(advice -> send(source, FrameType.ADVICE, advice.encode()));
            }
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

    /** After {@link #close}, waits up to two minutes until the port is free. A busy host may need that. */
    public void awaitClosed() throws InterruptedException {
        boolean unused = transport.loop().awaitTermination(2, TimeUnit.MINUTES);
    }

    @Override
    public void close() {
        transport.close();
    }
}
