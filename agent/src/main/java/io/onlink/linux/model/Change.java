package io.onlink.linux.model;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.WireGuardKey;
import java.util.Optional;

/**
 * A change to the kernel's network configuration. {@code toString} is the equivalent {@code ip} command, without
 * {@code dev}, {@code proto} and {@code onlink}.
 */
public sealed interface Change {
    /** The label in metrics: add, replace or delete for routes and nexthop objects, empty for all other changes. */
    default String operation() {
        if (this instanceof AddRoute || this instanceof AddNexthop) {
            return "add";
        }
        if (this instanceof ReplaceRoute || this instanceof ReplaceNexthop) {
            return "replace";
        }
        return this instanceof DeleteRoute || this instanceof DeleteNexthop ? "delete" : "";
    }

    /** The destination of the route that is added or replaced; empty for standby routes and all other changes. */
    default Optional<Prefix> destination() {
        return this instanceof DeleteRoute
                ? Optional.empty()
                : changedRoute().filter(route -> !route.standby()).map(Route::dst);
    }

    /** The route that is added or deleted, or that replaces another one; empty for all other changes. */
    default Optional<Route> changedRoute() {
        if (this instanceof AddRoute add) {
            return Optional.of(add.route());
        }
        if (this instanceof ReplaceRoute replace) {
            return Optional.of(replace.after());
        }
        return this instanceof DeleteRoute delete ? Optional.of(delete.route()) : Optional.empty();
    }

    /** The gateway of the route or nexthop object after the change; empty for links and addresses. */
    default Optional<Ipv4> gateway() {
        if (this instanceof AddNexthop add) {
            return Optional.of(add.nexthop().gateway());
        }
        if (this instanceof ReplaceNexthop replace) {
            return Optional.of(replace.after().gateway());
        }
        return this instanceof DeleteNexthop delete
                ? Optional.of(delete.nexthop().gateway())
                : changedRoute().map(Route::gateway);
    }

    /** Adds a route. Refused with EEXIST if a foreign route has the same key ({@code NLM_F_CREATE|NLM_F_EXCL}). */
    record AddRoute(Route route) implements Change {
        @Override
        public String toString() {
            return "ip route add " + route;
        }
    }

    /**
     * Replaces one of our routes, and no foreign route with the same key. The new route is added
     * before the old one is deleted. If the new one is refused, the old one stays.
     */
    record ReplaceRoute(Route before, Route after) implements Change {
        @Override
        public String toString() {
            return "ip route replace " + after;
        }
    }

    /** Deletes one of our routes. All its attributes must match, so that no foreign route is deleted. */
    record DeleteRoute(Route route) implements Change {
        @Override
        public String toString() {
            return "ip route del " + route;
        }
    }

    /** Adds or deletes one of the {@code UnreachableRoutes}. Other routes to the destination stay. */
    record SetUnreachable(Prefix dst, boolean present, Form form) implements Change {
        /** The last two are the routes of {@link Sinks}. */
        public enum Form {
            UNREACHABLE,
            THROW,
            END
        }

        public SetUnreachable(Prefix dst, boolean present) {
            this(dst, present, Form.UNREACHABLE);
        }

        @Override
        public String toString() {
            return "ip route " + (present ? "add " : "del ")
                    + switch (form) {
                        case UNREACHABLE -> "unreachable " + dst + " metric " + Route.UNREACHABLE_METRIC;
                        case THROW -> "throw " + dst + " metric " + Route.THROW_METRIC;
                        case END -> dst + " table default metric " + Route.UNREACHABLE_METRIC;
                    };
        }
    }

    /** Adds a nexthop object. Refused with EEXIST if the id is in use. */
    record AddNexthop(Nexthop nexthop) implements Change {
        @Override
        public String toString() {
            return "ip nexthop add " + nexthop;
        }
    }

    /** Changes one of our nexthop objects, and with it the gateway of all routes that use it. */
    record ReplaceNexthop(Nexthop before, Nexthop after) implements Change {
        @Override
        public String toString() {
            return "ip nexthop replace " + after;
        }
    }

    /**
     * Deletes one of our nexthop objects. The kernel would delete its routes too. So it is refused with EBUSY while a
     * foreign route or a foreign group uses it, or one of our routes whose replacement was refused.
     */
    record DeleteNexthop(Nexthop nexthop) implements Change {
        @Override
        public String toString() {
            return "ip nexthop del " + nexthop;
        }
    }

    /**
     * Creates a link.
     *
     * @param kind ipip or bridge. The first ipip link loads the kernel module, which also creates tunl0
     * @param local local address of an ipip link. Only tunl0 has none ({@link Ipv4#ANY})
     */
    record CreateLink(String name, String kind, Ipv4 local) implements Change {
        @Override
        public String toString() {
            return "ip link add " + name + " type " + kind + (local.equals(Ipv4.ANY) ? "" : " local " + local);
        }
    }

    /** Adds an address to a link. */
    record AddAddress(String link, Link.Address address) implements Change {
        @Override
        public String toString() {
            return "ip address add " + address + " dev " + link;
        }
    }

    /**
     * Removes an address that an agent added. The kernel would also remove the routes and secondary addresses that
     * depend on it. So it is refused with EBUSY while foreign ones do.
     */
    record DeleteAddress(String link, Link.Address address) implements Change {
        @Override
        public String toString() {
            return "ip address del " + address + " dev " + link;
        }
    }

    /** Sets a link's MTU, in bytes. */
    record SetMtu(String link, int mtu) implements Change {
        @Override
        public String toString() {
            return "ip link set " + link + " mtu " + mtu;
        }
    }

    /** Sets a link up. */
    record SetUp(String link) implements Change {
        @Override
        public String toString() {
            return "ip link set " + link + " up";
        }
    }

    /** Sets a link down. */
    record SetDown(String link) implements Change {
        @Override
        public String toString() {
            return "ip link set " + link + " down";
        }
    }

    /** Deletes a link. */
    record DeleteLink(String link) implements Change {
        @Override
        public String toString() {
            return "ip link del " + link;
        }
    }

    /** Enables IPv4 forwarding on a link or, if that is empty, {@code net.ipv4.ip_forward}. */
    record EnableForwarding(String link) implements Change {
        /** This value of the switch for all links says that the host forwards only because the mesh needs it. */
        public static final int FOR_MESH = 2;

        /** The path of the sysctl below {@code net.ipv4}. */
        public String path() {
            return link.isEmpty() ? "ip_forward" : "conf/" + link + "/forwarding";
        }

        public int value() {
            return link.isEmpty() ? FOR_MESH : 1;
        }

        @Override
        public String toString() {
            return "sysctl -w net.ipv4." + (link.isEmpty() ? path() : "conf." + link.replace('.', '/') + ".forwarding")
                    + "=" + value();
        }
    }

    /** Enables IPv6 forwarding. Links that accept router advertisements go on doing so, except the bridge. */
    record EnableIpv6Forwarding(String bridge) implements Change {
        @Override
        public String toString() {
            return "sysctl -w net.ipv6.conf.all.forwarding=" + EnableForwarding.FOR_MESH;
        }
    }

    /** Creates a carrier's link, or changes one that exists. */
    record WriteDevice(Device device, boolean exists) implements Change {
        @Override
        public String toString() {
            return (exists ? "ip link set " : "ip link add ") + device;
        }
    }

    /** Sets the options of the tunnel's outer headers. */
    record SetHeader(String link, OuterHeader header) implements Change {
        @Override
        public String toString() {
            return "ip tunnel change " + link + " " + header;
        }
    }

    /** Lets a link receive packets whose way back is through another link. */
    record SetLooseFilter(String link) implements Change {
        @Override
        public String toString() {
            return "sysctl -w net.ipv4.conf." + link + ".rp_filter=2";
        }
    }

    /** Opens or closes a UDP port on which the kernel decapsulates IPIP. */
    record SetUdpPort(int port, boolean open) implements Change {
        @Override
        public String toString() {
            return open ? "ip fou add port " + port + " ipproto 4" : "ip fou del port " + port;
        }
    }

    /** Sets the private key and the port of a WireGuard link. */
    record SetWireGuard(String link, WireGuardState.Settings settings) implements Change {
        @Override
        public String toString() {
            return "wg set " + link + " listen-port " + settings.port() + " private-key (hidden)";
        }
    }

    /**
     * Adds a peer to a WireGuard link, or changes one.
     *
     * @param replace whether to delete its present prefixes first. Packets of that moment are lost
     */
    record SetWireGuardPeer(String link, WireGuardPeer peer, boolean replace) implements Change {
        @Override
        public String toString() {
            return "wg set " + link + " " + peer;
        }
    }

    /** Changes where the packets of a WireGuard peer go. */
    record SetWireGuardEndpoint(String link, WireGuardKey key, UdpEndpoint endpoint) implements Change {
        @Override
        public String toString() {
            return "wg set " + link + " peer " + key + " endpoint " + endpoint;
        }
    }

    /** Deletes a peer of a WireGuard link. */
    record DeleteWireGuardPeer(String link, WireGuardKey key) implements Change {
        @Override
        public String toString() {
            return "wg set " + link + " peer " + key + " remove";
        }
    }
}
