package io.onlink.sim;

import io.onlink.base.inet.Prefix;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Checks I20 of {@link Invariants}. Half of the overlay is always free. */
final class SubnetChecks {
    /** A host has stored a peer after it has routed to that peer for this time. */
    private static final long STORED = 10 * VirtualTime.SECOND;

    private final World world;

    /** The subnet of each host, until the host gives it up or another host chooses it. */
    private final Map<SimHost, Prefix> owned = new LinkedHashMap<>();

    /** The hosts that know the subnet of each owner. */
    private final Map<SimHost, Set<SimHost>> witnesses = new HashMap<>();

    private final Map<List<SimHost>, Long> routedSince = new HashMap<>();
    private final Map<Prefix, Set<SimHost>> everChosen = new HashMap<>();
    private final Set<SimHost> damaged = new HashSet<>();

    SubnetChecks(World world) {
        this.world = world;
    }

    void check() {
        long now = world.time().now();
        owned.forEach((owner, subnet) -> world.hosts().forEach(host -> {
            List<SimHost> pair = List.of(host, owner);
            if (host.agent == null
                    || host.agent.paused()
                    || !host.agent.agent().ready()
                    || !owner.name.equals(host.agent.agent().owner(subnet))) {
                routedSince.remove(pair);
            } else if (now - routedSince.computeIfAbsent(pair, any -> now) >= STORED) {
                witnesses.computeIfAbsent(owner, any -> new HashSet<>()).add(host);
            }
        }));
    }

    /** {@code couldObject} selects the hosts that were connected with the chooser. */
    void chosen(SimHost host, Prefix subnet, Predicate<SimHost> couldObject) {
        Prefix before = owned.get(host);
        boolean honest = !world.invariants().hadFalseMessages();
        if (honest
                && before != null
                && !before.equals(subnet)
                && !damaged.contains(host)
                && everChosen.get(before).size() == 1) {
            world.invariants().violated("I20: " + host + " had " + before + ", and returns with " + subnet);
        }
        Set<SimHost> earlier = everChosen.computeIfAbsent(subnet, any -> new HashSet<>());
        for (SimHost owner : earlier.size() == 1 && !earlier.contains(host) ? earlier : Set.<SimHost>of()) {
            if (honest
                    && subnet.equals(owned.get(owner))
                    && witnesses.getOrDefault(owner, Set.of()).stream()
                            .anyMatch(one -> one != host && !damaged.contains(one) && couldObject.test(one))) {
                world.invariants().violated("I20: " + host + " takes " + subnet + " from " + owner);
            }
        }
        earlier.add(host);
        if (!subnet.equals(owned.put(host, subnet))) {
            witnesses.remove(host);
        }
    }

    void gaveUp(SimHost host) {
        owned.remove(host);
    }

    void left(SimHost host) {
        gaveUp(host);
        witnesses.values().forEach(hosts -> hosts.remove(host));
    }

    void lostState(SimHost host) {
        damaged.add(host);
    }
}
