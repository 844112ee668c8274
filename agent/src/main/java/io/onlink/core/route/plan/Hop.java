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
     * Returns whether routers may fragment the outer packets: WireGuard never forbids that, and IPv6 has no flag that a
     * tunnel could copy. MTU probes then get an ECN mark, by which the peer's packet guard drops their fragments. This
     * host cannot set Don't Fragment instead, because newer kernels do not let nftables write that flag.
     */
    public boolean mayFragment() {
        return way.wireGuard().isPresent() || family() == Family.IPV6;
    }

    /** Returns the largest inner packet in bytes that the way in use takes if the underlay has an MTU of 1500. */
    public int ethernetMtu() {
        return Carriers.mtu(way.carrier(), 1500 - LinkPlan.OVERHEAD, encrypted);
    }

    /**
     * Returns whether the ways get trials: if there are several, or if WireGuard is in use. Through shared NAT, trials
     * also tell the peer's kernel a new address at once.
     */
    public boolean hasTrials() {
        return ways.size() > 1 || way.wireGuard().isPresent();
    }

    /** Returns the best way to the peer that may be used without a trial, or the first way if all need a trial. */
    public Way base() {
        return ways.stream()
                .filter(one -> !one.carrier().needsTrial())
                .findFirst()
                .orElse(ways.get(0));
    }

    /** Returns the ways that are better than the best way without a trial. Traffic moves to one if its trial passes. */
    public List<Way> preferred() {
        return ways.size() == 1 ? List.of() : ways.subList(0, ways.indexOf(base()));
    }

    /** Returns the carrier's name for users, such as {@code ipip}, {@code gre+esp} or {@code relay via c}. */
    public String carrier() {
        return way.text() + (encrypted ? "+esp" : "");
    }

    /** Names for users the packets that the underlay must allow to reach the peer, usually by protocol and port. */
    public String needs() {
        Carrier carrier = (way.carrier().isDeadEnd() ? base() : way).carrier();
        Optional<Outer> outer =
                encrypted ? Optional.of(Outer.ESP) : carrier.format().outer();
        return outer.map(Outer::toString)
                .orElse(way.isRelayed() ? "the relay's packets" : "packets between the subnets");
    }
}
