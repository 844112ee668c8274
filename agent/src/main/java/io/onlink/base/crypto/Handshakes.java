package io.onlink.base.crypto;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The handshakes that this agent has started and that have not been answered. */
final class Handshakes {
    /** Maximum number of handshakes at a time. */
    static final int MAX_HANDSHAKES = 1024;

    private final Map<Handshake.Target, Handshake> byTarget = new HashMap<>();
    private final Map<Long, Handshake> byHello = new HashMap<>();

    boolean isEmpty() {
        return byTarget.isEmpty();
    }

    boolean isFull() {
        return byTarget.size() >= MAX_HANDSHAKES;
    }

    @Nullable
    Handshake get(Handshake.Target target) {
        return byTarget.get(target);
    }

    /** The handshake that sent a HELLO with this sequence number. */
    @Nullable
    Handshake ofHello(long sequence) {
        return byHello.get(sequence);
    }

    Handshake start(Handshake.Target target, long now) {
        Handshake handshake = new Handshake(target, now);
        byTarget.put(target, handshake);
        return handshake;
    }

    /** Records a HELLO that was sent with this sequence number. */
    void helloSent(Handshake handshake, long sequence, long now) {
        handshake.helloSent(sequence, now);
        byHello.put(sequence, handshake);
    }

    /** Invalidates all HELLOs sent so far and makes new ones due now. */
    void restartAll(long now) {
        byHello.clear();
        for (Handshake handshake : byTarget.values()) {
            handshake.hellos.clear();
            handshake.nextHelloAt = now;
        }
    }

    /** When the next HELLO is due. Must not be called if {@link #isEmpty}. */
    long deadline() {
        // nanoTime values may overflow, so only their differences can be compared
        long base = byTarget.values().iterator().next().nextHelloAt;
        return base
                + byTarget.values().stream()
                        .mapToLong(handshake -> handshake.nextHelloAt - base)
                        .min()
                        .orElse(0);
    }

    /** A copy, so that handshakes can be removed while iterating. */
    List<Handshake> all() {
        return new ArrayList<>(byTarget.values());
    }

    /** Removes the handshake. Returns the callbacks that waited for it. */
    List<SessionCallback> remove(Handshake handshake) {
        byTarget.remove(handshake.target);
        handshake.hellos.forEach(byHello::remove);
        return handshake.waiting;
    }
}
