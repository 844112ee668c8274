package io.onlink.feature.rotation.protocol;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.feature.grants.Authority;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;

/** Hosts on a virtual clock. A frame arrives if its receiver has the key that its sender encrypts with, as in gossip. */
final class ModelMesh {
    final SplittableRandom random;
    final Keyring firstKey;
    final Optional<Authority> authority;
    final List<ModelHost> hosts = new ArrayList<>();

    /** All frames that were sent. */
    final List<byte[]> wire = new ArrayList<>();

    /** The share of frames that are lost. */
    double loss;

    /** Without this flag, a host's view changes only when the test calls {@link ModelHost#look}. */
    private final boolean gossips;

    Predicate<Frame> drops = frame -> false;

    /** Runs whenever a host has stored keys. */
    Runnable check = () -> {};

    private final Queue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    /** Creates the other feature of each agent that starts. */
    Function<ModelHost, Passenger> passengers = host -> new NoPassenger();

    private long now;
    private long scheduled;

    private record Event(long at, long number, Runnable task) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Frame(ModelHost from, ModelHost to, FrameType type, byte[] payload) {}

    ModelMesh(long seed, int size, Optional<Authority> authority) {
        this(seed, size, authority, true);
    }

    ModelMesh(long seed, int size, Optional<Authority> authority, boolean gossips) {
        this.gossips = gossips;
        this.random = new SplittableRandom(seed);
        this.firstKey = Keyring.of(List.of(MeshKey.parse(MeshKey.newText(random))));
        this.authority = authority;
        for (int i = 0; i < size; i++) {
            join(firstKey);
        }
        gossip();
    }

    /** The hosts are a, b, c and so on. */
    ModelHost join(Keyring keys) {
        ModelHost host = new ModelHost(this, hosts.size(), keys);
        hosts.add(host);
        host.start();
        return host;
    }

    /** Starts a host that has the name and the address of {@code old}, and a new node key. */
    ModelHost replace(ModelHost old) {
        int number = hosts.indexOf(old);
        ModelHost host = new ModelHost(this, number, firstKey);
        hosts.set(number, host);
        host.start();
        return host;
    }

    private void gossip() {
        if (gossips) {
            hosts.forEach(ModelHost::look);
        }
        after(Duration.ofSeconds(2), this::gossip);
    }

    long now() {
        return now;
    }

    void after(Duration delay, Runnable task) {
        events.add(new Event(now + delay.toNanos(), scheduled++, task));
    }

    void run(Duration time) {
        long end = now + time.toNanos();
        while (events.element().at <= end) {
            Event next = events.remove();
            now = next.at;
            next.task.run();
        }
        now = end;
    }

    /** Moves the clock while nothing happens. */
    void skip(Duration time) {
        now += time.toNanos();
        events.clear();
        gossip();
    }

    void send(ModelHost from, long boot, FrameType type, byte[] payload) {
        wire.add(payload);
        MeshKey key = from.keyring().keys().get(0);
        for (ModelHost to : hosts) {
            if (to.claim.boot() == boot
                    && to.side == from.side
                    && random.nextDouble() >= loss
                    && !drops.test(new Frame(from, to, type, payload))) {
                // Some frames are overtaken by many others.
                after(Duration.ofMillis(1 + random.nextInt(random.nextDouble() < loss ? 20_000 : 30)), () -> {
                    if (to.claim.boot() == boot && to.keyring().keys().contains(key)) {
                        to.receive(from.claim.boot(), type, payload);
                    }
                });
            }
        }
    }
}
