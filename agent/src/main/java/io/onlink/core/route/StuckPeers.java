package io.onlink.core.route;

import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.route.plan.Way;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Finds the WireGuard peers whose trials keep failing while their agents run. The pass deletes them and adds them again.
 * That loses packets, so a peer stays while the kernel receives anything from it.
 *
 * <p>The kernel keeps two facts for as long as a peer exists: the endpoint that it has learned, and the time of the last handshake.
 * It refuses older handshakes, so a clock that was set back stops the pair ({@code drivers/net/wireguard/noise.c}).
 *
 * <p>Not thread-safe; times are in nanoseconds.
 */
final class StuckPeers {
    /** Nanoseconds until a failing WireGuard peer is first re-created. WireGuard retries by itself after 15 s. */
    private static final long FIRST = TimeUnit.SECONDS.toNanos(20);

    /** The wait between re-creations of a failing WireGuard peer doubles up to this: its path may never open. */
    private static final long LONGEST = TimeUnit.MINUTES.toNanos(5);

    /**
     * The timer that re-creates a failing WireGuard peer {@code nanos} after {@code since}. It restarts when the
     * kernel's count of bytes from that peer differs from {@code received}.
     */
    private record Wait(long since, long nanos, long received) {}

    private Map<Change.DeleteWireGuardPeer, Wait> waits = Map.of();

    /** Returns the WireGuard peers that have failed for long enough to be deleted and added again in this pass. */
    Set<Change.DeleteWireGuardPeer> due(Dump dump, Plan plan, PathFacts facts, long now) {
        Set<Change.DeleteWireGuardPeer> due = new HashSet<>();
        Map<Change.DeleteWireGuardPeer, Wait> next = new HashMap<>();
        for (Change.DeleteWireGuardPeer peer : failing(plan, facts)) {
            long received = dump.link(peer.link())
                    .map(link -> link.tunnel().wireGuard().received().get(peer.key()))
                    .orElse(0L);
            Wait wait = waits.get(peer);
            if (wait == null || wait.received != received) {
                wait = new Wait(now, FIRST, received);
            } else if (now - wait.since >= wait.nanos) {
                due.add(peer);
                wait = new Wait(now, Math.min(2 * wait.nanos, LONGEST), 0);
            }
            next.put(peer, wait);
        }
        waits = next;
        return due;
    }

    /** Returns the WireGuard peers whose agents are heard, but whose trials fail for every address family. */
    private static Set<Change.DeleteWireGuardPeer> failing(Plan plan, PathFacts facts) {
        Map<Change.DeleteWireGuardPeer, Boolean> fails = new HashMap<>();
        for (Plan.Candidates to : plan.peers()) {
            for (Way way : to.ways()) {
                if (way.wireGuard().isPresent()) {
                    NodeName name = to.peer().name();
                    Trial trial = facts.trial(
                            name,
                            to.peer().subnets().get(0).family(),
                            way.carrier().format().id());
                    fails.merge(
                            new Change.DeleteWireGuardPeer(
                                    way.via().link(), way.wireGuard().get().key()),
                            trial == Trial.FAILS && facts.hearsAgent(name),
                            Boolean::logicalAnd);
                }
            }
        }
        fails.values().removeIf(all -> !all);
        return fails.keySet();
    }

    /** Returns when each WireGuard peer with failing trials is deleted and added again, in monotonic nanoseconds. */
    LongStream deadlines() {
        return waits.values().stream().mapToLong(wait -> wait.since + wait.nanos);
    }
}
