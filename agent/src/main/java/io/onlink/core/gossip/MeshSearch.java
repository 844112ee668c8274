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
 * Tells {@link Swim} where to look for the mesh: at the seeds, and where the previous run knew members. If there is
 * nobody to find, this node starts a mesh of its own. It runs on the gossip thread.
 */
final class MeshSearch {
    /** How many seconds a node that is the only seed looks for its previous members before it starts a new mesh. */
    static final int REJOIN_SECONDS = 30;

    /**
     * How many of the previous run's members get a join attempt in the first second. The number is small because each
     * attempt fetches a member list, and hosts that boot together would otherwise all exchange lists with each other.
     */
    static final int FIRST_PLACES = 3;

    private final GossipIo io;
    private final Swim swim;
    private final Seeds seeds;
    private final RejoinPlaces rejoinPlaces;
    private final NatMappings nat;
    private final Consumer<LongConsumer> step;
    private final Runnable report;
    private Supplier<List<Contact>> seedAddresses = List::of;

    /** Where the previous run knew members. They are tried like seeds until this node has a complete member list. */
    private List<Contact> rejoin = List.of();

    /** How many addresses of the previous run's members get join attempts at present. It doubles each second. */
    private int tried = FIRST_PLACES;

    /** A copy of {@link #rejoin} for {@link #places}, with private addresses for members in this host's network. */
    private volatile List<Contact> rejoinDirectly = List.of();

    /** Whether this node still waits for a member of its previous run, and so does not start a mesh of its own. */
    private boolean rejoining;

    /** The cached result of {@link #expectedAddresses}, or null if it must be computed again. */
    private @Nullable Set<InetAddress> expected;

    /**
     * @param step runs an action on {@code swim}, giving it the current time, and then sends the resulting messages
     * @param report hands a new membership snapshot to the loop
     */
    MeshSearch(
            GossipIo io,
            Swim swim,
            Seeds seeds,
            RejoinPlaces rejoinPlaces,
            NatMappings nat,
            Consumer<LongConsumer> step,
            Runnable report) {
        this.io = io;
        this.swim = swim;
        this.seeds = seeds;
        this.rejoinPlaces = rejoinPlaces;
        this.nat = nat;
        this.step = step;
        this.report = report;
    }

    /**
     * Starts the join attempts.
     *
     * @param discovered gives the seeds' current addresses
     * @param remembered the previous run's peers, which are tried in an order drawn from {@code random}
     */
    void start(Supplier<List<Contact>> discovered, List<Advertisement> remembered, RandomGenerator random) {
        seedAddresses = discovered;
        io.expect(this::expects);
        step.accept(now -> rejoin = rejoinPlaces.restore(remembered, now, random));
        rejoinDirectly = rejoin.stream().map(nat::nearest).toList();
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

    /**
     * Returns whether this node has no seed or earlier member to wait for, and so forms a mesh of its own. Also ends
     * the join attempts to the previous run's members once the member list is complete. Call it before each snapshot.
     */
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

    /** Returns where this node looks for the mesh: seeds, and where it last knew members. Any thread may call this. */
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

    /** After a second, doubles how many addresses of {@link #rejoin} get join attempts. Repeats until all do. */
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

    /** Looks up the seeds that are DNS names if that is due, and schedules its own next call. */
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

    /**
     * Returns the addresses from which a packet with an unknown mesh key gets a warning: those of members, seeds and
     * the previous run's members. A new run has heard no member yet, and its mesh key may differ from theirs.
     */
    private Set<InetAddress> expectedAddresses() {
        Set<InetAddress> addresses = new HashSet<>();
        seeds.endpoints().forEach(seed -> addresses.add(Sockets.address(seed).getAddress()));
        rejoin.forEach(
                place -> addresses.add(Sockets.address(nat.nearest(place)).getAddress()));
        swim.members()
                .forEach(member -> addresses.add(
                        Sockets.address(nat.nearest(member.contact())).getAddress()));
        return addresses;
    }
}
