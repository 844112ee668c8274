package io.onlink.lab;

import io.onlink.Patience;
import java.util.Collections;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * This class sends streams of IPIP packets between test hosts. The hosts cannot create such packets themselves, because
 * their tunl0 is a veth and not a real IPIP tunnel.
 */
public final class Ipip implements AutoCloseable {
    private static final int BATCHES_A_SECOND = 4;

    private final Netns net;
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "ipip");
        thread.setDaemon(true);
        return thread;
    });

    public Ipip(Netns net) {
        this.net = net;
    }

    /**
     * Starts a stream of IPIP packets from host {@code from} to host {@code to}. Four times a second, it sends
     * {@code packets} packets with {@code bytes} bytes of UDP payload each.
     */
    public void stream(int from, int to, int packets, int bytes) {
        byte[] inner = Packets.udp("10.42." + from + ".5", "10.42." + to + ".5", "x".repeat(bytes));
        String there = "172.31.7." + to;
        byte[] packet = Packets.in("172.31.7." + from, there, inner);
        var unused = clock.scheduleAtFixedRate(
                () -> send(from, there, Collections.nCopies(packets, packet)),
                0,
                TimeUnit.SECONDS.toMillis(1) / BATCHES_A_SECOND,
                TimeUnit.MILLISECONDS);
    }

    private void send(int from, String there, Iterable<byte[]> packets) {
        try {
            Wire.send(net.ns(from), there, packets);
        } catch (Exception e) {
            throw new IllegalStateException("h" + from + " cannot send to " + there, e);
        }
    }

    @Override
    public void close() {
        clock.shutdownNow();
        try {
            boolean ended = clock.awaitTermination(Patience.SECONDS, TimeUnit.SECONDS);
            if (!ended) {
                throw new IllegalStateException("a stream does not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
