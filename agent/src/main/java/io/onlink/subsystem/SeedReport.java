package io.onlink.subsystem;

import io.onlink.agent.PassReport;
import io.onlink.config.Seed;
import io.onlink.inet.Ipv4;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import io.onlink.status.Code;
import io.onlink.status.NodeStatus;
import io.onlink.status.Problem;
import io.onlink.thread.Job;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Tells the operator why this host has not joined the mesh: no seed answers. */
public final class SeedReport implements Subsystem {
    static final String ADVICE =
            "run 'onlink doctor' there, open the port (UDP and TCP) on the way, and compare the keys";

    /** A seed that runs answers within a second. */
    private static final Duration WARN_AFTER = Duration.ofSeconds(10);

    private static final int MAX_NAMED = 3;

    private final Job warning = new Job("onlink-seeds", this::warn);
    private final List<Seed> seeds;
    private final BooleanSupplier joined;
    private final LongSupplier clock;
    private final ProblemLog log;
    private final long startedAt;
    private final boolean mayBeNat;
    private volatile boolean answered;

    /**
     * Starts to count the time.
     *
     * @param self this node's advertised IP, which may be among the seeds
     * @param joined asks gossip. The loop's first pass can take long in a large mesh
     * @param clock monotonic, in nanoseconds
     */
    public SeedReport(List<Seed> seeds, Ipv4 self, BooleanSupplier joined, LongSupplier clock, History history) {
        this.seeds = seeds.stream()
                .filter(seed -> seed.address().filter(self::equals).isEmpty())
                .toList();
        this.mayBeNat = self.isPrivate()
                && this.seeds.stream().flatMap(seed -> seed.address().stream()).anyMatch(seed -> !seed.isPrivate());
        this.joined = joined;
        this.clock = clock;
        this.log = new ProblemLog(history);
        this.startedAt = clock.getAsLong();
        warning.runWithin(WARN_AFTER);
    }

    @Override
    public void afterPass(PassReport report) {
        if (!answered && (report.status().viewComplete() || report.members().alive() > 0)) {
            answered = true;
            warn();
        }
    }

    synchronized void warn() {
        log.update(problem().stream().toList());
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        problem().ifPresent(to::problem);
    }

    private Optional<Problem> problem() {
        if (answered || joined.getAsBoolean() || seeds.isEmpty()) {
            return Optional.empty();
        }

        long seconds = TimeUnit.NANOSECONDS.toSeconds(clock.getAsLong() - startedAt);
        return Optional.of(Code.NO_SEED
                .error("no answer from " + names(seeds) + " for " + seconds
                        + " s, so this host has not joined the mesh")
                .advise(ADVICE + (mayBeNat ? ". If this host is behind 1:1 NAT, set public-ip; see docs/nat.md" : "")));
    }

    /** The first few, with their ports. */
    public static String names(List<Seed> seeds) {
        String more = seeds.size() > MAX_NAMED ? " and " + (seeds.size() - MAX_NAMED) + " more" : "";
        return seeds.stream().limit(MAX_NAMED).map(Seed::toString).collect(Collectors.joining(", ", "", more));
    }

    @Override
    public void close() {
        warning.close();
    }
}
