package io.onlink.feature.hostcheck;

import io.onlink.base.inet.Family;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Trigger;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.NeighbourTable;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * This subsystem reports a neighbour table that has overflowed lately. The number of entries proves nothing, because
 * permanent entries do not count against the limit. Any thread may call it.
 */
public final class NeighbourCheck implements Subsystem {
    /** An overflow is reported for this time, unless the user raises the limit. */
    static final Duration LATELY = Duration.ofMinutes(2);

    private final Map<Family, NeighbourTable> tables = new EnumMap<>(Family.class);
    private final Map<Family, Long> overflowedAt = new EnumMap<>(Family.class);

    /** Reads the tables on a timer too, so that a later reading does not take an old overflow for a new one. */
    @Override
    public void afterPass(PassReport report) {
        if (report.trigger() == Trigger.TIMER || report.trigger() == Trigger.STARTUP) {
            read();
        }
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        if (to.isThorough()) {
            read();
        }
        problems().forEach(to::problem);
    }

    private synchronized void read() {
        try {
            follow(NeighbourTable.read(), System.nanoTime());
        } catch (KernelException e) {
            // The loop reports a kernel that cannot be read.
        }
    }

    synchronized void follow(List<NeighbourTable> present, long now) {
        overflowedAt.values().removeIf(at -> now - at >= LATELY.toNanos());
        for (NeighbourTable table : present) {
            NeighbourTable before = tables.put(table.family(), table);
            if (before != null && table.limit() > before.limit()) {
                overflowedAt.remove(table.family());
            } else if (before != null && table.overflows() > before.overflows()) {
                overflowedAt.put(table.family(), now);
            }
        }
    }

    synchronized List<Problem> problems() {
        return tables.values().stream()
                .filter(table -> overflowedAt.containsKey(table.family()))
                .map(NeighbourCheck::overflow)
                .toList();
    }

    private static Problem overflow(NeighbourTable table) {
        boolean ipv4 = table.family() == Family.IPV4;
        String sysctl = (ipv4 ? "net.ipv4" : "net.ipv6") + ".neigh.default.gc_thresh";
        return Code.NEIGHBOURS
                .error("the neighbour table of " + (ipv4 ? "IPv4 (ARP)" : "IPv6") + " is full at " + table.limit()
                        + " entries, so packets are dropped")
                .run(
                        "to raise its limit until the next boot",
                        "sysctl -w " + sysctl + "3=" + 4L * table.limit() + " " + sysctl + "2=" + 2L * table.limit());
    }
}
