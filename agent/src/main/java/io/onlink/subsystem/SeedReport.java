package io.onlink.subsystem;

import io.onlink.agent.PassReport;
import io.onlink.config.Seed;
import io.onlink.inet.Ipv4;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the operator why this host has not joined the mesh: no seed answers. Any thread. */
public final class SeedReport {
    /** A seed that runs answers within a second. */
    public static final int WARN_AFTER_SECONDS = 10;

    private static final int MAX_NAMED = 3;

    private static final Logger LOG = LoggerFactory.getLogger(SeedReport.class);

    private final List<Seed> seeds;
    private final LongSupplier clock;
    private final long startedAt;
    private volatile boolean answered;

    /**
     * Starts to count the time.
     *
     * @param self this node's IP, which may be among the seeds
     * @param clock monotonic, in nanoseconds
     */
    public SeedReport(List<Seed> seeds, Ipv4 self, LongSupplier clock) {
        this.seeds = seeds.stream()
                .filter(seed -> seed.address().filter(self::equals).isEmpty())
                .toList();
        this.clock = clock;
        this.startedAt = clock.getAsLong();
    }

    public void update(PassReport report) {
        answered |= report.status().viewComplete() || report.members().alive() > 0;
    }

    /** To be called once, after {@link #WARN_AFTER_SECONDS}. */
    public void warn() {
        String text = text();
        if (!text.isEmpty()) {
            LOG.warn("{}", text);
        }
    }

    /** Which seeds do not answer, and what to check; empty if one has answered. */
    public String text() {
        if (answered || seeds.isEmpty()) {
            return "";
        }
        String names = seeds.stream().limit(MAX_NAMED).map(Seed::toString).collect(Collectors.joining(", "));
        String more = seeds.size() > MAX_NAMED ? " and " + (seeds.size() - MAX_NAMED) + " more" : "";
        long seconds = TimeUnit.NANOSECONDS.toSeconds(clock.getAsLong() - startedAt);
        return "no answer from " + names + more + " for " + seconds
                + " s. Is an agent running there, is the port open (UDP and TCP), is the key the same?";
    }
}
