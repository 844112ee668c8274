package io.onlink.feature.subnet;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Finds a subnet that nothing uses. */
final class FreeSubnet {
    /** Addresses that no host can have. */
    private static final List<Prefix> NOT_UNICAST =
            List.of(Prefix.parse("0.0.0.0/8"), Prefix.parse("127.0.0.0/8"), Prefix.parse("224.0.0.0/3"));

    private FreeSubnet() {}

    /** Returns how many subnets of this prefix length fit into the ranges. It counts at most 2^32 in each range. */
    static long count(List<Prefix> ranges, int length) {
        return ranges.stream().mapToLong(range -> count(range, length)).sum();
    }

    private static long count(Prefix range, int length) {
        return range.length() > length ? 0 : 1L << Math.min(32, length - range.length());
    }

    /**
     * Returns the first free subnet, beginning at a place that depends on the node's name. So nodes that start together
     * rarely find the same subnet, and a node finds its former subnet again if that is still free.
     *
     * @param ranges prefixes in which the subnet must lie, all of one family
     * @param length the subnet's prefix length
     * @param used prefixes that the subnet must not overlap
     * @param suitable a further condition that the subnet must meet
     */
    static Optional<Prefix> find(
            List<Prefix> ranges, int length, NodeName name, Collection<Prefix> used, Predicate<Prefix> suitable) {
        long count = count(ranges, length);
        if (count == 0) {
            return Optional.empty();
        }
        NavigableMap<Ip, Ip> spans = spans(used);
        long begin = Integer.toUnsignedLong(name.text().hashCode()) % count;
        for (long first : List.of(begin, 0L)) {
            long skip = first;
            for (Prefix range : ranges) {
                long here = count(range, length);
                if (skip < here) {
                    Optional<Prefix> free = firstFree(range.subnet(length, skip), range, spans, suitable);
                    if (free.isPresent()) {
                        return free;
                    }
                }
                skip = Math.max(0, skip - here);
            }
        }
        return Optional.empty();
    }

    private static Optional<Prefix> firstFree(
            Prefix from, Prefix range, NavigableMap<Ip, Ip> spans, Predicate<Prefix> suitable) {
        Prefix at = from;
        while (true) {
            Map.Entry<Ip, Ip> span = spans.floorEntry(at.last());
            boolean free = span == null || span.getValue().compareTo(at.base()) < 0;
            if (free && suitable.test(at)) {
                return Optional.of(at);
            }
            Ip last = span == null || free ? at.last() : span.getValue().highest(at.length());
            if (last.compareTo(range.last()) >= 0) {
                return Optional.empty();
            }
            at = new Prefix(last.next(), at.length());
        }
    }

    /** Maps the first address of each outermost used or non-unicast prefix to its last address. */
    private static NavigableMap<Ip, Ip> spans(Collection<Prefix> used) {
        List<Prefix> all = new ArrayList<>(used);
        all.addAll(NOT_UNICAST);
        all.sort(null);
        NavigableMap<Ip, Ip> spans = new TreeMap<>();
        for (Prefix prefix : all) {
            if (spans.isEmpty() || prefix.last().compareTo(spans.lastEntry().getValue()) > 0) {
                spans.put(prefix.base(), prefix.last());
            }
        }
        return spans;
    }
}
