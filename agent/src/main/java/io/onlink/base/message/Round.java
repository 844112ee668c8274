package io.onlink.base.message;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Asks many receivers at a limited rate, and asks each receiver again until it answers. The caller keeps the answers. Any thread.
 *
 * @param <K> identifies a receiver
 */
public final class Round<K> {
    /** The time between two calls of {@link #tick}. */
    public static final Duration TICK = Duration.ofMillis(20);

    private final Pace pace;
    private final BiConsumer<K, Attempt> send;
    private final Queue<K> unasked;
    private final Set<K> awaited = new HashSet<>();

    /** The earliest first. */
    private final Queue<Repeat<K>> repeats = new ArrayDeque<>();

    /**
     * How fast and how often a round asks.
     *
     * @param perTick most messages in one tick
     * @param pause how long a receiver has for its answer, after each attempt
     * @param attempts most messages to one receiver
     */
    public record Pace(int perTick, Duration pause, long attempts) {}

    private record Repeat<K>(K receiver, int attemptsMade, long dueAt) {}

    /** Sends nothing before the first {@link #tick}. {@code send} runs under the round's lock, so it must not wait. */
    public Round(Collection<K> receivers, Pace pace, BiConsumer<K, Attempt> send) {
        this.unasked = new ArrayDeque<>(receivers);
        this.pace = pace;
        this.send = send;
    }

    /** Whether this receiver was asked, has not answered, and still has time. */
    public synchronized boolean awaits(K receiver) {
        return awaited.contains(receiver);
    }

    public synchronized void answered(K receiver) {
        awaited.remove(receiver);
    }

    /**
     * Sends the messages that are due. First attempts go before repeats, so that silent receivers cannot keep others from being asked.
     *
     * @param now monotonic, in nanoseconds
     * @return false when every receiver has answered or has run out of time
     */
    public synchronized boolean tick(long now) {
        int sent = 0;
        for (; sent < pace.perTick && !unasked.isEmpty(); sent++) {
            ask(unasked.remove(), 1, now);
        }
        while (sent < pace.perTick && !repeats.isEmpty() && now - repeats.element().dueAt >= 0) {
            Repeat<K> repeat = repeats.remove();
            if (repeat.attemptsMade >= pace.attempts) {
                awaited.remove(repeat.receiver);
            } else if (awaited.contains(repeat.receiver)) {
                ask(repeat.receiver, repeat.attemptsMade + 1, now);
                sent++;
            }
        }
        return !unasked.isEmpty() || !awaited.isEmpty();
    }

    /** Returns the receivers that have neither answered nor run out of time. */
    public synchronized List<K> unfinished() {
        return Stream.concat(unasked.stream(), awaited.stream()).toList();
    }

    private void ask(K receiver, int attempt, long now) {
        awaited.add(receiver);
        repeats.add(new Repeat<>(receiver, attempt, now + pace.pause.toNanos()));
        send.accept(receiver, attempt == 1 ? Attempt.FIRST : Attempt.REPEAT);
    }
}
