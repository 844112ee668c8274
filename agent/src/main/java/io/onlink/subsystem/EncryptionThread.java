package io.onlink.subsystem;

import io.onlink.gossip.GossipSockets;
import io.onlink.inet.Ipv4;
import io.onlink.ipsec.EspPeer;
import io.onlink.ipsec.EspReconciler;
import io.onlink.ipsec.EspSettings;
import io.onlink.ipsec.KeyMessage;
import io.onlink.ipsec.PairStatus;
import io.onlink.linux.xfrm.SegmentLimit;
import io.onlink.linux.xfrm.Xfrm;
import io.onlink.linux.xfrm.XfrmEvents;
import io.onlink.mesh.Advertisement;
import io.onlink.route.KernelException;
import io.onlink.thread.InputFaults;
import io.onlink.thread.Resources;
import io.onlink.thread.Worker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the passes of an {@link EspReconciler} on the real kernel and network. Any thread. */
final class EncryptionThread implements EspReconciler.Network, AutoCloseable {
    /** How often to look for changed paths, and to repeat a failed pass. */
    private static final long POLL = TimeUnit.SECONDS.toNanos(2);

    /** Least pause between passes. A burst of messages becomes one pass, and a fight over policies cannot use a whole CPU. */
    private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(20);

    /** So that a lossy path does not look blocked. */
    private static final int PACKETS_PER_TEST = 3;

    private static final Logger LOG = LoggerFactory.getLogger(EncryptionThread.class);

    private final Resources resources = new Resources();
    private final RoutedPeers peers;
    private final Consumer<EspReconciler.Result> listener;
    private final XfrmEvents events;
    private final SegmentLimit segments;
    private final DatagramChannel testSocket;
    private final EspReconciler reconciler;
    private final Map<Ipv4, EspReconciler.Received> inbox = new ConcurrentHashMap<>();
    private final Thread thread = Worker.thread("onlink-encrypt", this::run);
    private final AtomicBoolean rekey = new AtomicBoolean();
    private volatile @Nullable GossipSockets gossip;
    private volatile boolean closed;
    private volatile boolean linger = true;
    private volatile String trouble = "";
    private volatile Map<Ipv4, EspPeer> lastPeers = Map.of();
    private volatile long nextPass = System.nanoTime();

    /** Whether the links have the segment limit. */
    private boolean limited;

    /**
     * Opens the sockets.
     *
     * @param settings given the port of the test socket
     * @param listener called after each pass, by one thread at a time
     */
    EncryptionThread(IntFunction<EspSettings> settings, RoutedPeers peers, Consumer<EspReconciler.Result> listener)
            throws KernelException, IOException {
        this.peers = peers;
        this.listener = listener;
        try {
            events = resources.add(XfrmEvents.open());
            segments = resources.add(SegmentLimit.open());
            // Not bound to the node IP: the kernel chooses the source of a test as it does for the tunnel.
            testSocket = resources.add(DatagramChannel.open(StandardProtocolFamily.INET));
            testSocket.setOption(StandardSocketOptions.SO_RCVBUF, 1).bind(null).configureBlocking(false);
            reconciler = new EspReconciler(
                    settings.apply(testSocket.socket().getLocalPort()),
                    resources.add(Xfrm.open()),
                    this,
                    new SecureRandom());
        } catch (KernelException | IOException e) {
            resources.close();
            throw e;
        }
    }

    void start(GossipSockets sockets) {
        gossip = sockets;
        sockets.keyMessages(this::receive);
        thread.start();
    }

    private void receive(Ipv4 from, EspReconciler.Received received) {
        if (lastPeers.containsKey(from)) {
            inbox.merge(
                    from,
                    received,
                    (old, now) -> old.boot() == now.boot()
                                    && old.message().sequence() > now.message().sequence()
                            ? old
                            : now);
            wake();
        }
    }

    void wake() {
        events.wake();
    }

    /** Does not wait for a running pass. */
    void rekey() {
        rekey.set(true);
        wake();
    }

    /** Sets whether keys outlast the routes of their peer, from the next pass on. */
    void linger(boolean on) {
        linger = on;
    }

    /** Why the last pass failed, or empty. */
    String trouble() {
        return trouble;
    }

    private void run() {
        while (!closed) {
            boolean woken = events.await(Math.min(POLL, nextPass - System.nanoTime()));
            long start = System.nanoTime();
            if (closed || (!woken && nextPass - start > 0 && peers.current().equals(lastPeers))) {
                continue;
            }
            try {
                pass();
                trouble = "";
            } catch (KernelException e) {
                if (!e.text().equals(trouble)) {
                    LOG.warn("encrypt: {}", e.text());
                }
                trouble = e.text();
                nextPass = start + POLL;
            }
            LockSupport.parkNanos(PAUSE);
        }
    }

    /** Runs a pass on the calling thread. */
    synchronized EspReconciler.Result pass() throws KernelException {
        Map<Ipv4, EspReconciler.Received> messages = Map.copyOf(inbox);
        messages.forEach(inbox::remove);
        if (rekey.getAndSet(false)) {
            reconciler.rekey();
        }
        reconciler.linger(linger);
        lastPeers = peers.current();
        EspReconciler.Result result = reconciler.reconcile(lastPeers, messages, System.nanoTime());
        nextPass = result.nextPass();
        listener.accept(result);
        // A key carries traffic one pass after it is installed, at the earliest.
        limitSegments(result.pairs().values().stream().anyMatch(PairStatus::hasKeys));
        return result;
    }

    private void limitSegments(boolean needed) throws KernelException {
        if (needed || limited) {
            segments.set(peers.links(), needed);
            limited = needed;
        }
    }

    @Override
    public void send(Advertisement to, KeyMessage message) {
        GossipSockets sockets = gossip;
        if (sockets != null) {
            sockets.sendKeyMessage(to, message);
        }
    }

    @Override
    public void test(Advertisement to) {
        try {
            InetSocketAddress port =
                    new InetSocketAddress(InetAddress.getByAddress(to.nodeIp().bytes()), to.gossipPort());
            for (int i = 0; i < PACKETS_PER_TEST; i++) {
                int unused = testSocket.send(ByteBuffer.wrap(GossipSockets.keyTest()), port);
            }
        } catch (IOException e) {
            LOG.debug("cannot send a test packet to {}: {}", to.name(), e.toString());
        }
    }

    @Override
    public void dropped(Ipv4 from, Throwable fault) {
        InputFaults.IPSEC.dropped("a key message from " + from, fault);
    }

    /** States and policies stay in the kernel. */
    @Override
    public void close() throws IOException {
        closed = true;
        wake();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        resources.close();
    }
}
