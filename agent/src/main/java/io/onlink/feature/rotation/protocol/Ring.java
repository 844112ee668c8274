package io.onlink.feature.rotation.protocol;

import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.HostEntry;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Chooses the hosts that get this host's news, so that the news reaches all hosts that have missed a command.
 *
 * <p>The hosts form a ring in the order of their names. Each host tells its followers, which are the next few hosts in
 * the ring: when it has news, and when a host becomes its follower. So the news goes all the way round. A few random
 * receivers make that fast. Random receivers alone are not enough: with eight of them, one of 1,000 hosts is missed in
 * about a quarter of the cases.
 */
public final class Ring {
    /** The followers end with this many hosts that pass news on. Removed hosts between them are followers too. */
    private static final int FOLLOWERS = 3;

    /** News also goes to this many random hosts. */
    private static final int SHORTCUTS = 2;

    private final RandomGenerator random;

    /** The followers at the last call of {@link #toTell}. They have been told. */
    private Set<HostEntry> told = Set.of();

    public Ring(RandomGenerator random) {
        this.random = random;
    }

    /** Returns the receivers among {@code hosts}. There are none unless there is news, or a follower has arrived. */
    public Set<HostEntry> toTell(NodeName self, List<HostEntry> hosts, boolean hasNews, Set<NodeName> arrived) {
        List<HostEntry> ring = hosts.stream()
                .sorted(Comparator.comparing((HostEntry host) -> host.name().compareTo(self) < 0)
                        .thenComparing(HostEntry::name))
                .toList();
        Set<HostEntry> followers = followers(ring);
        Set<HostEntry> receivers = new LinkedHashSet<>(followers);
        if (!hasNews) {
            receivers.removeIf(host -> told.contains(host) && !arrived.contains(host.name()));
        } else if (!ring.isEmpty()) {
            random.ints(SHORTCUTS, 0, ring.size()).mapToObj(ring::get).forEach(receivers::add);
        }
        told = followers;
        return receivers;
    }

    private static Set<HostEntry> followers(List<HostEntry> ring) {
        Set<HostEntry> followers = new LinkedHashSet<>();
        int passers = 0;
        for (HostEntry host : ring) {
            followers.add(host);
            if (host.state() == HostEntry.State.ALIVE && ++passers == FOLLOWERS) {
                break;
            }
        }
        return followers;
    }
}
