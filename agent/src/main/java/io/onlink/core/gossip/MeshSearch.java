package io.onlink.core.gossip;

import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Swim;
import io.onlink.core.mesh.Advertisement;
import java.net.InetAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells {@link Swim} where to look for the mesh: at the seeds, and where the previous run knew members. If there is nobody to find, this node
 * starts a mesh of its own. For the thread of gossip.
 */
final class MeshSearch {
    /** How long the only seed tries the members of the previous run before it starts a mesh of its own, in seconds. */
    static final int REJOIN_SECONDS = 30;

    /** So many places of the previous run are tried at once. If hosts that boot together tried all, each pair would exchange its lists. */
    static final int FIRST_PLACES = 3;

    private final GossipIo io;
    private final Swim swim;
    private final Seeds seeds;
    private final RejoinPlaces rejoinPlaces;
    private final Addressing addressing;
    private final Consumer<LongConsumer> step;
    private final Runnable report;
    private Supplier<List<Contact>> seedAddresses = List::of;

    /** Where the previous run knew members; empty once a member is heard. */
    private List<Contact> rejoin = List.of();

    /** How many of them are tried. */
    private int tried = FIRST_PLACES;

    /** {@link #rejoin} with the private addresses of neighbours. Their public addresses may be placeholders. */
    private volatile List<Contact> rejoinDirectly = List.of();

    /** Whether this node still waits for a member of the previous run. */
    private boolean rejoining;

    /** Null from a report until a stranger's packet needs it. */
    private @Nullable Set<InetAddress> expected;

    /** {@code step} runs a call of the protocol with the time, and sends its messages. {@code report} publishes the members. */
    MeshSearch(
            GossipIo io,
            Swim swim,
            Seeds seeds,
            RejoinPlaces rejoinPlaces,
            Addressing addressing,
            Consumer<LongConsumer> step,
            Runnable report) {
        this.io = io;
        this.swim = swim;
        this.seeds = seeds;
        this.rejoinPlaces = rejoinPlaces;
        this.addressing = addressing;
        this.step = step;
        this.report = report;
    }

    /** {@code discovered} gives the addresses of the seeds, and {@code remembered} has the peers of the previous run. */
    void start(Supplier<List<Contact>> discovered, List<Advertisement> remembered, RandomGenerator random) {
        seedAddresses = discovered;
        io.expect(this::expects);
        step.accept(now -> rejoin = rejoinPlaces.restore(remembered, now, random));
        rejoinDirectly = rejoin.stream().map(addressing::nearest).toList();
        // Hosts behind shared NAT cannot be contacted, but they call by themselves.
        rejoining = !rejoin.isEmpty() || remembered.stream().anyMatch(Advertisement::isBehindSharedNat);
        contactSeeds();
        tryMorePlacesLater();
        resolveSeeds();
        report.run();
        if (rejoining) {
            var unused = io.schedule(
                    () -> {
                        rejoining = false;
                        report.run();
                    },
                    TimeUnit.SECONDS.toNanos(REJOIN_SECONDS));
        }
    }

    /** To be called before each report. Returns whether this node has nobody to wait for. */
    boolean update() {
        expected = null;
        if (swim.complete() && !rejoin.isEmpty()) {
            rejoin = List.of();
            rejoining = false;
            rejoinDirectly = List.of();
            contactSeeds();
        }
        boolean alone = seeds.onlySelf() && !rejoining;
        if (alone && !swim.complete()) {
            step.accept(now -> swim.setComplete());
        }
        return alone;
    }

    void seedsChanged() {
        contactSeeds();
        report.run();
    }

    /** See {@link Membership#places}. Any thread. */
    List<Contact> places() {
        return Stream.of(seeds.endpoints(), rejoinDirectly, rejoinPlaces.latest())
                .flatMap(Collection::stream)
                .distinct()
                .toList();
    }

    private void contactSeeds() {
        Set<Contact> places = new TreeSet<>(Comparator.comparing(Contact::ip).thenComparing(Contact::port));
        places.addAll(seedAddresses.get());
        rejoin.stream().limit(tried).forEach(places::add);
        step.accept(now -> swim.seeds(now, places));
    }

    /** Doubles the number of tried places each second, until it covers all of them. */
    private void tryMorePlacesLater() {
        if (tried < rejoin.size()) {
            var unused = io.schedule(
                    () -> {
                        tried *= 2;
                        contactSeeds();
                        tryMorePlacesLater();
                    },
                    TimeUnit.SECONDS.toNanos(1) + swim.overloadDelay());
        }
    }

    /** Resolves the seeds that are names, again and again. */
    private void resolveSeeds() {
        if (!seeds.hasNames()) {
            return;
        }
        long pause = seeds.refresh(io.now(), swim.members().isEmpty(), () -> io.execute(this::seedsChanged));
        var unused = io.schedule(this::resolveSeeds, pause);
    }

    private boolean expects(InetAddress address) {
        if (expected == null) {
            expected = expectedAddresses();
        }
        return expected.contains(address);
    }

    /** Where members should be. A run that has just begun has heard none, and its key may differ from theirs. */
    private Set<InetAddress> expectedAddresses() {
        Set<InetAddress> addresses = new HashSet<>();
        seeds.endpoints().forEach(seed -> addresses.add(Sockets.address(seed).getAddress()));
        rejoin.forEach(place ->
                addresses.add(Sockets.address(addressing.nearest(place)).getAddress()));
        swim.members()
                .forEach(member -> addresses.add(
                        Sockets.address(addressing.nearest(member.contact())).getAddress()));
        return addresses;
    }
}
