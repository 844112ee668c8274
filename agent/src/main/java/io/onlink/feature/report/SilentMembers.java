package io.onlink.feature.report;

import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * This class finds the members that other hosts reach, but this host does not. A host whose agent is silent keeps its
 * routes on the hosts that knew it, but gossip tells a newer host nothing of it. So a starting agent asks the oldest
 * members for their silent peers. It goes on asking only while it misses such a peer. Any thread may call it.
 */
public final class SilentMembers {
    private static final int WITNESSES = 3;
    private static final int MAX_NAMES = 64;
    private static final Duration PAUSE = Duration.ofSeconds(15);

    /** The second round finds an agent that had stopped just before the first one. */
    private static final int ROUNDS = 2;

    /** In an answer, this word follows the name of a host that answers through the tunnel. */
    private static final String REACHED = " reached";

    private Collection<Advertisement> known = List.of();
    private Map<NodeName, Silence> silent = Map.of();

    /** This map has the peers that witnesses have named and this host lacks. The value says whether they reach it. */
    private Map<NodeName, Boolean> missed = Map.of();

    private final NodeName self;
    private int roundsLeft = ROUNDS;
    private long askAt;

    /** {@code now} is a time of {@link System#nanoTime}, as in all methods. */
    public SilentMembers(NodeName self, long now) {
        this.self = self;
        this.askAt = now;
    }

    /** Takes the state after a pass. Returns the boot ids of the agents to ask now, or none. */
    public synchronized List<Long> afterPass(PassReport report, long now) {
        known = report.news().known();
        silent = report.status().silent();
        missed = lacking(missed);
        if (known.size() <= silent.size()) {
            // An agent may fall silent while this host hears nobody.
            roundsLeft = ROUNDS;
            return List.of();
        }
        if (!report.status().viewComplete() || now - askAt < 0 || (roundsLeft == 0 && missed.isEmpty())) {
            return List.of();
        }
        askAt = now + PAUSE.toNanos();
        return known.stream()
                .filter(advert -> !advert.subnets().isEmpty() && !silent.containsKey(advert.name()))
                .sorted(Comparator.comparing((Advertisement advert) -> advert.seniority() == 0)
                        .thenComparingLong(Advertisement::seniority))
                .limit(WITNESSES)
                .map(Advertisement::boot)
                .toList();
    }

    /** Returns this host's answer: a line for each of its silent peers, up to 64. */
    public synchronized String answer() {
        return silent.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .limit(MAX_NAMES)
                .map(peer -> peer.getKey() + (peer.getValue() == Silence.REACHABLE ? REACHED : "") + "\n")
                .collect(Collectors.joining());
    }

    /** Takes the answers of one round. They come from other hosts, so they can contain anything. */
    public synchronized void hear(List<String> answers) {
        if (answers.isEmpty()) {
            return;
        }
        roundsLeft = Math.max(0, roundsLeft - 1);
        Map<NodeName, Boolean> named = new TreeMap<>();
        for (String answer : answers) {
            for (String line : answer.lines().limit(MAX_NAMES).toList()) {
                try {
                    named.merge(new NodeName(line.split(" ", 2)[0]), line.endsWith(REACHED), Boolean::logicalOr);
                } catch (IllegalArgumentException e) {
                    // The line has no name of a host.
                }
            }
        }
        missed = lacking(named);
    }

    private Map<NodeName, Boolean> lacking(Map<NodeName, Boolean> named) {
        if (named.isEmpty()) {
            return named;
        }
        Map<NodeName, Boolean> left = new TreeMap<>(named);
        left.remove(self);
        known.forEach(advert -> left.remove(advert.name()));
        return left;
    }

    /** Adds an error for each member that others reach and this host does not. */
    public synchronized void describe(NodeStatus.Builder to) {
        missed.forEach((name, reached) -> {
            if (reached) {
                to.problem(Code.PEER_SILENT
                        .error("this host has no route to " + name + ", whose agent is silent; older hosts still"
                                + " reach it")
                        .about(name)
                        .advise("run 'onlink doctor' on " + name
                                + "; it says whether the agent runs, and what blocks gossip there"));
            }
        });
    }
}
