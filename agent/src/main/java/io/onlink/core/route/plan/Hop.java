package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.core.mesh.Peer;
import io.onlink.linux.model.Outer;
import java.util.List;
import java.util.Optional;

/**
 * How packets of one address family go to one peer, as a pass has chosen it.
 *
 * @param peer the peer with its subnets of that family, and the MTU of their routes
 * @param way the way in use
 * @param ways all usable ways to the peer, the best one first
 * @param encrypted whether ESP protects the packets
 * @param maxMtu the largest inner packet in bytes that the way takes, unless probes find a lower path MTU
 */
public record Hop(Peer peer, Way way, List<Way> ways, boolean encrypted, int maxMtu) {
    /** The ECN value that marks MTU probes: ECT(1) of RFC 3168. It is rare, and tunnels copy it to outer headers. */
    public static final int PROBE_ECN = 1;

    public Family family() {
        return peer.subnets().get(0).family();
    }

    /**
     * Returns whether routers may fragment the outer packets. They may with WireGuard, and with inner IPv6, which has
     * no Don't Fragment flag for the tunnel to copy. Newer kernels do not let nftables set that flag either. An MTU
     * probe that is too large would then arrive, so it gets an ECN mark by which the peer drops its fragments.
     */
    public boolean mayFragment() {
        return way.wireGuard().isPresent() || family() == Family.IPV6;
    }

    /** Returns the largest inner packet in bytes that the way in use takes if the underlay has an MTU of 1500. */
    public int ethernetMtu() {
        return Carriers.mtu(way.carrier(), 1500 - LinkPlan.OVERHEAD, encrypted);
    }

    /**
     * Returns whether this host sends trials to the peer. It does if there are several ways to choose from, or if
     * WireGuard is in use. Behind shared NAT, a WireGuard trial also tells the peer at once if this host's address is
     * new.
     */
    public boolean hasTrials() {
        return ways.size() > 1 || way.wireGuard().isPresent();
    }

    /** Returns the peer's default way: the best one that needs no trial, or the best of all if each needs a trial. */
    public Way base() {
        return ways.stream()
                .filter(one -> !one.carrier().needsTrial())
                .findFirst()
                .orElse(ways.get(0));
    }

    /** Returns the ways that rank above the default way, {@link #base}. Traffic moves to one if its trial passes. */
    public List<Way> preferred() {
        return ways.size() == 1 ? List.of() : ways.subList(0, ways.indexOf(base()));
    }

    /** Returns the carrier's name for users, such as {@code ipip}, {@code gre+esp} or {@code relay via c}. */
    public String carrier() {
        return way.text() + (encrypted ? "+esp" : "");
    }

    /** Returns a text for users that says which packets the underlay must allow, usually a protocol and a port. */
    public String needs() {
        Carrier carrier = (way.carrier().isDeadEnd() ? base() : way).carrier();
        Optional<Outer> outer =
                encrypted ? Optional.of(Outer.ESP) : carrier.format().outer();
        return outer.map(Outer::toString)
                .orElse(way.isRelayed() ? "the relay's packets" : "packets between the subnets");
    }

    /** A peer needs the way in use, and would take a better one if that passed. */
    public List<Way> wanted() {
        return ways().subList(0, ways().indexOf(way()) + 1);
    }
}
