package io.onlink.observe.metrics;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Peer;
import io.onlink.linux.model.KernelException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The agent's metrics, and those of the process and the JVM ({@code process_*}, {@code jvm_*}). Any thread; only a scrape
 * waits for a scrape.
 *
 * <p>The libraries are loaded at the first scrape, so that they do not delay the first route.
 */
public final class AgentMetrics {
    private static final Logger LOG = LoggerFactory.getLogger(AgentMetrics.class);

    /** Above the limit of peers, each source may export this many peers with a fault. */
    private static final int WORST_PEERS = 10;

    private final Durations passes = new Durations(Metric.RECONCILE_DURATION, .001, .005, .025, .1, .5, 2);
    private final Durations convergence = new Durations(Metric.CONVERGENCE, .01, .05, .1, .25, .5, 1, 2.5, 5, 10);
    private final Durations roundTrips =
            new Durations(Metric.GOSSIP_PROBE_RTT, .0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1);
    private final List<Reader> readers = new CopyOnWriteArrayList<>();
    private final int peerLimit;
    private volatile List<Peer> peers = List.of();
    private @Nullable Exposition exposition;

    /**
     * Series with fixed labels are 0 until a source sets them.
     *
     * @param revision commit of this build
     * @param peerLimit with more peers than this, only the worst peers have series. A mesh of n nodes has n(n-1)
     *     series of each such metric, which can overload Prometheus
     */
    public AgentMetrics(String version, String revision, int peerLimit) {
        this.peerLimit = peerLimit;
        add(to -> to.set(
                Metric.BUILD_INFO, 1, version, revision, Runtime.version().toString()));
    }

    /** Reads this source from the next scrape on. */
    public void add(Source source) {
        readers.add(new Reader(source));
    }

    /** Names this node. Call it once. */
    public void node(String name, Ipv4 nodeIp, List<Prefix> subnets) {
        String all = subnets.stream().map(Prefix::toString).collect(Collectors.joining(","));
        add(to -> to.set(Metric.NODE_INFO, 1, name, nodeIp.toString(), all));
    }

    /** Sets the current peers. The series of all others end. */
    public void peers(List<Peer> now) {
        peers = now;
    }

    /** Records the duration of a reconcile pass. The trigger is event, timer, netlink or startup. */
    public void passed(String trigger, long nanos) {
        passes.observe(nanos, trigger);
    }

    /** Records the time from news to route. The kind is join or leave. */
    public void converged(String kind, long nanos) {
        convergence.observe(nanos, kind);
    }

    /** Records the round-trip time of a gossip probe. */
    public void roundTrip(long nanos) {
        roundTrips.observe(nanos);
    }

    /** Returns the page in the format of the Accept header: OpenMetrics 1.0 or the Prometheus text format 0.0.4. */
    public synchronized String scrape(String acceptHeader) {
        List<Peer> now = peers;
        boolean limited = now.size() > peerLimit;
        int maxWorst = limited ? Math.min(WORST_PEERS, peerLimit) : 0;
        Readings all = new Readings(limited ? List.of() : now, 0);
        all.set(Metric.PEER_SERIES_LIMITED, limited ? 1 : 0);
        readers.forEach(reader -> all.setAll(reader.read(all.peers(), maxWorst)));
        readers.forEach(reader -> reader.source.complete(all));
        all.dropOtherPeers();
        return exposition().page(all, acceptHeader);
    }

    /** Content type of {@link #scrape} for this header. */
    public String contentType(String acceptHeader) {
        return exposition().contentType(acceptHeader);
    }

    private synchronized Exposition exposition() {
        if (exposition == null) {
            exposition = new Exposition(List.of(passes, convergence, roundTrips));
        }
        return exposition;
    }

    /** A source with its last values. */
    private static final class Reader {
        private final Source source;
        private Readings last = new Readings();
        private boolean failing;

        Reader(Source source) {
            this.source = source;
        }

        Readings read(List<Peer> peers, int maxWorst) {
            Readings now = new Readings(peers, maxWorst);
            try {
                source.measure(now);
                failing = false;
            } catch (KernelException | RuntimeException e) {
                if (!failing) {
                    // Only a bug gets a stack trace.
                    Throwable bug = e instanceof KernelException ? null : e;
                    LOG.warn("some metrics keep their last values until they can be read: " + e.getMessage(), bug);
                }
                failing = true;
                now.fillFrom(last);
            }
            last = now;
            return now;
        }
    }
}
