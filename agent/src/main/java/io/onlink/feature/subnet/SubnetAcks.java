package io.onlink.feature.subnet;

import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Peer;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which choosers get an acknowledgement from this node. A chooser is a node that is choosing its subnet; see
 * {@link SubnetChoice}. A node that is a chooser itself acknowledges too.
 *
 * <p>This node acknowledges no subnet that a second host claims or wants. So two choosers that have not heard of each
 * other cannot both get its acknowledgement. An acknowledgement is sent once. If it is lost, the chooser waits for its
 * timer.
 */
public final class SubnetAcks {
    /** With more peers, nothing is acknowledged, because a new host would need too many handshakes at once. */
    public static final int MAX_PEERS = 128;

    private List<Advertisement> acknowledged = List.of();
    private Set<Conflict> told = Set.of();

    /** {@code chooser} wants a subnet that it must leave to {@code winner}, which claims it or wants it too. */
    public record Conflict(Advertisement chooser, Advertisement winner) {}

    /**
     * Returns the hosts whose wanted subnet to acknowledge now. Call it only when this node knows the whole mesh.
     *
     * @param peers the latest run of each other host, silent hosts included
     * @param objects says whether this node has another reason to object to the subnet that a host wants
     */
    public List<Advertisement> due(
            Advertisement self, Collection<Advertisement> peers, Predicate<Advertisement> objects) {
        List<Advertisement> before = acknowledged;
        acknowledged = peers.size() > MAX_PEERS
                ? List.of()
                : peers.stream()
                        .filter(chooser -> chooser.reservations().wanted().isPresent())
                        .filter(chooser -> before.contains(chooser)
                                || !(competes(self, chooser)
                                        || peers.stream().anyMatch(other -> competes(other, chooser))
                                        || objects.test(chooser)))
                        .toList();
        return acknowledged.stream()
                .filter(chooser -> !before.contains(chooser))
                .toList();
    }

    /** Returns the hosts whose wanted subnets this node has acknowledged. No other host may get these subnets. */
    public List<Peer> promised() {
        return acknowledged.stream()
                .map(chooser -> new Peer(
                        chooser.name(),
                        chooser.nodeIp(),
                        chooser.reservations().wanted().stream().toList()))
                .toList();
    }

    /**
     * Returns the conflicts that are new since the last call. The caller sends the winner's record directly to each
     * chooser, because slow gossip may bring the record only after the chooser's timer has ended.
     *
     * @param peers the latest run of each other host, silent hosts included
     */
    public List<Conflict> conflicts(Advertisement self, Collection<Advertisement> peers) {
        Set<Conflict> before = told;
        told = new LinkedHashSet<>();
        for (Advertisement chooser : peers.size() > MAX_PEERS ? List.<Advertisement>of() : peers) {
            if (chooser.reservations().wanted().isPresent()) {
                Stream.concat(Stream.of(self), peers.stream())
                        .filter(other -> competes(other, chooser)
                                && (!other.subnets().isEmpty() || other.name().compareTo(chooser.name()) < 0))
                        .findFirst()
                        .ifPresent(winner -> told.add(new Conflict(chooser, winner)));
            }
        }
        return told.stream().filter(conflict -> !before.contains(conflict)).toList();
    }

    private static boolean competes(Advertisement other, Advertisement chooser) {
        return other.boot() != chooser.boot()
                && Stream.concat(other.subnets().stream(), other.reservations().wanted().stream())
                        .anyMatch(chooser.reservations()::wants);
    }
}
