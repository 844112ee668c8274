package io.onlink.feature.services;

import io.onlink.core.mesh.Instance;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Holds back the new instances of a service that keeps restarting, because each change costs all hosts some work. It follows the idea of
 * route flap damping (RFC 2439). Times are nanoseconds of a monotonic clock. Not thread-safe.
 */
final class Damping {
    /** An instance that ends sooner has flapped. */
    private static final long STABLE = TimeUnit.SECONDS.toNanos(15);

    /** How long a flap counts. */
    private static final long MEMORY = TimeUnit.MINUTES.toNanos(2);

    /** From this number of flaps on, a new instance waits for {@link #BRIEF}. */
    private static final int FEW = 2;

    private static final long BRIEF = TimeUnit.SECONDS.toNanos(2);

    /** From this number on, it waits for {@link #STABLE}. */
    private static final int MANY = 8;

    private record Flap(String service, long at) {}

    private record Life(long start, long delay) {}

    private final Map<Sighting, Life> lives = new LinkedHashMap<>();

    /** Replicas that end together count once. */
    private final Set<Flap> flaps = new HashSet<>();

    /** Those of the healthy instances that count now, the oldest first. */
    List<Instance> steady(List<Sighting> healthy, long now) {
        flaps.removeIf(flap -> now - flap.at > MEMORY);
        lives.forEach((one, life) -> {
            if (now - life.start < STABLE && !healthy.contains(one)) {
                flaps.add(new Flap(one.instance().service(), now));
            }
        });
        lives.keySet().retainAll(healthy);
        healthy.forEach(one -> lives.computeIfAbsent(
                one, absent -> new Life(now, delay(one.instance().service()))));
        return lives.entrySet().stream()
                .filter(one -> now - one.getValue().start >= one.getValue().delay)
                .map(one -> one.getKey().instance())
                .distinct()
                .toList();
    }

    private long delay(String service) {
        long count = flaps.stream().filter(flap -> flap.service.equals(service)).count();
        return count >= MANY ? STABLE : count >= FEW ? BRIEF : 0;
    }
}
