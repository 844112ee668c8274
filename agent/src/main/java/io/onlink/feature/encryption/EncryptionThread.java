package io.onlink.feature.encryption;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.thread.InputFaults;
import io.onlink.base.thread.Resources;
import io.onlink.base.thread.Worker;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.status.PairStatus;
import io.onlink.feature.encryption.ipsec.EspMessage;
import io.onlink.feature.encryption.ipsec.EspProtection;
import io.onlink.feature.encryption.ipsec.EspReconciler;
import io.onlink.feature.encryption.ipsec.EspSettings;
import io.onlink.feature.encryption.xfrm.Segmentation;
import io.onlink.feature.encryption.xfrm.Xfrm;
import io.onlink.feature.encryption.xfrm.XfrmEvents;
import io.onlink.linux.model.KernelException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the passes of an {@link EspProtection} on the real kernel and network. Any thread. */
final class EncryptionThread implements EspReconciler.Network, AutoCloseable {
    /** How often to look for changed paths, and to repeat a failed pass. */
    private static final long POLL = TimeUnit.SECONDS.toNanos(2);

    /** Least pause between passes. A burst of messages becomes one pass, and a fight over policies cannot use a whole CPU. */
    private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(20);

    /** So that a lossy path does not look blocked. */
    private static final int PACKETS_PER_TEST = 3;

    private static final Logger LOG = LoggerFactory.getLogger(EncryptionThread.class);

    final EspProtection protection;

    private final Resources resources = new Resources();
    private final Listener listener;
    private final EspSupport support;
    private final XfrmEvents events;
    private final Segmentation segments;
    private final DatagramChannel testSocket;
    private final Thread thread = Worker.thread("onlink-encrypt", this::run);

    private volatile @Nullable Messenger gossip;
    private volatile long ownBoot;
    private volatile boolean closed;
    private volatile long nextPass = System.nanoTime();
    private volatile Collection<String> links;
    private volatile boolean knowsLinks;

    /** Whether the loop has read the links since the last pass here. They may be new. */
    private final AtomicBoolean linksRead = new AtomicBoolean();

    /** Told what the thread does. */
    interface Listener {
        /** After each pass, by one thread at a time. */
        void passed(EspReconciler.Result result);

        /** At least every two seconds, with the reason why the last pass failed; that is empty if it did not. */
        void running(String trouble);
    }

    /**
     * Opens the sockets, and takes over what a previous run has left.
     *
     * @param settings gives the present settings, given the port of the test socket
     */
    EncryptionThread(
            IntFunction<EspSettings> settings,
            String tunnel,
            EspSupport support,
            Listener listener,
            Xfrm.PolicyListener policies)
            throws KernelException, IOException {
        this.listener = listener;
        this.support = support;

        this.links = List.of(tunnel);
        try {
            Xfrm xfrm = resources.add(Xfrm.open());
            xfrm.onPolicy(policies);
            events = resources.add(XfrmEvents.open(xfrm));
            segments = resources.add(Segmentation.open());
            // Not bound to the node IP: the kernel chooses the source of a test as it does for the tunnel.
            testSocket = resources.add(DatagramChannel.open(StandardProtocolFamily.INET));
            testSocket.setOption(StandardSocketOptions.SO_RCVBUF, 1).bind(null).configureBlocking(false);
            int port = testSocket.socket().getLocalPort();
            EspReconciler reconciler = new EspReconciler(settings.apply(port), xfrm, this, new SecureRandom());
            protection = new EspProtection(reconciler, () -> settings.apply(port), System::nanoTime, this::passed);
            protection.pass();
        } catch (KernelException | IOException e) {
            resources.close();
            throw e;
        }
    }

    void start(Messenger messenger) {
        ownBoot = messenger.keys().boot();
        gossip = messenger;
        thread.start();
    }

    boolean receive(Ipv4 from, long boot, byte[] payload) {
        // The peer repeats a message that comes before the start.
        return gossip == null || receive(protection, ownBoot, this::wake, from, boot, payload);
    }

    /** Returns false if the message is malformed or forged. Static, so that its test needs no kernel. */
    static boolean receive(
            EspProtection protection, long ownBoot, Runnable wake, Ipv4 from, long boot, byte[] payload) {
        Optional<EspMessage> message = EspMessage.decode(payload);
        // The peer repeats a message that comes before its claim.
        Advertisement sender = protection.agentAt(from, boot).orElse(null);
        if (sender == null) {
            return message.isPresent();
        }
        message = message.filter(any -> EspMessage.isFrom(sender, ownBoot, payload));
        if (message.isPresent()
                && protection.receive(sender.nodeIp(), new EspReconciler.Received(boot, message.get()))) {
            wake.run();
        }
        return message.isPresent();
    }

    /** Sets the names of the links that encapsulate. */
    void links(Collection<String> names) {
        links = names;
        knowsLinks = true;
        linksRead.set(true);
    }

    /** Asks for a pass, and does not wait for it. */
    void wake() {
        events.wake();
    }

    private void run() {
        String trouble = "";
        while (!closed) {
            listener.running(trouble);
            boolean woken = events.await(Math.min(POLL, nextPass - System.nanoTime()));
            long start = System.nanoTime();
            if (events.takeChanged()) {
                protection.changedByOthers();
            }
            if (closed || (!woken && nextPass - start > 0 && !protection.hasNews())) {
                continue;
            }
            try {
                protection.pass();
                trouble = "";
            } catch (KernelException e) {
                trouble = e.text();
                nextPass = start + POLL;
            }
            LockSupport.parkNanos(PAUSE);
        }
    }

    private void passed(EspReconciler.Result result) throws KernelException {
        nextPass = result.nextPass();
        listener.passed(result);
        // A key carries traffic one pass after it is installed, at the earliest.
        boolean needed = result.pairs().values().stream().anyMatch(PairStatus::hasKeys) && Segmentation.mayCorruptEsp();
        boolean limited = support.limitsOffload();
        // The offload of all links comes back together, so that waits until the loop has named them.
        if (needed ? !limited || linksRead.getAndSet(false) : limited && knowsLinks) {
            support.limitsOffload(!needed); // A failure is repeated.
            segments.offload(links, !needed);
            support.limitsOffload(needed);
        }
    }

    @Override
    public void send(Advertisement to, EspMessage message) {
        Messenger messenger = gossip;
        if (messenger != null) {
            messenger.sendDirectly(
                    to, FrameType.KEYS, message.signed(messenger.keys().node(), ownBoot, to.boot()));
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
