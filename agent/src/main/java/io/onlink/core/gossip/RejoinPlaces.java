package io.onlink.core.gossip;

import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Swim;
import io.onlink.core.mesh.Advertisement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Manages the addresses at which gossip looks for the mesh besides the seeds. It runs on the gossip thread.
 *
 * <p>It keeps only the latest addresses of lost short-lived members. Otherwise those addresses would take nearly all
 * attempts to rejoin, and a split between lasting hosts would need hours to heal.
 */
public final class RejoinPlaces {
    /** How many addresses of the previous run's members are tried like seeds after a restart, at most. */
    static final int MAX_FIRST = 50;

    /** The most member records that the join attempts after a restart may fetch in all. Each fetches a full list. */
    private static final int MAX_RECORDS = 10_000;

    /** The most lost short-lived members that stay rejoin targets. They heal a split mesh without lasting hosts. */
    static final int MAX_EPHEMERAL = 8;

    private final Swim swim;
    private final RejoinStore store;
    private final NatMappings nat;

    /** The addresses of lost short-lived members, the latest last. Only the last few stay rejoin targets. */
    private final Set<Contact> ephemeral = new LinkedHashSet<>();

    private volatile List<Contact> latest = List.of();

    RejoinPlaces(Swim swim, RejoinStore store, NatMappings nat) {
        this.nat = nat;
        this.swim = swim;
        this.store = store;
    }

    /**
     * After a restart, makes the addresses in the {@link RejoinStore} and of the previous run's {@code peers} rejoin
     * targets. Returns a random choice of them, those of {@code peers} first, that get join attempts like seeds.
     */
    List<Contact> restore(List<Advertisement> peers, long now, RandomGenerator random) {
        List<Contact> ofPeers = peers.stream().map(RejoinPlaces::of).toList();
        List<Contact> stored = store.last();
        peers.stream().filter(Advertisement::isEphemeral).map(RejoinPlaces::of).forEach(ephemeral::add);
        List<Contact> known = Stream.of(
                        stored.isEmpty() ? ofPeers : stored,
                        ephemeral,
                        ofPeers.stream().filter(nat::isPlaceholder).toList())
                .flatMap(Collection::stream)
                .filter(place -> nat.of(place).isPresent())
                .distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        known.removeIf(swim.self().contact().anyBoot()::equals);
        // After a leave there are no stored peers. The stored addresses begin with the members that were present.
        Set<Contact> likely =
                Set.copyOf(peers.isEmpty() ? known.stream().limit(MAX_FIRST).toList() : ofPeers);
        List<Contact> some = new ArrayList<>(known);
        Collections.shuffle(some, new Random(random.nextLong()));
        some.sort(Comparator.comparing(place -> !likely.contains(place)));
        swim.addRejoinTargets(now, known);
        int members = Math.max(1, Math.max(known.size(), peers.size()));
        return some.stream()
                .limit(Math.min(MAX_FIRST, Math.max(1, MAX_RECORDS / members)))
                .toList();
    }

    /** Returns the gossip address at which hosts outside a node's private network reach that node. */
    public static Contact of(Advertisement node) {
        return new Contact(node.publicGossipIp(), node.gossipPort(), 0);
    }

    void lostEphemeral(Contact member) {
        ephemeral.add(member.anyBoot());
    }

    /**
     * Drops all but the latest lost short-lived members as rejoin targets. Then stores the other members' addresses for
     * the next run, which finds the short-lived members among its stored peers.
     *
     * @param isolated whether this host hears no member; it then drops no short-lived member
     */
    void keep(boolean isolated) {
        ephemeral.removeIf(place -> !swim.isRejoinTarget(place));
        if (!isolated) {
            ephemeral.stream()
                    .limit(Math.max(0, ephemeral.size() - MAX_EPHEMERAL))
                    .forEach(swim::dropRejoinTarget);
        }
        // Placeholders are not stored, because the next run could not recognize them. Only a neighbour can contact such
        // a host, so other hosts drop it as a target.
        Map<Boolean, List<Contact>> targets =
                swim.rejoinTargets().stream().collect(Collectors.partitioningBy(nat::isPlaceholder));
        targets.getOrDefault(true, List.of()).stream()
                .filter(place -> nat.of(place).isEmpty())
                .forEach(swim::dropRejoinTarget);
        List<Contact> all = targets.getOrDefault(false, List.of());
        latest = List.copyOf(all.subList(Math.max(0, all.size() - MAX_FIRST), all.size()));
        store.keep(all.stream().filter(place -> !ephemeral.contains(place)).toList());
    }

    /** Returns up to 50 addresses at which members are or were, the latest losses last. Any thread may call this. */
    List<Contact> latest() {
        return latest;
    }
}
