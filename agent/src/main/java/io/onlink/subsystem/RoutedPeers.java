package io.onlink.subsystem;

import io.onlink.inet.Ipv4;
import io.onlink.ipsec.EspPeer;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.Feature;
import io.onlink.mesh.MembershipSnapshot;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.mesh.PeerView;
import io.onlink.probe.Path;
import io.onlink.probe.PathVerdict;
import io.onlink.route.ReconcileResult;
import io.onlink.route.Route;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Combines what the loop, gossip and the prober know about the peers into the input of encryption. Any thread. */
public final class RoutedPeers {
    private final String tunnel;
    private final Supplier<List<Path>> paths;
    private volatile Set<Ipv4> nodeIps = Set.of();
    private volatile List<Peer> named = List.of();
    private volatile List<Advertisement> alive = List.of();
    private volatile Set<Ipv4> onVti = Set.of();
    private volatile Collection<String> links;

    public RoutedPeers(String tunnel, Supplier<List<Path>> paths) {
        this.tunnel = tunnel;
        this.links = List.of(tunnel);
        this.paths = paths;
    }

    /** Sets the peers to those of the view and the gateways of the routes. Returns their node IPs. */
    public Set<Ipv4> routes(PeerView view, Collection<Route> routes) {
        named = view.peers();
        nodeIps = Stream.concat(
                        view.peers().stream().map(Peer::nodeIp), routes.stream().map(Route::gateway))
                .filter(address -> !address.equals(Ipv4.ANY))
                .collect(Collectors.toUnmodifiableSet());
        return nodeIps;
    }

    /** Takes the links and carriers after a pass. */
    public void carriers(ReconcileResult result) {
        links = result.tunnelLinks(tunnel);
        onVti = result.hops().stream()
                .filter(hop -> hop.way().carrier().features().contains(Feature.VTI))
                .map(hop -> hop.peer().nodeIp())
                .collect(Collectors.toUnmodifiableSet());
    }

    public void gossip(MembershipSnapshot snapshot) {
        alive = snapshot.alive();
    }

    public List<Peer> named() {
        return named;
    }

    /** Names of the links that encapsulate. */
    public Collection<String> links() {
        return links;
    }

    public Map<Ipv4, EspPeer> current() {
        Map<NodeName, List<Advertisement>> runs = alive.stream().collect(Collectors.groupingBy(Advertisement::name));
        Set<NodeName> down = paths.get().stream()
                .filter(path -> !path.up() && path.verdict() != PathVerdict.NOT_PROBED)
                .map(Path::peer)
                .collect(Collectors.toSet());
        Map<Ipv4, EspPeer> all = new HashMap<>();
        nodeIps.forEach(address -> all.put(address, EspPeer.SILENT));
        for (Peer peer : named) {
            Advertisement newest = runs.getOrDefault(peer.name(), List.of()).stream()
                    .filter(run -> run.nodeIp().equals(peer.nodeIp()))
                    .reduce((one, other) -> other.supersedes(one) ? other : one)
                    .orElse(null);
            all.put(peer.nodeIp(), new EspPeer(newest, down.contains(peer.name()), onVti.contains(peer.nodeIp())));
        }
        return all;
    }
}
