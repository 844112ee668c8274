package io.onlink.core.mesh.member;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Reservations.Held;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Knows the subnets that gossip does not show to a node that chooses its subnet: those of silent peers, reserved ones, and its own former ones. */
public final class HeldSubnets {
    /** The maximum number of nodes whose subnets are remembered. */
    private static final int MAX_FORMER = 1000;

    /** Subnets of nodes that are gone or have restarted without any. */
    private final Map<NodeName, List<Prefix>> former = new LinkedHashMap<>();

    private final ReservedSubnets reserved;

    /** The boot ids of the older agents that have found no free subnet. They take a reserved subnet only if no member objects. */
    private final Map<NodeName, Long> foundNothing = new HashMap<>();

    public HeldSubnets(ReservedSubnets reserved) {
        this.reserved = reserved;
    }

    /** A peer advertises no subnet now. */
    void claimsNothing(Advertisement before, Advertisement now) {
        remember(before);
        if (!now.features().contains(Feature.KNOWS_RESERVATIONS)
                && before.reservations().wanted().isPresent()
                && now.reservations().wanted().isEmpty()) {
            foundNothing.put(now.name(), before.boot());
        }
    }

    void forgetSearch(NodeName name) {
        foundNothing.remove(name);
    }

    void remember(Advertisement node) {
        if (!node.subnets().isEmpty()) {
            former.remove(node.name()); // the latest is last
            former.put(node.name(), node.subnets());
            former.keySet().stream()
                    .limit(Math.max(0, former.size() - MAX_FORMER))
                    .toList()
                    .forEach(former::remove);
        }
    }

    /**
     * What this node has to tell the nodes that are choosing.
     *
     * @param silent the owners of subnets that gossip does not show: silent peers, and acknowledged choosers
     * @param told what this node has told already
     */
    public List<Held> toTell(Supplier<Stream<Advertisement>> alive, Supplier<Stream<Peer>> silent, List<Held> told) {
        List<Held> held = new ArrayList<>();
        List<Held> onlyReserved = new ArrayList<>();
        List<Held> ahead = new ArrayList<>();
        for (Advertisement node : alive.get()
                .filter(one -> one.reservations().wanted().isPresent())
                .toList()) {
            Prefix wanted = node.reservations().wanted().orElseThrow();
            List<Held> expected = reservedFor(node);
            earlierSubnets(node, expected).stream()
                    .filter(subnet -> subnet.family() == wanted.family() && !subnet.equals(wanted))
                    .forEach(subnet -> held.add(new Held(node.name(), subnet)));
            silent.get()
                    .filter(peer -> !peer.name().equals(node.name()))
                    .forEach(peer -> peer.subnets().stream()
                            .filter(node.reservations()::wants)
                            .forEach(subnet -> held.add(new Held(peer.name(), subnet))));
            if (onlyReserved.addAll(inTheWay(node, expected))) {
                // The chooser tries the following subnets next.
                expected.stream()
                        .filter(one -> one.subnet().compareTo(wanted) > 0)
                        .sorted(Comparator.comparing(Held::subnet))
                        .limit(Reservations.MAX_HELD - 1)
                        .forEach(ahead::add);
            }
        }
        // One node that says it is enough.
        return Stream.of(held, onlyReserved, ahead)
                .flatMap(List::stream)
                .filter(one -> told.contains(one)
                        || alive.get()
                                .noneMatch(node -> node.reservations().held().contains(one)))
                .distinct()
                .limit(Reservations.MAX_HELD)
                .toList();
    }

    /** Whether the chooser wants a reserved subnet, or has had another subnet than the one that it wants. */
    public boolean objectsTo(Advertisement chooser) {
        List<Held> expected = reservedFor(chooser);
        List<Prefix> before = earlierSubnets(chooser, expected);
        return !inTheWay(chooser, expected).isEmpty()
                || (!before.isEmpty()
                        && chooser.reservations()
                                .wanted()
                                .filter(before::contains)
                                .isEmpty());
    }

    private List<Held> reservedFor(Advertisement chooser) {
        return Long.valueOf(chooser.boot()).equals(foundNothing.get(chooser.name()))
                ? List.of()
                : reserved.heldFor(chooser);
    }

    private List<Prefix> earlierSubnets(Advertisement chooser, List<Held> expected) {
        return former.getOrDefault(
                chooser.name(),
                expected.stream()
                        .filter(one -> one.owner().equals(chooser.name()))
                        .map(Held::subnet)
                        .toList());
    }

    private static List<Held> inTheWay(Advertisement chooser, List<Held> expected) {
        return expected.stream()
                .filter(one -> !one.owner().equals(chooser.name())
                        && chooser.reservations().wants(one.subnet()))
                .toList();
    }
}
