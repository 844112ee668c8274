package io.onlink.feature.path;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.Fallback;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerEntry;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.PairStatus;
import io.onlink.feature.path.probe.PathRow;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * The facts about all paths at one moment. A pass reads one table from start to end.
 *
 * @param rows by family; a family without probes is missing
 * @param esp the state of IPsec, by the peer's node IP
 */
record PathTable(
        PathSettings settings,
        PeerIndex peers,
        Map<Family, Map<NodeName, PathRow>> rows,
        Map<Ipv4, PairStatus> esp,
        Map<NodeName, Fallback> agreed)
        implements PathFacts {
    private PathRow row(NodeName peer, Family family) {
        return rows.getOrDefault(family, Map.of()).getOrDefault(peer, PathRow.UNKNOWN);
    }

    private PairStatus pair(Ipv4 nodeIp) {
        return esp.getOrDefault(nodeIp, PairStatus.EXCHANGING);
    }

    @Override
    public OptionalInt mtu(Peer peer, Family family, String link) {
        if (!settings.routesGetMtu() || !rows.containsKey(family)) {
            return OptionalInt.of(0);
        }
        PathRow row = row(peer.name(), family);
        return row.link().equals(link) ? row.mtu() : OptionalInt.empty();
    }

    @Override
    public Trial trial(NodeName peer, Family family, int carrier) {
        return row(peer, family).trials().getOrDefault(carrier, Trial.UNKNOWN);
    }

    @Override
    public Trial inUse(NodeName peer, Family family) {
        return row(peer, family).inUse();
    }

    @Override
    public boolean hearsAgent(NodeName peer) {
        return peers.named(peer).flatMap(PeerEntry::agent).isPresent();
    }

    @Override
    public boolean missesAgent(NodeName peer) {
        return peers.named(peer).filter(entry -> entry.agent().isEmpty()).isPresent();
    }

    @Override
    public boolean blocked(NodeName peer, Family family) {
        return row(peer, family).tryUdp();
    }

    @Override
    public boolean encrypted(Ipv4 nodeIp) {
        return pair(nodeIp).sendsEsp();
    }

    @Override
    public boolean refusesPlainText(Ipv4 nodeIp) {
        return pair(nodeIp).kind() == PairStatus.Kind.ENCRYPTED;
    }

    @Override
    public boolean hasTunnelKeys(Ipv4 nodeIp) {
        return pair(nodeIp).keys() == PairStatus.Keys.TUNNEL;
    }

    @Override
    public boolean hasPolicies() {
        return settings.ipsec().hasPolicies().getAsBoolean();
    }

    @Override
    public boolean lacksKeys(Peer peer, Ipv4 endpoint) {
        return peer.requiresEncryption() && pair(endpoint).kind() != PairStatus.Kind.ENCRYPTED;
    }

    @Override
    public boolean lacksEsp(Peer peer) {
        return peer.mode() != PairMode.PLAIN
                && (settings.ipsec().fails().getAsBoolean()
                        || pair(peer.nodeIp()).kind() == PairStatus.Kind.BLOCKED
                        || awaitsEspOnWireGuard(peer));
    }

    /** A pair on WireGuard stays there until it sends ESP, so that a restart sends no plain text. */
    private boolean awaitsEspOnWireGuard(Peer peer) {
        return peer.features().contains(Feature.ENCRYPT)
                && !encrypted(peer.nodeIp())
                && peers.named(peer.name())
                        .filter(entry -> entry.hops().stream()
                                .allMatch(hop -> hop.way().wireGuard().isPresent()))
                        .isPresent();
    }

    @Override
    public Optional<Fallback> fallback(NodeName peer) {
        return Optional.ofNullable(agreed.get(peer));
    }

    /** Whether the answers above differ for these two states of a pair. */
    static boolean differ(PairStatus one, PairStatus other) {
        return one.sendsEsp() != other.sendsEsp()
                || (one.keys() == PairStatus.Keys.TUNNEL) != (other.keys() == PairStatus.Keys.TUNNEL)
                || Stream.of(PairStatus.Kind.ENCRYPTED, PairStatus.Kind.BLOCKED)
                        .anyMatch(kind -> (one.kind() == kind) != (other.kind() == kind));
    }
}
