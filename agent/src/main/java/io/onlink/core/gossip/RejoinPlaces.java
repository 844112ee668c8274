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
 * Where gossip looks for the mesh besides the seeds. Of the driver's thread.
 *
 * <p>Of the addresses at which short-lived members were lost, only the latest stay. Otherwise they would take nearly all attempts to
 * rejoin, and a split between lasting hosts would need hours to heal.
 */
public final class RejoinPlaces {
    /** The maximum number of addresses of the previous run that are tried like seeds. */
    static final int MAX_FIRST = 50;

    /** In a large mesh they are fewer, because each answers with all members. This limits the sum. */
    private static final int MAX_RECORDS = 10_000;

    /** Enough to heal a split in a mesh that has short-lived hosts only. */
    static final int MAX_EPHEMERAL = 8;

    private final Swim swim;
    private final RejoinStore store;
    private final Addressing addressing;

    /** Where short-lived members were lost. The latest is last. */
    private final Set<Contact> ephemeral = new LinkedHashSet<>();

    private volatile List<Contact> latest = List.of();

    RejoinPlaces(Swim swim, RejoinStore store, Addressing addressing) {
        this.addressing = addressing;
        this.swim = swim;
        this.store = store;
    }

    /** Gives the addresses of the previous run to the protocol, and returns those to try first. */
    List<Contact> restore(List<Advertisement> peers, long now, RandomGenerator random) {
        List<Contact> ofPeers = peers.stream().map(RejoinPlaces::of).toList();
        List<Contact> stored = store.last();
        peers.stream().filter(Advertisement::isEphemeral).map(RejoinPlaces::of).forEach(ephemeral::add);
        List<Contact> known = Stream.of(
                        stored.isEmpty() ? ofPeers : stored,
                        ephemeral,
                        ofPeers.stream().filter(addressing::isPlaceholder).toList())
                .flatMap(Collection::stream)
                .filter(place -> addressing.of(place).isPresent())
                .distinct()
                .collect(Collectors.toCollection(ArrayList::new));
        known.removeIf(swim.self().contact().anyBoot()::equals);
        // The file begins with the members that were present. After a leave there are no peers.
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

    /** The address of a node for hosts outside its private network. */
    public static Contact of(Advertisement node) {
        return new Contact(node.publicGossipIp(), node.gossipPort(), 0);
    }

    void lostEphemeral(Contact member) {
        ephemeral.add(member.anyBoot());
    }

    /**
     * Stores the addresses for the next run. That run finds short-lived members among its stored peers.
     *
     * @param isolated whether this host hears no member; it then goes on contacting all
     */
    void keep(boolean isolated) {
        ephemeral.removeIf(place -> !swim.isRejoinTarget(place));
        if (!isolated) {
            ephemeral.stream()
                    .limit(Math.max(0, ephemeral.size() - MAX_EPHEMERAL))
                    .forEach(swim::dropRejoinTarget);
        }
        // Only a neighbour can contact a host behind shared NAT. The next run could not recognize a placeholder in the
        // file.
        Map<Boolean, List<Contact>> targets =
                swim.rejoinTargets().stream().collect(Collectors.partitioningBy(addressing::isPlaceholder));
        targets.getOrDefault(true, List.of()).stream()
                .filter(place -> addressing.of(place).isEmpty())
                .forEach(swim::dropRejoinTarget);
        List<Contact> all = targets.getOrDefault(false, List.of());
        latest = List.copyOf(all.subList(Math.max(0, all.size() - MAX_FIRST), all.size()));
        store.keep(all.stream().filter(place -> !ephemeral.contains(place)).toList());
    }

    /** The addresses at which members were lost last. Any thread. */
    List<Contact> latest() {
        return latest;
    }
}
