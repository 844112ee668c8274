package io.onlink.linux.netlink;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts requests to the kernel and their errors. Written by the connection's thread, read by any thread. */
public final class NetlinkCounts {
    private static final Map<Integer, String> TYPES = Map.ofEntries(
            Map.entry(Uapi.RTM_GETLINK, "get"),
            Map.entry(Uapi.RTM_GETADDR, "get"),
            Map.entry(Uapi.RTM_GETROUTE, "get"),
            Map.entry(Uapi.RTM_GETNEXTHOP, "get"),
            Map.entry(Uapi.RTM_NEWLINK, "newlink"),
            Map.entry(Uapi.RTM_NEWADDR, "newaddr"),
            Map.entry(Uapi.RTM_DELADDR, "deladdr"),
            Map.entry(Uapi.RTM_NEWROUTE, "newroute"),
            Map.entry(Uapi.RTM_DELROUTE, "delroute"),
            Map.entry(Uapi.RTM_NEWNEXTHOP, "newnexthop"),
            Map.entry(Uapi.RTM_DELNEXTHOP, "delnexthop"));

    private final Map<String, LongAdder> requests = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
    private final LongAdder interrupted = new LongAdder();

    /** Counts the messages in the first {@code length} bytes of the buffer. */
    void sent(ByteBuffer messages, int length) {
        int at = 0;
        while (length - at >= MessageReader.HEADER_BYTES) {
            // A batch has mostly one type, so each series of one type is counted at once.
            short type = messages.getShort(at + 4);
            int series = 0;
            while (length - at >= MessageReader.HEADER_BYTES && messages.getShort(at + 4) == type) {
                at += Math.max(MessageReader.HEADER_BYTES, messages.getInt(at)) + 3 & ~3;
                series++;
            }
            count(requests, TYPES.getOrDefault(Short.toUnsignedInt(type), "other"), series);
        }
    }

    /** Counts an error of a request or of the connection. {@code errno} is its symbolic name, or empty. */
    void failed(String errno) {
        count(errors, errno.isEmpty() ? "other" : errno, 1);
    }

    /** Counts an interrupted dump. */
    void interrupted() {
        interrupted.increment();
    }

    private static void count(Map<String, LongAdder> counts, String name, int number) {
        counts.computeIfAbsent(name, n -> new LongAdder()).add(number);
    }

    /** Messages sent, by type in lower case without {@code RTM_}. All dumps and look-ups count as {@code get}. */
    public Map<String, Long> requests() {
        return sums(requests);
    }

    /** Errors by symbolic name, such as EEXIST. */
    public Map<String, Long> errors() {
        return sums(errors);
    }

    /** Dumps that had to be repeated because the kernel's tables changed (NLM_F_DUMP_INTR). */
    public long interruptedDumps() {
        return interrupted.sum();
    }

    private static Map<String, Long> sums(Map<String, LongAdder> counts) {
        Map<String, Long> sums = new HashMap<>();
        counts.forEach((name, count) -> sums.put(name, count.sum()));
        return sums;
    }
}
