package io.onlink.feature.services;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.Job;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.NodeName;
import io.onlink.feature.services.Listing.State;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.slf4j.LoggerFactory;

/**
 * Follows the instances on this host, and decides which of them the host advertises. Any thread.
 *
 * <p>It polls the files of {@code onlink-containers}. Instances get only the room that the rest of the advertisement leaves.
 */
public final class LocalServices implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(500);

    /** The least time between two changes of the advertisement. A peer that confirms a claim needs it unchanged for a second. */
    private static final long APART = TimeUnit.SECONDS.toNanos(2);

    /**
     * Each change raises this run's incarnation in gossip. Agents of all versions accept an incarnation above 1,024 only from the member
     * itself, which not every host can ask. A new run begins at 0, and keeps all routes.
     */
    private static final int CHANGES_OF_A_RUN = 500;

    private final Job job = new Job("onlink-services", this::poll);
    private final Config config;
    private final List<Prefix> subnets;
    private final Runnable onChange;
    private final Damping damping = new Damping();

    private UnaryOperator<List<Instance>> fitting = UnaryOperator.identity();
    private Optional<String> lines = Optional.empty();
    private List<Sighting> sightings = List.of();
    private List<Instance> steady = List.of();
    private List<Instance> offered = List.of();
    private OptionalLong changedAt = OptionalLong.empty();
    private boolean waiting;
    private int changeCount;
    private Runnable newRun = () -> {};

    /** {@code onChange} is called after {@link #running} or {@link #offered} has changed. */
    public LocalServices(Config config, List<Prefix> subnets, Runnable onChange) {
        this.config = config;
        this.subnets = subnets;
        this.onChange = onChange;
    }

    /** Reads the instances, and then keeps following them. {@code first} is this run's first advertisement, and {@code restart} begins the next run. */
    public synchronized void start(Advertisement first, Runnable restart) {
        newRun = restart;
        fitting = instances -> AdvertisementCodec.fitting(first, config.lans(), instances);
        poll();
    }

    private void poll() {
        update(Sighting.read(config), System.nanoTime());
        if (config.dns()) {
            job.runWithin(POLL);
        }
    }

    synchronized void update(String present, long now) {
        if (!waiting && lines.equals(Optional.of(present))) {
            return;
        }
        lines = Optional.of(present);
        List<Instance> ran = running();
        sightings = Sighting.of(config, subnets, present);
        List<Sighting> healthy =
                sightings.stream().filter(one -> one.kind() == Sighting.Kind.UP).toList();
        List<Instance> next = damping.steady(healthy, now);
        boolean changes = !Set.copyOf(next).equals(Set.copyOf(steady));
        boolean due = changes && (changedAt.isEmpty() || now - changedAt.getAsLong() >= APART);
        if (due) {
            steady = next;
            offered = fitting.apply(next);
            changedAt = OptionalLong.of(now);
            if (++changeCount == CHANGES_OF_A_RUN) {
                LoggerFactory.getLogger(LocalServices.class)
                        .info("the services have changed {} times, so gossip needs a new run", changeCount);
                newRun.run();
            }
        }
        waiting = changes != due || next.size() < healthy.size();
        if (due || !ran.equals(running())) {
            onChange.run();
        }
    }

    /** What the access rules cover. An instance may need its peers to become healthy, so health does not count here. */
    public synchronized List<Instance> running() {
        return Sighting.running(sightings);
    }

    /** What the advertisement has. */
    public synchronized List<Instance> offered() {
        return offered;
    }

    /** The instances of one kind of sighting. */
    synchronized List<Instance> seen(Sighting.Kind kind) {
        return sightings.stream()
                .filter(one -> one.kind() == kind)
                .map(Sighting::instance)
                .toList();
    }

    /** The running instances, each with the reason if it is not advertised. */
    synchronized List<Listing> listings() {
        return running().stream()
                .map(one -> new Listing(one, new NodeName(config.nodeName()), state(one)))
                .toList();
    }

    private State state(Instance instance) {
        if (seen(Sighting.Kind.UNHEALTHY).contains(instance)) {
            return State.UNHEALTHY;
        } else if (offered.contains(instance)) {
            return State.OK;
        }
        return steady.contains(instance) ? State.TOO_MANY : State.WAITING;
    }

    @Override
    public void close() {
        job.close();
    }
}
