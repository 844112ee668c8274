package io.onlink.feature.access;

import io.onlink.base.config.AccessRule;
import io.onlink.base.config.AccessRule.Hosts;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.Plan;
import io.onlink.linux.model.Route;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The peers' subnets with their owners. Subnets of peers do not overlap. Immutable. */
public final class Senders {
    /** The authority puts this in place of the * in the name of a group. */
    private static final String RANDOM_END = "(?<=.)[0-9a-f]{8}$";

    private final NavigableMap<Prefix, NodeName> owners;

    private final Set<NodeName> shortLived = new HashSet<>();

    private Senders(NavigableMap<Prefix, NodeName> owners) {
        this.owners = owners;
    }

    /** A name stands for the subnets of its host, but not for its LANs. */
    public static Senders of(List<Peer> peers) {
        NavigableMap<Prefix, NodeName> owners = new TreeMap<>();
        peers.forEach(peer -> peer.subnets().forEach(subnet -> owners.put(subnet, peer.name())));
        Senders senders = new Senders(owners);
        peers.stream()
                .filter(peer -> peer.features().contains(Feature.EPHEMERAL))
                .forEach(peer -> senders.shortLived.add(peer.name()));
        return senders;
    }

    /** Returns the owner's name for a rule. A short-lived host with a random name gets its group. */
    Optional<String> nameInRules(Ip address) {
        return owner(address)
                .map(name -> shortLived.contains(name) ? name.text().replaceFirst(RANDOM_END, "*") : name.text());
    }

    static Senders of(Plan plan) {
        return of(plan.peers().stream().map(Plan.Candidates::peer).toList());
    }

    /** Without the subnets that overlap a leftover route to another host. The packet guard still admits that host with these sources. */
    static Senders undisputed(Plan plan) {
        Senders senders = of(plan);
        Map<Prefix, Plan.Candidates> ways = new HashMap<>();
        plan.peers().forEach(to -> to.peer().subnets().forEach(subnet -> ways.put(subnet, to)));
        for (Route route : plan.kept().routes()) {
            senders.around(route.dst())
                    .keySet()
                    .removeIf(subnet -> subnet.overlaps(route.dst())
                            && !Objects.requireNonNull(ways.get(subnet))
                                    .endpoints()
                                    .contains(route.gateway()));
        }
        return senders;
    }

    /** A view with all subnets that overlap the prefix, and at most one more. */
    private NavigableMap<Prefix, NodeName> around(Prefix prefix) {
        Prefix last = Prefix.of(prefix.last(), prefix.family().bits());
        return owners.subMap(Objects.requireNonNullElse(owners.floorKey(prefix), prefix), true, last, true);
    }

    public Optional<NodeName> owner(Ip address) {
        return Optional.ofNullable(
                        owners.floorEntry(Prefix.of(address, address.family().bits())))
                .filter(entry -> entry.getKey().contains(address))
                .map(Map.Entry::getValue);
    }

    /** For each pattern in the FROM of a rule, the subnets of the hosts that it covers. */
    Map<String, Set<Prefix>> byPattern(List<AccessRule> rules) {
        return rules.stream()
                .map(AccessRule::from)
                .filter(from -> from.prefix().isEmpty())
                .distinct()
                .collect(Collectors.toMap(Hosts::pattern, this::subnets));
    }

    private Set<Prefix> subnets(Hosts hosts) {
        return owners.entrySet().stream()
                .filter(entry -> hosts.covers(entry.getValue().text()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(HashSet::new));
    }
}
