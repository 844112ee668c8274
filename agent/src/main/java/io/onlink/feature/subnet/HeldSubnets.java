package io.onlink.feature.subnet;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Reservations.Held;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.ReservedSubnets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides which subnets this agent reports as taken to a host that is choosing its subnet. It covers subnets that their
 * owners do not advertise: the subnets of silent peers, the subnets reserved for unreachable hosts, and the subnets
 * that the choosing host had before.
 */
public final class HeldSubnets {
    private final Supplier<ReservedSubnets> reserved;
    private final Function<NodeName, List<Prefix>> lastSubnets;

    HeldSubnets(HostRegister register) {
        this.reserved = register::reserved;
        this.lastSubnets = register::lastSubnets;
    }

    /** Creates an instance whose reserved subnets never change, for an agent that is still choosing its own subnet. */
    public HeldSubnets(ReservedSubnets reserved) {
        this.reserved = () -> reserved;
        this.lastSubnets = name -> List.of();
    }

    /**
     * Returns the pairs of subnet and owner that this agent must gossip, so that a host that is choosing a subnet
     * avoids the subnets of other hosts and can take its own previous subnet again.
     *
     * @param silent the owners of subnets that gossip does not show: peers whose agents are not heard, and hosts whose
     *     choice of a subnet this agent has acknowledged
     * @param told the pairs of subnet and owner that this agent gossips already
     */
    public List<Held> toTell(Supplier<Stream<Advertisement>> alive, Supplier<Stream<Peer>> silent, List<Held> told) {
        List<Held> held = new ArrayList<>();
        List<Held> onlyReserved = new ArrayList<>();
        for (Advertisement node : alive.get()
                .filter(one -> one.reservations().wanted().isPresent())
                .toList()) {
            Prefix wanted = node.reservations().wanted().orElseThrow();
            List<Held> expected = reserved.get().heldFor(node);
            earlierSubnets(node, expected).stream()
                    .filter(subnet -> subnet.family() == wanted.family() && !subnet.equals(wanted))
                    .forEach(subnet -> held.add(new Held(node.name(), subnet)));
            silent.get()
                    .filter(peer -> !peer.name().equals(node.name()))
                    .forEach(peer -> peer.subnets().stream()
                            .filter(node.reservations()::wants)
                            .forEach(subnet -> held.add(new Held(peer.name(), subnet))));
            onlyReserved.addAll(inTheWay(node, expected));
        }
        // This agent need not start to report who owns a subnet if another member reports the same already.
        return Stream.of(held, onlyReserved)
                .flatMap(List::stream)
                .filter(one -> told.contains(one)
                        || alive.get()
                                .noneMatch(node -> node.reservations().held().contains(one)))
                .distinct()
                .limit(Reservations.MAX_HELD)
                .toList();
    }

    /**
     * Returns whether this agent objects to the subnet that the host {@code chooser} asks for. It objects if that
     * subnet is reserved for another host although a free one may exist, or if {@code chooser} had a different subnet
     * before.
     */
    public boolean objectsTo(Advertisement chooser) {
        List<Held> expected = reserved.get().heldFor(chooser);
        List<Prefix> before = earlierSubnets(chooser, expected);
        Optional<Prefix> wanted = chooser.reservations().wanted();
        boolean wantsEarlierSubnet = wanted.isPresent() && before.contains(wanted.get());
        return !inTheWay(chooser, expected).isEmpty() || (!before.isEmpty() && !wantsEarlierSubnet);
    }

    private List<Prefix> earlierSubnets(Advertisement chooser, List<Held> expected) {
        List<Prefix> last = lastSubnets.apply(chooser.name());
        if (!last.isEmpty()) {
            return last;
        }
        return expected.stream()
                .filter(one -> one.owner().equals(chooser.name()))
                .map(Held::subnet)
                .toList();
    }

    private static List<Held> inTheWay(Advertisement chooser, List<Held> expected) {
        if (chooser.reservations().overrides()) {
            return List.of();
        }
        return expected.stream()
                .filter(one -> !one.owner().equals(chooser.name())
                        && chooser.reservations().wants(one.subnet()))
                .toList();
    }
}
