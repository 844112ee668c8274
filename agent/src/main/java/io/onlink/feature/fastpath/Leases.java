package io.onlink.feature.fastpath;

import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.linux.bpf.BpfObject;
import io.onlink.linux.model.KernelException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * This class loads the programs of {@code fast-path.c}, and tells them when they may give and use leases. A lease lets
 * the packets of one flow skip the kernel's normal path for up to 100 ms. Any thread may call this class.
 */
final class Leases implements AutoCloseable {
    /** Leases end this long after the last {@link #keepAlive}, because the fast path relies on the agent's checks. */
    static final Duration WITHOUT_AGENT = Duration.ofSeconds(5);

    private static final String OBJECT = "fast-path.o";
    private static final byte[] ONLY_KEY = new byte[Integer.BYTES];

    private final BpfObject programs;

    /** A lease is valid only in the generation in which its packet entered the host. */
    private long generation;

    private boolean suspended = true;
    private boolean closed;
    private long aliveUntil;

    /** Loads the programs. They give no lease before {@link #resume} and {@link #keepAlive}. */
    Leases() throws KernelException {
        try (InputStream file = Objects.requireNonNull(Leases.class.getResourceAsStream(OBJECT), OBJECT)) {
            programs = new BpfObject(file.readAllBytes());
        } catch (IOException e) {
            throw new KernelException("cannot read " + OBJECT + ": " + IoErrors.text(e), "");
        }
    }

    /** Returns the file descriptor of the program in this section of {@code fast-path.c}. */
    synchronized int program(String section) {
        return programs.program(section);
    }

    /** Ends all leases, and allows no new one until {@link #resume}. */
    synchronized void suspend() throws KernelException {
        suspended = true;
        write();
    }

    synchronized void resume() throws KernelException {
        suspended = false;
        endAll();
    }

    /** Ends all leases. The next packet of each flow takes the normal path, and may get a new lease. */
    synchronized void endAll() throws KernelException {
        generation++;
        write();
    }

    synchronized void keepAlive() throws KernelException {
        // The JVM and the programs both read CLOCK_MONOTONIC.
        aliveUntil = System.nanoTime() + WITHOUT_AGENT.toNanos();
        write();
    }

    /** Writes {@code struct control}. */
    private void write() throws KernelException {
        if (!closed) {
            ByteBuffer control = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.nativeOrder());
            programs.map("control")
                    .put(
                            ONLY_KEY,
                            control.putLong(suspended ? 0 : generation)
                                    .putLong(aliveUntil)
                                    .array());
        }
    }

    /** Returns the packets that have taken the fast path, by the peer's address. The bytes include outer headers. */
    synchronized Map<Ipv4, GuardCounts.Traffic> traffic() throws KernelException {
        Map<Ipv4, GuardCounts.Traffic> all = new HashMap<>();
        for (byte[] peer : closed ? List.<byte[]>of() : programs.map("peers").keys()) {
            // Each processor has a struct traffic of its own.
            ByteBuffer counters = programs.map("peers").get(peer);
            while (counters.hasRemaining()) {
                long received = counters.getLong();
                long receivedBytes = counters.getLong() + received * SharedIpip.FORMAT.overhead();
                long sent = counters.getLong();
                long sentBytes = counters.getLong() + sent * SharedIpip.FORMAT.overhead();
                all.merge(
                        Ip.of(peer).v4(),
                        new GuardCounts.Traffic(received, receivedBytes, sent, sentBytes),
                        GuardCounts.Traffic::plus);
            }
        }
        return all;
    }

    /** Deletes the counters of a peer. The programs create new counters with the next lease. */
    synchronized void forget(Ipv4 peer) throws KernelException {
        if (!closed) {
            programs.map("peers").delete(peer.bytes());
        }
    }

    /** Releases the programs. Call {@link #suspend} first, because attached programs stay in the kernel. */
    @Override
    public synchronized void close() {
        closed = true;
        programs.close();
    }
}
