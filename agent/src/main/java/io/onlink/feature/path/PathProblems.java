package io.onlink.feature.path;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.Membership;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.PeerEntry;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.status.Code;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.core.status.Problem;
import io.onlink.linux.model.Outer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the problems of paths. A peer that gossip considers alive may be known only through other hosts, so it is pinged
 * directly before a firewall is blamed for its tunnel packets. Not thread-safe.
 */
final class PathProblems {
    /** Unanswered pings in a row that show that no packet passes. */
    private static final int DECISIVE = 4;

    private static final int PINGS_AT_ONCE = 8;

    /** The number of unanswered pings, for the peers that have had time to answer one. */
    private final Map<NodeName, Integer> unanswered = new HashMap<>();

    private List<Advertisement> pinged = List.of();
    private int turn;

    private static boolean isUnexplained(PathStatus path) {
        return path.verdict() == PathVerdict.PROTOCOL_4_DROPPED || path.verdict() == PathVerdict.NO_KEYS;
    }

    /** Reads the results of the last pings, and sends the next ones. To be called every few seconds. */
    void ping(List<PathStatus> paths, PeerIndex index, Membership gossip) {
        Set<NodeName> names = paths.stream()
                .filter(PathProblems::isUnexplained)
                .map(PathStatus::peer)
                .collect(Collectors.toSet());
        pinged.forEach(advert -> unanswered.put(advert.name(), gossip.unansweredPings(advert)));
        unanswered.keySet().retainAll(names);
        List<Advertisement> peers = names.stream()
                .sorted()
                .flatMap(name -> index.named(name).flatMap(PeerEntry::agent).stream())
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.rotate(peers, turn -= PINGS_AT_ONCE);
        pinged = peers.stream().limit(PINGS_AT_ONCE).toList();
        pinged.forEach(gossip::ping);
    }

    /** The path with what the pings have shown. */
    PathStatus judged(PathStatus path) {
        int lost = unanswered.getOrDefault(path.peer(), 1);
        if (isUnexplained(path) && lost >= DECISIVE) {
            return path.with(
                    PathVerdict.INDIRECT_ONLY,
                    "no packet passes between the two hosts; they hear of each other only through other hosts");
        }
        return isOpen(path) ? path.with(path.verdict(), "no tunnel packet arrives; asking its agent directly") : path;
    }

    /** Whether it is not known yet if the agents can talk. */
    boolean isOpen(PathStatus path) {
        return path.verdict() == PathVerdict.PROTOCOL_4_DROPPED && unanswered.getOrDefault(path.peer(), 1) > 0;
    }

    /** Empty if the path is good, or the loop reports the reason. {@code path} is judged already. */
    static Optional<Problem> of(PathStatus path, Peer peer, boolean routesGetMtu) {
        Ipv4 endpoint = peer.hostAddress().shown();
        String text = path.peer() + (path.address().family() == Family.IPV6 ? " (IPv6): " : ": ");
        String doctor = "'onlink status " + path.peer() + "' shows its side. If that names no cause, look between"
                + " this host and " + endpoint + " with tcpdump";
        Problem problem = switch (path.verdict()) {
            case OK, NOT_PROBED, ROUTE_MISSING, AGENT_SILENT -> null;
            case PROTOCOL_4_DROPPED, ONE_WAY ->
                Code.NO_TUNNEL.error(text + path.text()).advise(doctor);
            case INDIRECT_ONLY ->
                Code.INDIRECT_ONLY
                        .error(text + path.text())
                        .advise("'ping " + endpoint
                                + "' shows whether their networks are connected. Without a direct way, they need"
                                + " 'relay: auto' on both, the module wireguard, and a host that reaches both");
            case NO_KEYS ->
                Code.NO_KEYS.error(text + path.text()).advise("wait, or see 'onlink status' on " + path.peer());
            case GUARD_DROPS ->
                Code.GUARD_DROPS
                        .error(text + path.text())
                        .advise("the packets arrive with another source than the sender's node IP."
                                + " 'onlink doctor' on the sender shows whether they leave it like that;"
                                + " if not, NAT changes them on the way");
            case LOSSY ->
                Code.LOSSY
                        .error(text + "many probes are lost")
                        .advise("to see whether the network loses packets too: ping -i 0.2 -c 100 " + endpoint);
            case BLACK_HOLE ->
                routesGetMtu
                        ? Code.BLACK_HOLE.note(text + path.text() + "; its routes have that MTU")
                        : Code.BLACK_HOLE.error(text + path.text()).run("run", "onlink set path-mtu=true");
        };
        return Optional.ofNullable(problem)
                .map(found -> peer.nat().separates() && found.code() != Code.BLACK_HOLE
                        ? throughNat(found, text, peer)
                        : found)
                .map(found -> found.about(path.peer()));
    }

    /** The usual advice is about tunnels and addresses that such a pair does not use. */
    private static Problem throughNat(Problem usual, String start, Peer peer) {
        if (usual.code() == Code.LOSSY) {
            return usual.advise("to test the uplink, ping a public host from the host behind NAT");
        }
        return peer.nat().expectsRelay()
                ? Code.INDIRECT_ONLY
                        .error(start + "NAT is between the two hosts, and no relay passes their packets")
                        .advise("both need a setting relay other than off, and a public host that reaches"
                                + " both; 'onlink status' there shows whether it can relay")
                : Code.NO_TUNNEL
                        .error(start + "NAT is between the two hosts, and no WireGuard packet passes")
                        .advise("both need 'wireguard: auto' and the module wireguard; if they have both, open "
                                + Outer.WIREGUARD + " of "
                                + (peer.nat().here() ? peer.name().text() : "this host") + " to all addresses");
    }
}
