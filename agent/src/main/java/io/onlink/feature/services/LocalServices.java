package io.onlink.feature.services;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.Job;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.Instance.Role;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Stored;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.feature.names.ServicesFile;
import io.onlink.feature.services.Listing.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.slf4j.LoggerFactory;

/**
 * Follows the service instances on this host, and decides which of them the host advertises, and in which role. Any
 * thread may call it.
 *
 * <p>It reads the files of {@code onlink-containers} when that process reports a change, and on a timer. Instances get
 * only the room that the rest of the advertisement leaves.
 */
public final class LocalServices implements AutoCloseable {
    /** This word stands for all services in the list of drained ones. */
    public static final String ALL = "*";

    private static final Duration POLL = Duration.ofSeconds(2);

    /** The polling interval while a change of the advertised instances is being held back. */
    private static final Duration SOON = Duration.ofMillis(250);

    /**
     * The least time between two changes of the advertisement, in nanoseconds. A peer that confirms a claim needs the
     * advertisement unchanged for a second.
     */
    private static final long APART = TimeUnit.SECONDS.toNanos(2);

    /**
     * After this many changes of its instances, the agent begins a new run, which keeps all routes and resets the
     * incarnation to 0. Each change raises the incarnation. Agents accept an incarnation above 1,024
     * only from the member itself, which not every host can ask.
     */
    private static final int CHANGES_OF_A_RUN = 500;

    /**
     * After this many changes, the agent begins a new run in any case. Until then it waits for absent peers and
     * rotations, which a new run would forget or end. The extra changes take longer than an absence, ten minutes.
     */
    private static final int MOST_CHANGES = 850;

    private final Job job = new Job("onlink-services", this::poll);
    private final Config config;
    private final List<Prefix> subnets;
    private final Stored<String> drainedFile;
    private final Runnable onChange;
    private final Damping damping = new Damping();
    private final SingleServices singles;
    private final Set<String> drained;

    private UnaryOperator<List<Instance>> fitting = UnaryOperator.identity();
    private ServiceDirectory mesh;
    private Optional<String> lines = Optional.empty();
    private List<Sighting> sightings = List.of();
    private List<Instance> wanted = List.of();
    private List<Instance> offered = List.of();
    private OptionalLong changedAt = OptionalLong.empty();
    private boolean waiting;
    private boolean drainedUntilRestart;
    private int changeCount;
    private BooleanSupplier mayRestart = () -> true;
    private Runnable newRun = () -> {};

    /**
     * Creates the object. It reads no instances until {@link #start}.
     *
     * @param drainedFile has the drained services of the last run, and stores each change of them
     * @param onChange is called after {@link #running} or {@link #offered} has changed
     */
    LocalServices(Config config, List<Prefix> subnets, Stored<String> drainedFile, Runnable onChange) {
        this.config = config;
        this.subnets = subnets;
        this.drainedFile = drainedFile;
        this.drained = new TreeSet<>(drainedFile.last());
        this.onChange = onChange;
        this.singles = new SingleServices(new NodeName(config.nodeName()));
        this.mesh = new ServiceDirectory(config, PeerView.EMPTY, List.of(), List.of(), Map.of(), false);
    }

    /**
     * Sets how the agent begins a new run after many changes.
     *
     * @param isIdle tells whether a restart would interrupt nothing, such as a change of the mesh key
     */
    public synchronized void restartBy(BooleanSupplier isIdle, Runnable restart) {
        mayRestart = isIdle;
        newRun = restart;
    }

    /** Reads the instances, and then keeps following them. {@code first} is this run's first advertisement. */
    synchronized void start(Advertisement first) {
        fitting = instances -> AdvertisementCodec.fitting(first, config.lans(), instances);
        sightings = Sighting.of(config, subnets, Sighting.read(config));
        singles.resume(
                seen(Sighting.Kind.SINGLE),
                one -> ServicesFile.answers(one.service(), one.addresses().get(0)));
        poll();
    }

    /** Reads the files of {@code onlink-containers} again at once. */
    public void readAgain() {
        job.runWithin(Duration.ZERO);
    }

    private synchronized void poll() {
        update(Sighting.read(config), System.nanoTime());
        if (waiting || config.dns()) {
            job.runWithin(waiting ? SOON : POLL);
        }
    }

    /** Updates what this class knows of the other hosts' instances. It is called after each pass. */
    synchronized void follow(ServiceDirectory present, long now) {
        mesh = present;
        singles.follow(present, now);
        if (!seen(Sighting.Kind.SINGLE).isEmpty() && !waiting) {
            waiting = true;
            job.runWithin(SOON);
        }
    }

    synchronized void update(String present, long now) {
        if (waiting || !lines.equals(Optional.of(present))) {
            lines = Optional.of(present);
            List<Instance> ran = running();
            sightings = Sighting.of(config, subnets, present);
            if (advertise(now) || !ran.equals(running())) {
                onChange.run();
            }
        }
        boolean convenient = changeCount >= CHANGES_OF_A_RUN && mesh.absent().isEmpty() && mayRestart.getAsBoolean();
        // Begin no new run during a shutdown, because that would end the drain.
        if (!drainedUntilRestart && (convenient || changeCount >= MOST_CHANGES)) {
            LoggerFactory.getLogger(LocalServices.class)
                    .info("the services have changed {} times, so gossip needs a new run", changeCount);
            changeCount = 0;
            newRun.run();
        }
    }

    /** Computes the instances to advertise. Returns whether {@link #offered} has changed. */
    private boolean advertise(long now) {
        List<Sighting> healthy =
                sightings.stream().filter(one -> one.kind() == Sighting.Kind.UP).toList();
        List<Instance> steady = damping.steady(healthy, now);
        List<Instance> next = withRoles(steady, now);
        boolean changes = !Set.copyOf(next).equals(Set.copyOf(wanted));
        boolean due = changes && (drainedUntilRestart || changedAt.isEmpty() || now - changedAt.getAsLong() >= APART);
        if (due) {
            wanted = next;
            offered = fitting.apply(next);
            changedAt = OptionalLong.of(now);
            changeCount++;
        }
        waiting = changes != due || steady.size() < healthy.size() || singles.isWaiting();
        return due;
    }

    private List<Instance> withRoles(List<Instance> steady, long now) {
        List<Instance> single = seen(Sighting.Kind.SINGLE);
        List<Instance> aliases = seen(Sighting.Kind.ALIAS);
        Predicate<Instance> isDrained =
                one -> drainedUntilRestart || drained.contains(ALL) || drained.contains(one.service());
        List<Instance> all = new ArrayList<>(singles.assign(
                steady.stream().filter(isDrained.negate().and(single::contains)).toList(), mesh, now));
        for (Instance one : steady) {
            if (isDrained.test(one)) {
                all.add(one.as(Role.DRAINED));
            } else if (!single.contains(one)) {
                all.add(aliases.contains(one) ? one.as(Role.ALIAS) : one);
            }
        }
        return all;
    }

    /** Takes this host's instances of a service, or of {@link #ALL}, out of DNS until {@link #undrain}. */
    public synchronized void drain(String service) {
        drained.add(service);
        drainedHaveChanged();
    }

    /** Ends the drain of a service, or all drains for {@link #ALL}. */
    public synchronized void undrain(String service) {
        if (service.equals(ALL)) {
            drained.clear();
            drainedUntilRestart = false;
        }
        drained.remove(service);
        drainedHaveChanged();
    }

    private void drainedHaveChanged() {
        drainedFile.keep().accept(List.copyOf(drained));
        waiting = true;
        readAgain();
    }

    /** Takes all instances out of DNS at once, for the rest of this run. Returns whether the advertisement changes. */
    public synchronized boolean drainUntilRestart() {
        drainedUntilRestart = true;
        boolean changed = advertise(System.nanoTime());
        if (changed) {
            onChange.run();
        }
        return changed;
    }

    /** Returns the drained services in the order of their names. The list has {@link #ALL} if all are drained. */
    public synchronized List<String> drained() {
        return drainedUntilRestart ? List.of(ALL) : List.copyOf(drained);
    }

    /**
     * Returns the running instances, which the access rules cover. Unhealthy instances count too, because an instance
     * may need traffic from other hosts to become healthy.
     */
    public synchronized List<Instance> running() {
        return Sighting.running(sightings);
    }

    /** Returns the instances that this host has in its advertisement. */
    public synchronized List<Instance> offered() {
        return offered;
    }

    /** Returns the instances that were last read with this {@link Sighting.Kind}, such as UP or STOPPING. */
    synchronized List<Instance> seen(Sighting.Kind kind) {
        return sightings.stream()
                .filter(one -> one.kind() == kind)
                .map(Sighting::instance)
                .toList();
    }

    /** Returns the names of the containers that have the label of a service, but are not in the network onlink. */
    synchronized List<String> outside() {
        return Sighting.outside(lines.orElse(""));
    }

    /** Returns this host's running instances, each with a state that says whether it is advertised, or why not. */
    synchronized List<Listing> listings() {
        return running().stream().map(this::listing).toList();
    }

    private Listing listing(Instance instance) {
        NodeName host = new NodeName(config.nodeName());
        Predicate<Instance> isIt = one -> one.as(Role.REPLICA).equals(instance);
        if (seen(Sighting.Kind.STOPPING).contains(instance)) {
            return new Listing(instance, host, State.STOPPING);
        } else if (seen(Sighting.Kind.UNHEALTHY).contains(instance)) {
            return new Listing(instance, host, State.UNHEALTHY);
        }
        Optional<Instance> advertised = offered.stream().filter(isIt).findFirst();
        if (advertised.isPresent()) {
            return Listing.of(advertised.get(), host);
        }
        return new Listing(instance, host, wanted.stream().anyMatch(isIt) ? State.TOO_MANY : State.WAITING);
    }

    @Override
    public void close() {
        job.close();
    }
}
