package io.onlink.feature.guard.rules;

import io.onlink.base.inet.Ipv4;
import java.util.Map;
import java.util.Set;

/** What the packet guard has seen. Each call reads the kernel, and returns nothing if that fails. Any thread. */
public interface GuardReadings {
    /** The counters of each peer, by its node IP. */
    Map<Ipv4, GuardCounts.Traffic> traffic();

    /** The sources of the packets that were dropped in the last minute. */
    Set<DroppedSource> droppedSources();
}
