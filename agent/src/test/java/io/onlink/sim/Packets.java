package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.encryption.ipsec.EspPolicy;
import io.onlink.feature.encryption.ipsec.FakeEspKernel.Packet;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.Route;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Follows a packet between the subnets of two hosts: route, link, IPsec, underlay, IPsec, UDP port, link, guard. It reads
 * only the kernels and the network, changes nothing, and ignores random loss.
 */
final class Packets {
    private final World world;
    private final WireGuardPackets wireGuard;

    Packets(World world) {
        this.world = world;
        this.wireGuard = new WireGuardPackets(world, this);
    }

    /** Whether a packet gets a reply by the routes in use. A host that has deleted its route is taken to have it still. */
    boolean isAnswered(SimHost host, SimHost peer) {
        return arrives(host, host.kernel.lastRoute(peer.subnet()), peer)
                && arrives(peer, peer.kernel.toTunnel(host.subnet()), host);
    }

    /** Like {@link #arrives}, but the receiver learns its endpoint from a WireGuard packet. */
    boolean send(SimHost from, @Nullable Route route, SimHost to) {
        return (route != null && WireGuardPackets.carries(route))
                ? wireGuard.arrives(from, route, to, true)
                : arrives(from, route, to);
    }

    /** Whether a packet that takes this route is delivered at that host. False without a route. */
    boolean arrives(SimHost from, @Nullable Route route, SimHost to) {
        if (route != null && WireGuardPackets.carries(route)) {
            return wireGuard.arrives(from, route, to, false);
        }
        if (route == null || !route.gateway().equals(to.ip) || !world.network().isOpen(from, to)) {
            return false;
        }
        Outer outer = outer(from.kernel.state(), route);
        if (outer == null) {
            return from.setup.segment() == to.setup.segment()
                    && to.guard.passes(null, "", from.ip, from.subnet().tunnelPrefix());
        }
        Packet packet = leaving(from, route, outer).orElse(null);
        if (packet == null
                || !world.network().carries(from, to, packet.state() == null ? outer : Outer.ESP)
                || !to.ipsec.accepts(packet)) {
            return false;
        }
        Dump there = to.kernel.state();
        String link = linkFrom(to, from.ip, outer);
        Link tunnel = link(there, "tunl0");
        boolean decapsulated = !link.isEmpty() || (!outer.equals(Outer.GRE) && tunnel != null && tunnel.up());
        return decapsulated
                && (outer.port() == 0 || there.udpPorts().contains(outer.port()))
                && to.guard.passes(outer, link, from.ip, from.subnet().tunnelPrefix());
    }

    /** Whether packets that take this route can be read in the underlay. */
    static boolean isReadable(SimHost from, Route route) {
        Outer outer = outer(from.kernel.state(), route);
        return !WireGuardPackets.carries(route)
                && (outer == null
                        || leaving(from, route, outer)
                                .filter(packet -> packet.state() == null)
                                .isPresent());
    }

    /** The outer packet after IPsec. Empty if a policy drops it, or if the link has a former node IP as its source. */
    private static Optional<Packet> leaving(SimHost from, Route route, Outer outer) {
        Link link = link(from.kernel.state(), route.via().link());
        return link != null && !link.local().equals(from.ip)
                ? Optional.empty()
                : from.ipsec.send(header(from.ip, route.gateway(), outer));
    }

    static EspPolicy.Selector header(Ipv4 from, Ipv4 to, Outer outer) {
        return new EspPolicy.Selector(true, from, to, outer.protocol(), 0, outer.port(), 0);
    }

    /** How the packets of a route are encapsulated; null if they are not. */
    static @Nullable Outer outer(Dump state, Route route) {
        if (route.via().isTunnel()) {
            return Outer.IPIP;
        }
        Link link = link(state, route.via().link());
        Device device = link == null ? null : link.tunnel().device().orElse(null);
        if (device == null) {
            return null;
        }
        return device.kind().equals("gre") ? Outer.GRE : device.udpPort() == 0 ? Outer.IPIP : Outer.FOU;
    }

    /** The link for one peer that takes such packets, or an empty name. An ipip link takes them with and without UDP. */
    static String linkFrom(SimHost host, Ipv4 sender, @Nullable Outer outer) {
        if (outer != null) {
            String kind = outer.equals(Outer.GRE) ? "gre" : "ipip";
            for (Link link : host.kernel.state().links()) {
                if (link.remote().equals(sender)
                        && link.local().equals(host.ip)
                        && link.up()
                        && link.kind().equals(kind)) {
                    return link.name();
                }
            }
        }
        return "";
    }

    /** Like {@link Dump#link}, without a stream: a run asks millions of times. */
    private static @Nullable Link link(Dump state, String name) {
        for (Link link : state.links()) {
            if (link.name().equals(name)) {
                return link;
            }
        }
        return null;
    }
}
