package io.onlink.feature.kubernetes;

import io.onlink.base.inet.Ipv4;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Takes seeds from the Nodes. Times are in nanoseconds of a monotonic clock. One thread. */
final class SeedSearch {
    private static final int SEEDS = 8;

    /** The first Nodes may run no agent, so a node that stays alone for {@link #PATIENCE} takes this many. */
    private static final int MORE_SEEDS = 32;

    private static final long PATIENCE = TimeUnit.SECONDS.toNanos(30);
    private static final long FIRST_PAUSE = TimeUnit.SECONDS.toNanos(2);

    /** Lists are this much rarer than other requests once the agent has peers. They then only reunite a split mesh. */
    private static final int PERIODS = 10;

    private final Nodes nodes;
    private final boolean choosesSubnet;
    private final boolean awaitsAddress;
    private int wanted = SEEDS;
    private long askedAt;

    /** Doubles while the agent is alone. */
    private long pause;

    private Optional<Set<Ipv4>> seeds = Optional.empty();

    /** A node that chooses its subnet must hear the others first, even if their kubelets do not report. */
    SeedSearch(Nodes nodes, boolean choosesSubnet, boolean awaitsAddress) {
        this.nodes = nodes;
        this.choosesSubnet = choosesSubnet;
        this.awaitsAddress = awaitsAddress;
    }

    /** Lists the Nodes if that is due. An empty list changes nothing, unless this node starts alone. */
    void step(boolean alone, long period, long now) throws ApiException {
        pause = alone ? pause : 0;
        if (seeds.isPresent() && now - askedAt < (alone ? pause : PERIODS * period)) {
            return;
        }
        wanted = pause >= PATIENCE ? MORE_SEEDS : wanted;
        List<ClusterNode> found = withAddress(ClusterNode::live);
        found = found.size() == 1 && choosesSubnet ? withAddress(any -> true) : found;
        if (found.isEmpty() && !startsAlone()) {
            throw new ApiException("the API server lists no live Node with an IPv4 address");
        }
        seeds = Optional.of(
                found.stream().flatMap(node -> node.address().stream()).collect(Collectors.toSet()));
        askedAt = now;
        pause = Math.min(PERIODS * period, Math.max(FIRST_PAUSE, 2 * pause));
    }

    private List<ClusterNode> withAddress(Predicate<ClusterNode> also) throws ApiException {
        return nodes.linux(node -> node.address().isPresent() && also.test(node), wanted);
    }

    /** The controller that sets the addresses may need the pod network. But two lone nodes could choose the same subnet. */
    private boolean startsAlone() throws ApiException {
        return awaitsAddress && (!choosesSubnet || nodes.linux(any -> true, 2).size() == 1);
    }

    /** May include this node. Absent before the first list. */
    Optional<Set<Ipv4>> seeds() {
        return seeds;
    }
}
