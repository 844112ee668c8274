package io.onlink.mesh;

import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Finds a subnet that nothing uses. */
public final class FreeSubnet {
    /** Addresses that no host can have. */
    private static final List<Prefix> NOT_UNICAST =
            List.of(Prefix.parse("0.0.0.0/8"), Prefix.parse("127.0.0.0/8"), Prefix.parse("224.0.0.0/3"));

    private FreeSubnet() {}

    /** How many subnets of that length the ranges have. */
    public static long count(List<Prefix> ranges, int length) {
        return ranges.stream().mapToLong(range -> count(range, length)).sum();
    }

    private static long count(Prefix range, int length) {
        return range.length() > length ? 0 : 1L << (length - range.length());
    }

    /**
     * The first free subnet, beginning at a place that depends on the node's name. So nodes that start together rarely find
     * the same one, and a node finds its former one again if that is still free.
     *
     * @param ranges prefixes in which the subnet must lie
     * @param length its prefix length
     * @param used prefixes that it must not overlap
     */
    public static Optional<Prefix> find(List<Prefix> ranges, int length, NodeName name, Collection<Prefix> used) {
        long count = count(ranges, length);
        if (count == 0) {
            return Optional.empty();
        }
        NavigableMap<Long, Long> spans = spans(used);
        long size = 1L << (32 - length);
        long begin = Integer.toUnsignedLong(name.text().hashCode()) % count;
        for (long first : List.of(begin, 0L)) {
            long skip = first;
            for (Prefix range : ranges) {
                long here = count(range, length);
                if (skip < here) {
                    long base = Integer.toUnsignedLong(range.base().v4().bits());
                    OptionalLong free = firstFree(base + skip * size, base + here * size, size, spans);
                    if (free.isPresent()) {
                        return Optional.of(new Prefix(new Ipv4((int) free.getAsLong()), length));
                    }
                }
                skip = Math.max(0, skip - here);
            }
        }
        return Optional.empty();
    }

    private static OptionalLong firstFree(long from, long end, long size, NavigableMap<Long, Long> spans) {
        long at = from;
        while (at < end) {
            Map.Entry<Long, Long> span = spans.floorEntry(at + size - 1);
            if (span == null || span.getValue() < at) {
                return OptionalLong.of(at);
            }
            at = (span.getValue() / size + 1) * size;
        }
        return OptionalLong.empty();
    }

    /** First and last address of each used prefix that no other one contains. */
    private static NavigableMap<Long, Long> spans(Collection<Prefix> used) {
        List<Prefix> all = new ArrayList<>(used);
        all.addAll(NOT_UNICAST);
        all.sort(null);
        NavigableMap<Long, Long> spans = new TreeMap<>();
        long end = -1;
        for (Prefix prefix : all) {
            long last = Integer.toUnsignedLong(prefix.last().v4().bits());
            if (last > end) {
                spans.put(Integer.toUnsignedLong(prefix.base().v4().bits()), last);
                end = last;
            }
        }
        return spans;
    }
}
