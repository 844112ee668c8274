package io.onlink.control;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.guard.rules.GuardCounts;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The traffic with each peer between two readings of the packet guard's counters. All watching commands share it. Any thread. */
final class TrafficRates {
    /** Readings that are closer than this say too little, and those further apart are not current. In nanoseconds. */
    private static final long SHORTEST = TimeUnit.MILLISECONDS.toNanos(800);

    private static final long LONGEST = TimeUnit.SECONDS.toNanos(10);

    private final Supplier<Map<Ipv4, GuardCounts.Traffic>> counters;
    private Map<Ipv4, GuardCounts.Traffic> last = Map.of();
    private long lastAt;
    private Map<Ipv4, Rate> rates = Map.of();

    /** In bits per second. */
    record Rate(double sent, double received) {}

    TrafficRates(Supplier<Map<Ipv4, GuardCounts.Traffic>> counters) {
        this.counters = counters;
    }

    /** By node IP. A peer is missing if its counters are new, or have started again. */
    synchronized Map<Ipv4, Rate> at(long now) {
        long nanos = now - lastAt;
        if (!last.isEmpty() && nanos < SHORTEST) {
            return rates;
        }
        Map<Ipv4, GuardCounts.Traffic> before = nanos > LONGEST ? Map.of() : last;
        last = counters.get();
        lastAt = now;
        rates = new HashMap<>();
        last.forEach((peer, to) -> {
            GuardCounts.Traffic from = before.get(peer);
            if (from != null
                    && to.transmitBytes() >= from.transmitBytes()
                    && to.receiveBytes() >= from.receiveBytes()) {
                rates.put(
                        peer,
                        new Rate(
                                8e9 * (to.transmitBytes() - from.transmitBytes()) / nanos,
                                8e9 * (to.receiveBytes() - from.receiveBytes()) / nanos));
            }
        });
        return rates;
    }

    /** Such as "12.5 Mb/s". The width is fixed, so that the table does not move. */
    static String text(double bitsPerSecond) {
        double value = bitsPerSecond / 1000;
        int unit = 0;
        for (; value >= 999.95 && unit < 3; unit++) {
            value /= 1000;
        }
        return String.format(Locale.ROOT, "%5.1f %cb/s", value, "kMGT".charAt(unit));
    }
}
