package io.onlink.feature.kubernetes;

import io.onlink.core.mesh.Advertisement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Finds peers whose agent is silent because their Node was deleted. Their hosts may still answer, which would keep their routes for good.
 * Times are in nanoseconds of a monotonic clock. One thread.
 *
 * <p>A peer counts only if it belongs to this cluster, its Node is missing, and this host's own Node exists. Each question names one
 * Node, so an incomplete list of Nodes cannot remove a route.
 */
final class DeletedNodes {
    /** Before the first question about a peer, and between two. A restart of an agent is over by then. */
    static final long PAUSE = TimeUnit.SECONDS.toNanos(15);

    private static final int MAX_PER_STEP = 10;

    private final Nodes nodes;
    private final String self;
    private final RandomGenerator random;

    /** By boot id. */
    private final Map<Long, Long> dueAt = new HashMap<>();

    private long notBefore;

    DeletedNodes(Nodes nodes, String self, RandomGenerator random, long now) {
        this.notBefore = now;
        this.nodes = nodes;
        this.self = self;
        this.random = random;
    }

    /**
     * Asks for those of the silent peers that are due, and returns the deleted ones.
     *
     * @param spread the questions of all agents about one peer are spread over this time. It is also the pause after a Node
     *     that exists, so that many failing agents do not overload the API server. Positive
     */
    List<Advertisement> step(List<Advertisement> silent, long spread, long now) throws ApiException {
        dueAt.keySet().retainAll(silent.stream().map(Advertisement::boot).collect(Collectors.toSet()));
        silent.forEach(advert -> dueAt.putIfAbsent(advert.boot(), now + PAUSE + random.nextLong(spread)));
        List<Advertisement> due = silent.stream()
                .filter(advert -> overdue(advert, now) >= 0 && now - notBefore >= 0)
                .sorted(Comparator.comparingLong(advert -> -overdue(advert, now)))
                .limit(MAX_PER_STEP)
                .toList();
        List<Advertisement> deleted = new ArrayList<>();
        for (Advertisement advert : due) {
            dueAt.put(advert.boot(), now + PAUSE + random.nextLong(spread));
            if (!nodes.isDeleted(advert.name().text())) {
                notBefore = now + spread;
                break;
            }
            deleted.add(advert);
        }
        // An API server that has lost its data does not know this Node either.
        return deleted.isEmpty() || nodes.isDeleted(self) ? List.of() : deleted;
    }

    private long overdue(Advertisement advert, long now) {
        return now - dueAt.getOrDefault(advert.boot(), now);
    }
}
