package io.onlink.feature.unreachable;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Peer;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Route;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The IPv4 LANs whose packets are discarded without an error, because they have no gateway now. A program such as a log client connects
 * its UDP socket only once, so that must not fail. Not thread-safe.
 *
 * <p>Its flow then works when the gateway is back.
 */
final class LostLans {
    private List<Peer> before = List.of();
    private Set<Prefix> sinks = Set.of();

    /** Takes the LANs that none of the peers offers. A route of the previous run still leads to its gateway, so its LAN is left out. */
    void update(Stream<Prefix> lost, List<Peer> peers, Dump dump) {
        Set<Prefix> lans =
                lost.filter(dst -> dst.family() == Family.IPV4).collect(Collectors.toCollection(HashSet::new));
        if (!lans.isEmpty()) {
            Set<Prefix> lately =
                    before.stream().flatMap(peer -> peer.lanRoutes().stream()).collect(Collectors.toSet());
            dump.table().routes().stream()
                    .map(Route::dst)
                    .filter(dst -> !lately.contains(dst))
                    .forEach(lans::remove);
        }
        before = peers;
        sinks = lans;
    }

    Set<Prefix> sinks() {
        return sinks;
    }
}
