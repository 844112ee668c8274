package io.onlink.core.gossip.swim;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

/**
 * The protocol's counters. The protocol's thread writes them, any thread may read them. The names of the constants, in lower
 * case, are metric labels.
 */
public final class Counts {
    /** What happened to a member. */
    public enum Event {
        /** It changed its payload. */
        UPDATE,
        /** It refuted a suspicion. */
        REFUTE
    }

    /** How a probe ended. */
    public enum Probe {
        /** The target answered this node. */
        DIRECT,
        /** The target answered a helper. */
        INDIRECT,
        /** The target answered neither. */
        TIMEOUT
    }

    private final Map<Event, LongAdder> events = adders(Event.class);
    private final Map<Probe, LongAdder> probes = adders(Probe.class);
    private final LongAdder successfulJoinAttempts = new LongAdder();
    private final LongAdder failedJoinAttempts = new LongAdder();
    private final Map<Message.Kind, LongAdder> received = adders(Message.Kind.class);
    private final Map<Message.Kind, LongAdder> sent = adders(Message.Kind.class);
    private final Map<Message.Kind, LongAdder> sentBytes = adders(Message.Kind.class);
    private final Lag lag = new Lag();
    private volatile LongConsumer roundTripListener = nanos -> {};
    private volatile int health;
    private volatile int queuedBroadcasts;
    private volatile int suspects;

    /** One counter for each constant. The map never changes, so any thread may read it. */
    private static <E extends Enum<E>> Map<E, LongAdder> adders(Class<E> type) {
        Map<E, LongAdder> made = new EnumMap<>(type);
        for (E one : type.getEnumConstants()) {
            made.put(one, new LongAdder());
        }
        return made;
    }

    private static <E> void add(Map<E, LongAdder> counts, E one, long more) {
        LongAdder count = counts.get(one);
        if (count != null) {
            count.add(more);
        }
    }

    void count(Event event) {
        add(events, event, 1);
    }

    void count(Probe probe) {
        add(probes, probe, 1);
    }

    void joinAttempt(boolean success) {
        (success ? successfulJoinAttempts : failedJoinAttempts).increment();
    }

    /** Round trip of a probe that was answered after a single ping, in nanoseconds. */
    void roundTrip(long nanos) {
        roundTripListener.accept(nanos);
    }

    /** Sets the listener that gets each round trip in nanoseconds, on the protocol's thread. */
    public void onRoundTrip(LongConsumer listener) {
        roundTripListener = listener;
    }

    /** Counts a received message. */
    public void received(Message.Kind kind) {
        add(received, kind, 1);
    }

    /** Counts a sent message and its size in bytes, before encryption and framing. */
    public void sent(Message.Kind kind, int size) {
        add(sent, kind, 1);
        add(sentBytes, kind, size);
    }

    void state(int healthScore, int broadcasts, int suspected) {
        health = healthScore;
        queuedBroadcasts = broadcasts;
        suspects = suspected;
    }

    /** How late the protocol's thread runs. */
    public Lag lag() {
        return lag;
    }

    /** Local health score: 0, healthy, to {@value LocalHealth#WORST}. */
    public int health() {
        return health;
    }

    /** Membership updates in the broadcast queue. */
    public int queuedBroadcasts() {
        return queuedBroadcasts;
    }

    /** Members that are suspected now. */
    public int suspects() {
        return suspects;
    }

    /** Member events by kind, such as {@code update}. */
    public Map<String, Long> events() {
        return byName(events, "");
    }

    /** Probes by result, such as {@code direct}. */
    public Map<String, Long> probes() {
        return byName(probes, "");
    }

    /** Finished attempts to join through a seed: {@code ok} if a member was then known there, else {@code error}. */
    public Map<String, Long> joinAttempts() {
        return Map.of("ok", successfulJoinAttempts.sum(), "error", failedJoinAttempts.sum());
    }

    /** Messages by direction and kind, such as {@code receive/ping}. */
    public Map<String, Long> messages() {
        Map<String, Long> all = byName(received, "receive/");
        all.putAll(byName(sent, "transmit/"));
        return all;
    }

    /** Sent bytes by kind of message, before encryption and framing. */
    public Map<String, Long> bytes() {
        return byName(sentBytes, "");
    }

    private static Map<String, Long> byName(Map<? extends Enum<?>, LongAdder> counts, String prefix) {
        Map<String, Long> all = new LinkedHashMap<>();
        counts.forEach((one, count) -> all.put(prefix + one.name().toLowerCase(Locale.ROOT), count.sum()));
        return all;
    }
}
