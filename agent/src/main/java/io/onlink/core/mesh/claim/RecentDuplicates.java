package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Finds the live hosts that have just begun to use the name of another host. The agent ignores their advertisements for
 * ten seconds, because after a network fault, gossip briefly reports earlier runs of a node that has moved.
 *
 * <p>Only the loop's thread uses this class. Times are arguments, in nanoseconds of a monotonic clock.
 */
public final class RecentDuplicates {
    /** A host that begins to use another host's name is ignored this long. Gossip drops an ended run in less time. */
    static final Duration SETTLE = Duration.ofSeconds(10);

    private static final class Host {
        final Ipv4 nodeIp;
        final long since;
        boolean counts;

        /** The number of the last call of {@link #among} that listed this entry. Unlisted entries are deleted. */
        long snapshot;

        Host(Ipv4 nodeIp, long since) {
            this.nodeIp = nodeIp;
            this.since = since;
        }
    }

    private final Advertisement self;

    /** The hosts that use each name, in the order in which gossip first heard them. */
    private final Map<NodeName, List<Host>> hosts = new HashMap<>();

    private long snapshots;
    private long settle = SETTLE.toNanos();
    private OptionalLong until = OptionalLong.empty();

    public RecentDuplicates(Advertisement self) {
        this.self = self;
    }

    /**
     * Sets the time for which a new duplicate name is ignored to {@link #SETTLE} plus {@code nanos}, the current extra
     * delay of gossip. The time never shrinks while a duplicate is being ignored.
     */
    public void waitLonger(long nanos) {
        settle = Math.max(until.isPresent() ? settle : 0, SETTLE.toNanos() + nanos);
    }

    /** Returns the advertisements in {@code live} to ignore for now, as they have just begun to duplicate a name. */
    public List<Advertisement> among(Collection<Advertisement> live, long now) {
        snapshots++;
        List<Advertisement> uncounted = new ArrayList<>();
        for (Advertisement advert : live) {
            Host host = host(advert, now);
            host.snapshot = snapshots;
            if (!host.counts) {
                uncounted.add(advert);
            }
        }
        Predicate<Host> gone = host -> host.snapshot != snapshots;
        hosts.values().removeIf(named -> named.removeIf(gone) && named.isEmpty());
        List<Advertisement> recent = new ArrayList<>();
        for (Advertisement advert : uncounted) {
            Host host = host(advert, now);
            boolean second = advert.name().equals(self.name())
                    ? !advert.nodeIp().equals(self.nodeIp())
                    : host.since
                                    - Objects.requireNonNull(hosts.get(advert.name()))
                                            .get(0)
                                            .since
                            > 0;
            host.counts = !second || now - host.since >= settle;
            if (!host.counts) {
                recent.add(advert);
            }
        }
        until = recent.stream()
                .mapToLong(advert -> host(advert, now).since + settle)
                .min();
        return recent;
    }

    private Host host(Advertisement advert, long now) {
        List<Host> named = hosts.computeIfAbsent(advert.name(), name -> new ArrayList<>(1));
        for (Host host : named) {
            if (host.nodeIp.equals(advert.nodeIp())) {
                return host;
            }
        }
        Host added = new Host(advert.nodeIp(), now);
        named.add(added);
        return added;
    }

    /** Returns when the next ignored duplicate of a name stops being ignored, in monotonic nanoseconds, if any. */
    public OptionalLong until() {
        return until;
    }
}
