package io.onlink.mesh;

import io.onlink.inet.Ipv4;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Live hosts that have just begun to use the name of another one. They do not count for {@link #SETTLE}: after a network
 * fault, gossip briefly reports former runs of a node that has moved.
 *
 * <p>Owned by the agent's thread. Times are arguments, in nanoseconds of a monotonic clock.
 */
public final class RecentDuplicates {
    /** Longer than gossip needs to notice that a reported run has ended. */
    static final Duration SETTLE = Duration.ofSeconds(10);

    private record Host(NodeName name, Ipv4 nodeIp) {
        static Host of(Advertisement one) {
            return new Host(one.name(), one.nodeIp());
        }

        // Explicit because a record's generated methods are slow, and each snapshot hashes every host.
        @Override
        public int hashCode() {
            return name.hashCode() + nodeIp.hashCode();
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Host host && host.name.equals(name) && host.nodeIp.equals(nodeIp);
        }
    }

    private final Host self;
    private Map<Host, Long> since = Map.of();
    private Set<Host> waiting = Set.of();
    private long settle = SETTLE.toNanos();
    private OptionalLong until = OptionalLong.empty();

    public RecentDuplicates(Advertisement self) {
        this.self = Host.of(self);
    }

    /** Gossip needs this many nanoseconds longer at present. The time does not get shorter while a host waits for it. */
    public void waitLonger(long nanos) {
        settle = Math.max(until.isPresent() ? settle : 0, SETTLE.toNanos() + nanos);
    }

    /** Those of the live hosts that do not count yet. */
    public List<Advertisement> among(Collection<Advertisement> live, long now) {
        Map<Host, Long> heard = new HashMap<>();
        live.forEach(one -> heard.put(Host.of(one), since.getOrDefault(Host.of(one), now)));
        Set<Host> known = since.keySet();
        since = heard;
        Map<NodeName, Long> first = new HashMap<>();
        heard.forEach((host, at) -> first.merge(host.name, at, (a, b) -> a - b < 0 ? a : b));
        List<Advertisement> recent = live.stream()
                .filter(one -> {
                    Host host = Host.of(one);
                    long at = heard.getOrDefault(host, now);
                    boolean second = host.name.equals(self.name)
                            ? !host.equals(self)
                            : at - first.getOrDefault(host.name, at) > 0;
                    boolean counted = known.contains(host) && !waiting.contains(host);
                    return second && !counted && now - at < settle;
                })
                .toList();
        waiting = recent.stream().map(Host::of).collect(Collectors.toSet());
        until = recent.stream()
                .mapToLong(one -> heard.getOrDefault(Host.of(one), now) + settle)
                .min();
        return recent;
    }

    /** When the next of them counts; empty if there is none. */
    public OptionalLong until() {
        return until;
    }
}
