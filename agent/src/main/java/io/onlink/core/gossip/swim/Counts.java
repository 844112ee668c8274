package io.onlink.core.gossip.swim;

import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;

/**
 * The counters of the membership protocol. The gossip thread writes them, and any thread may read them. The names of
 * the enum constants, in lower case, are metric labels.
 */
public final class Counts {
    /** The changes of other members that the metrics count. */
    public enum Event {
        /** Another member has changed its advertisement. */
        UPDATE,
        /** A suspect has refuted the suspicion, and counts as alive again. */
        REFUTE
    }

    /** The result of one SWIM probe, in which this node pings a member to check that its agent runs. */
    public enum Probe {
        /** The pinged member answered this node directly. */
        DIRECT,
        /** The pinged member answered another member, which pinged it on this node's behalf. */
        INDIRECT,
        /**
         * The pinged member answered in time neither this node nor the members that pinged it on this node's behalf.
         */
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

    /** Creates one counter for each enum constant. The map never changes, so any thread may read it. */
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

    /** Reports to the metrics the round-trip time, in nanoseconds, of a ping that was answered without a repeat. */
    void roundTrip(long nanos) {
        roundTripListener.accept(nanos);
    }

    /** Sets the listener that gets the round-trip times of SWIM's pings, in nanoseconds, on the gossip thread. */
    public void onRoundTrip(LongConsumer listener) {
        roundTripListener = listener;
    }

    public void received(Message.Kind kind) {
        add(received, kind, 1);
    }

    /** Counts a sent SWIM message and its size in bytes, before encryption and framing. */
    public void sent(Message.Kind kind, int size) {
        add(sent, kind, 1);
        add(sentBytes, kind, size);
    }

    void state(int healthScore, int broadcasts, int suspected) {
        health = healthScore;
        queuedBroadcasts = broadcasts;
        suspects = suspected;
    }

    /** Returns the record of how late the gossip thread has recently woken for its timers. */
    public Lag lag() {
        return lag;
    }

    /** Returns this node's local health, from 0 (healthy) to {@value LocalHealth#WORST} (late or isolated). */
    public int health() {
        return health;
    }

    /** Returns the number of broadcasts that this node still has to pass on. */
    public int queuedBroadcasts() {
        return queuedBroadcasts;
    }

    /** Returns the number of members that are currently suspected. */
    public int suspects() {
        return suspects;
    }

    /** Returns the number of changed advertisements ({@code update}) and of refuted suspicions ({@code refute}). */
    public Map<String, Long> events() {
        return byName(events, "");
    }

    /** Returns the number of SWIM probes by result: {@code direct}, {@code indirect} and {@code timeout}. */
    public Map<String, Long> probes() {
        return byName(probes, "");
    }

    /** Returns the counts of finished join attempts: {@code ok} if the seed became a member, else {@code error}. */
    public Map<String, Long> joinAttempts() {
        return Map.of("ok", successfulJoinAttempts.sum(), "error", failedJoinAttempts.sum());
    }

    /** Returns the number of SWIM messages for each direction and kind, such as {@code receive/ping}. */
    public Map<String, Long> messages() {
        Map<String, Long> all = byName(received, "receive/");
        all.putAll(byName(sent, "transmit/"));
        return all;
    }

    /** Returns the bytes sent for each kind of SWIM message, such as {@code ping}, before encryption and framing. */
    public Map<String, Long> bytes() {
        return byName(sentBytes, "");
    }

    private static Map<String, Long> byName(Map<? extends Enum<?>, LongAdder> counts, String prefix) {
        Map<String, Long> all = new LinkedHashMap<>();
        counts.forEach((one, count) -> all.put(prefix + one.name().toLowerCase(Locale.ROOT), count.sum()));
        return all;
    }
}
