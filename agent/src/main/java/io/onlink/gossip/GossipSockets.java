package io.onlink.gossip;

import io.onlink.crypto.Keyring;
import io.onlink.crypto.RejectReason;
import io.onlink.gossip.swim.Contact;
import io.onlink.gossip.swim.Message;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.ipsec.EspReconciler;
import io.onlink.ipsec.KeyMessage;
import io.onlink.mesh.Advertisement;
import io.onlink.thread.EventLoops;
import io.onlink.thread.FatalErrors;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The real {@link GossipIo}: sealed packets over one UDP and one TCP port, on one event loop. */
public final class GossipSockets implements GossipIo {
    private static final Logger LOG = LoggerFactory.getLogger(GossipSockets.class);

    private final GossipStats stats = new GossipStats();
    private final GossipCodec codec;
    final Transport transport;
    private volatile BiFunction<Ipv4, List<Prefix>, CompletableFuture<Boolean>> tunnel =
            (nodeIp, address) -> new CompletableFuture<>();
    private volatile BiConsumer<Ipv4, EspReconciler.Received> keyMessages = (from, message) -> {};
    private @Nullable Receiver receiver;

    public GossipSockets(GossipSettings settings) {
        this.codec = new GossipCodec(settings.endpoint().ip().isLoopback());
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

    /** Sets what asks a host for an answer through the tunnel, by node IP and tunnel address. Without it, none answers that way. */
    public void tunnel(BiFunction<Ipv4, List<Prefix>, CompletableFuture<Boolean>> ask) {
        tunnel = ask;
    }

    /** Replaces the keys before any later task runs; sessions and members stay. */
    public void keyring(Keyring keyring) {
        transport.keyring(keyring);
    }

    /** What went over the sockets since the start. */
    public GossipCounters counters() {
        return stats.snapshot();
    }

    /** Tells a peer that its probes arrive here, because it does not receive our replies. Any thread. */
    public void tellProbesArrive(Advertisement peer) {
        Endpoint to = new Endpoint(peer.nodeIp(), peer.gossipPort(), peer.boot());
        transport.send(to, Frame.oneWay(FrameType.HEARD, new byte[0]), lost -> {});
    }

    /** Sets the receiver of the key exchange's messages. It is called on the event loop, with the sender's node IP. */
    public void keyMessages(BiConsumer<Ipv4, EspReconciler.Received> to) {
        keyMessages = to;
    }

    /** Sends a message of the key exchange to this run of a peer. Any thread. */
    public void sendKeyMessage(Advertisement peer, KeyMessage message) {
        Endpoint to = new Endpoint(peer.nodeIp(), peer.gossipPort(), peer.boot());
        execute(() -> transport.send(to, Frame.oneWay(FrameType.KEYS, message.encode()), lost -> {}));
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
        try {
            transport.open();
        } catch (MembershipException e) {
            close();
            throw e;
        }
    }

    private void receive(Frame frame) {
        Endpoint source = frame.source;
        Receiver to = receiver;
        if (source == null || to == null) {
            return;
        }
        if (frame.type == FrameType.MEMBERSHIP) {
            try {
                to.message(source.contact(), codec.decode(frame.payload));
            } catch (MalformedGossipException e) {
                LOG.debug("{}: {}", source, e.getMessage());
                stats.refused(RejectReason.CONTENT);
            }
        } else if (frame.type == FrameType.KEYS) {
            KeyMessage.decode(frame.payload)
                    .ifPresentOrElse(
                            message ->
                                    keyMessages.accept(source.ip(), new EspReconciler.Received(source.boot(), message)),
                            () -> stats.refused(RejectReason.CONTENT));
        } else if (frame.payload.length != 0) {
            stats.refused(RejectReason.CONTENT);
        } else {
            to.probesArrive(source.boot());
        }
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
        transport.send(Endpoint.of(to), Frame.oneWay(FrameType.MEMBERSHIP, payload), lost -> {});
        return payload.length;
    }

    @Override
    public CompletableFuture<Answer> connect(Contact peer, IntSupplier patience, LongConsumer took) {
        return HostReachability.ask(
                transport.loop(), transport::outgoing, Endpoint.of(peer).socket(), patience, took);
    }

    @Override
    public CompletableFuture<Boolean> askThroughTunnel(Ipv4 nodeIp, List<Prefix> subnets) {
        CompletableFuture<Boolean> asked = tunnel.apply(nodeIp, subnets);
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        FatalErrors.onResult(asked, answered -> execute(() -> answer.complete(answered)));
        FatalErrors.onDone(answer, (answered, failure) -> asked.cancel(false));
        return answer;
    }

    @Override
    public void expect(Set<InetAddress> addresses) {
        transport.expect(addresses);
    }

    @Override
    public void overloaded(long delay) {
        transport.overloaded(delay);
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
