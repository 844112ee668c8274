package io.onlink.feature.encryption;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PairStatus.Kind;
import io.onlink.linux.model.Outer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Says for each peer whether its traffic is encrypted, from the state of IPsec and the carriers in use.
 *
 * @param peers the peers of the last pass
 * @param byWireGuard the peers whose traffic goes through WireGuard in all families, and since when, in seconds since
 *     1970
 * @param paths is a live view of the results of the probes
 */
record PairReport(List<Peer> peers, Map<NodeName, Long> byWireGuard, ProbeResults paths) {
    static final PairReport NONE = new PairReport(List.of(), Map.of(), PathFacts.NONE);

    /** Returns the report after a pass at the time {@code now}, in seconds since 1970. */
    PairReport after(ReconcileResult result, ProbeResults probes, long now) {
        Map<NodeName, Long> since = new HashMap<>();
        for (Hop hop : result.hops()) {
            if (hop.way().wireGuard().isPresent()) {
                since.put(hop.peer().name(), byWireGuard.getOrDefault(hop.peer().name(), now));
            }
        }
        if (!since.isEmpty()) {
            result.hops().stream()
                    .filter(hop -> hop.way().wireGuard().isEmpty())
                    .forEach(hop -> since.remove(hop.peer().name()));
        }
        return new PairReport(result.view().peers(), since, probes);
    }

    /** Returns the status of one pair. {@code ipsec} is the state of the key exchange, by the peer's node IP. */
    PairStatus status(Peer peer, Map<Ipv4, PairStatus> ipsec, EspSupport support) {
        PairStatus esp = ipsec.getOrDefault(peer.nodeIp(), PairStatus.NOT_ASKED);
        Long since = byWireGuard.get(peer.name());
        // If WireGuard fails too, the error about ESP names both ways to mend the pair.
        if (since != null && !(esp.kind() == Kind.BLOCKED && isDown(peer))) {
            return new PairStatus(Kind.ENCRYPTED, "by WireGuard", since, false, esp.keys());
        } else if (peer.mode() == PairMode.PLAIN) {
            return esp;
        } else if (support.fails()) {
            return PairStatus.plain(Kind.FAILED, support.failure());
        }
        boolean wireGuard = support.hasWireGuard() && peer.features().contains(Feature.WIREGUARD);
        return switch (esp.kind()) {
            case OFF -> PairStatus.EXCHANGING;
            case PEER_OFF ->
                peer.isPublic() ? PairStatus.plain(Kind.EXPOSED, "its path is public, but " + esp.detail()) : esp;
            case BLOCKED -> wireGuard ? esp.explained(esp.detail() + " or " + Outer.WIREGUARD) : esp;
            case REFUSED -> wireGuard ? esp.explained(esp.detail() + ", or allow " + Outer.WIREGUARD) : esp;
            default -> esp;
        };
    }

    private boolean isDown(Peer peer) {
        return Stream.of(Family.values()).anyMatch(family -> paths.inUse(peer.name(), family) == Trial.FAILS);
    }
}
