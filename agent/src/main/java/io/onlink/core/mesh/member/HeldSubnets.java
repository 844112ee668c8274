package io.onlink.core.mesh.member;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Reservations.Held;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Knows the subnets that gossip does not show to a node that chooses its subnet: those of silent peers, and its own former ones. */
final class HeldSubnets {
    /** The maximum number of departed nodes whose subnets are remembered. */
    private static final int MAX_FORMER = 1000;

    /** Subnets of nodes that are gone or have restarted without any. */
    private final Map<NodeName, List<Prefix>> former = new LinkedHashMap<>();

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
    List<Held> toTell(Supplier<Stream<Advertisement>> alive, Supplier<Stream<Peer>> silent, List<Held> told) {
        List<Held> held = new ArrayList<>();
        for (Advertisement node : alive.get()
                .filter(one -> one.reservations().wanted().isPresent())
                .toList()) {
            Prefix wanted = node.reservations().wanted().orElseThrow();
            former.getOrDefault(node.name(), List.of()).stream()
                    .filter(subnet -> !subnet.equals(wanted))
                    .forEach(subnet -> held.add(new Held(node.name(), subnet)));
            silent.get()
                    .filter(peer -> !peer.name().equals(node.name()))
                    .forEach(peer -> peer.subnets().stream()
                            .filter(wanted::overlaps)
                            .forEach(subnet -> held.add(new Held(peer.name(), subnet))));
        }
        // One node that says it is enough.
        return held.stream()
                .filter(one -> told.contains(one)
                        || alive.get()
                                .noneMatch(node -> node.reservations().held().contains(one)))
                .distinct()
                .limit(Reservations.MAX_HELD)
                .toList();
    }

    /** Whether the chooser has had another subnet than the one that it wants. */
    boolean hadAnother(Advertisement chooser) {
        List<Prefix> before = former.get(chooser.name());
        return before != null
                && chooser.reservations().wanted().filter(before::contains).isEmpty();
    }
}
