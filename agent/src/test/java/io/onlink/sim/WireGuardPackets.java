package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.UdpEndpoint;
import io.onlink.linux.model.WireGuardPeer;
import io.onlink.linux.model.WireGuardState;
import java.util.Optional;

/** Follows a packet through a WireGuard link, and through a relay. It reports packets that loop. Handshakes take no time. */
final class WireGuardPackets {
    /** Without a loop, a packet is in the relay link of each host once at most. */
    private static final int MAX_DEPTH = 50;

    private final World world;
    private final Packets packets;
    private int depth;

    WireGuardPackets(World world, Packets packets) {
        this.world = world;
        this.packets = packets;
    }

    static boolean carries(Route route) {
        return route.via().link().equals(Device.WIREGUARD_LINK)
                || route.via().link().equals(Device.RELAY_LINK);
    }

    boolean arrives(SimHost from, Route route, SimHost to, boolean roam) {
        String link = route.via().link();
        WireGuardPeer remote = peer(from, link, route.dst()).orElse(null);
        UdpEndpoint endpoint = remote == null ? null : remote.endpoint().orElse(null);
        UdpEndpoint source =
                endpoint == null ? null : source(from, link, endpoint, to, roam).orElse(null);
        if (remote == null || source == null) {
            return false;
        }
        WireGuardPeer sender = peer(to, link, from.subnet().tunnelPrefix())
                .filter(known -> state(from, link).key().equals(Optional.of(known.key()))
                        && state(to, link).key().equals(Optional.of(remote.key())))
                .orElse(null);
        if (sender != null
                && roam
                && (link.equals(Device.RELAY_LINK) || world.plan().nat())
                && !sender.endpoint().equals(Optional.of(source))) {
            to.kernel.roam(new Change.SetWireGuardEndpoint(link, sender.key(), source));
        }
        return sender != null;
    }

    /** Where the packet comes from when it arrives. Empty if it does not arrive. */
    private Optional<UdpEndpoint> source(SimHost from, String link, UdpEndpoint endpoint, SimHost to, boolean real) {
        if (link.equals(Device.RELAY_LINK)) {
            return Optional.of(endpoint).filter(any -> passesRelay(from, endpoint, to));
        }
        return world.routers()
                .pass(from, Outer.WIREGUARD.port(), endpoint, real)
                .filter(arrival -> arrival.at() == to && world.network().carries(from, to, Outer.WIREGUARD))
                .map(HomeRouters.Arrival::from);
    }

    private boolean passesRelay(SimHost from, UdpEndpoint endpoint, SimHost to) {
        SimHost relay = world.hosts().stream()
                .filter(host -> address(host).equals(endpoint.address()))
                .findFirst()
                .orElse(null);
        return relay != null
                && leg(from, relay)
                && relay.relay.target(address(from), endpoint.port()).equals(Optional.of(address(to)))
                && leg(relay, to);
    }

    /** The packet of a relay link on its way through the mesh. */
    private boolean leg(SimHost from, SimHost to) {
        Route route = from.kernel.toTunnel(to.subnet());
        if (route != null && route.via().link().equals(Device.RELAY_LINK) && from.relay.isInstalled()) {
            return false;
        }
        if (depth >= MAX_DEPTH) {
            world.invariants().violated("I17: a packet from " + from + " to its relay " + to + " loops");
            return false;
        }
        depth++;
        boolean arrives = packets.arrives(from, route, to);
        depth--;
        return arrives;
    }

    private static Ipv4 address(SimHost host) {
        return host.subnet().tunnelAddress().v4();
    }

    private static WireGuardState state(SimHost host, String link) {
        return host.kernel
                .state()
                .link(link)
                .filter(Link::up)
                .map(up -> up.tunnel().wireGuard())
                .orElse(WireGuardState.NONE);
    }

    private static Optional<WireGuardPeer> peer(SimHost host, String link, Prefix subnet) {
        return state(host, link).peers().stream()
                .filter(peer -> peer.allowed().stream().anyMatch(allowed -> allowed.contains(subnet)))
                .findFirst();
    }
}
