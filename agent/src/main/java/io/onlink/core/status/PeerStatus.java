package io.onlink.core.status;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.member.Silence;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A row of {@code onlink status}: a peer, with this host's routes and measured paths to it.
 *
 * @param silence why the peer's routes stay although gossip does not hear it; empty if gossip does
 * @param routes one for each address family that both hosts have, IPv4 first
 * @param paths the measured path of each such family, IPv4 first; none without probes
 */
public record PeerStatus(
        Peer peer,
        Optional<Silence> silence,
        List<Route> routes,
        List<PathStatus> paths,
        Optional<PairStatus> encryption) {
    /**
     * The route by which IPv4 or IPv6 packets go to a peer, as the status shows it.
     *
     * @param carrier the carrier's name, such as ipip or gre+esp
     * @param words what {@code ip route} prints after the destination
     * @param mtu in bytes; 0 if it is unknown
     * @param relay the node that forwards the packets; empty if there is none
     */
    public record Route(Family family, String carrier, String link, String words, int mtu, Optional<NodeName> relay) {}

    /** Returns a text for users that says whether the host of a silent peer still answers. */
    public static String describe(Silence state) {
        return switch (state) {
            case REACHABLE -> "its agent is silent; its host answers through the tunnel";
            case UNDERLAY -> "its agent is silent; its host answers, but not through the tunnel";
            case UNTRIED -> "its agent is silent; no packet has passed the tunnel yet";
            case ISOLATED -> "not heard";
            default -> "its agent is silent; asking its host";
        };
    }

    /** Returns whether the peer answers probes in each address family that is probed; false if none is. */
    public boolean isReachable() {
        return !paths.isEmpty() && paths.stream().allMatch(PathStatus::up);
    }

    /** Returns whether packets to the peer leave unencrypted. */
    public boolean isReadable() {
        return !peer.requiresEncryption()
                && !isEncrypted()
                && encryption.filter(PairStatus::sendsEsp).isEmpty();
    }

    public boolean isEncrypted() {
        return encryption
                .filter(pair -> pair.kind() == PairStatus.Kind.ENCRYPTED)
                .isPresent();
    }

    /** Returns the names of the carriers that the routes to this peer use, with commas; a dash without routes. */
    public String carrier() {
        return routes.isEmpty()
                ? "-"
                : routes.stream().map(Route::carrier).distinct().collect(Collectors.joining(","));
    }

    /** Returns the peer's IPv4 or IPv6 path, whichever has the worse verdict; IPv4 in a tie, empty without probes. */
    public Optional<PathStatus> worstPath() {
        return paths.stream().reduce(PathStatus::worse);
    }

    /** Returns the relay that forwards the packets to this peer, for any address family; empty if there is none. */
    public Optional<NodeName> relay() {
        return routes.stream().flatMap(route -> route.relay.stream()).findFirst();
    }

    /** Returns the peer's address that a user can ping, in the first family that has a route. */
    public Ip address() {
        return address(
                        routes.isEmpty()
                                ? peer.subnets().get(0).family()
                                : routes.get(0).family())
                .orElseThrow();
    }

    /** Returns the peer's address in this family that a user can ping; empty if the peer has no such subnet. */
    public Optional<Ip> address(Family family) {
        return peer.address(
                family,
                address -> paths.stream().anyMatch(path -> path.address().equals(address)));
    }
}
