package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.core.mesh.Peer;
import io.onlink.linux.model.Outer;
import java.util.List;
import java.util.Optional;

/**
 * How packets of one family go to one peer.
 *
 * @param peer the peer with its subnets of that family, and the MTU of their routes
 * @param way the way in use
 * @param ways all candidates, the best one first
 * @param encrypted whether ESP protects the packets
 * @param maxMtu the largest packet in bytes that the way takes if the underlay passes full packets
 */
public record Hop(Peer peer, Way way, List<Way> ways, boolean encrypted, int maxMtu) {
    /** Marks large probes: ECT(1) of RFC 3168. Carriers copy it to the outer header, and little else uses it. */
    public static final int PROBE_ECN = 1;

    public Family family() {
        return peer.subnets().get(0).family();
    }

    /**
     * Whether routers may fragment the outer packets: WireGuard never forbids that, and IPv6 has no flag that a tunnel could copy. Large
     * probes then have {@link #PROBE_ECN}, by which the peer's packet guard recognizes and drops their fragments. This host cannot set Don't
     * Fragment instead, because newer kernels do not let nftables write that flag.
     */
    public boolean mayFragment() {
        return way.wireGuard().isPresent() || family() == Family.IPV6;
    }

    /** The largest packet in bytes that the way takes if the path has Ethernet's MTU of 1500 bytes, as most paths do. */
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

    /** The best way that needs no trial. */
    public Way base() {
        return ways.stream()
                .filter(one -> !one.carrier().needsTrial())
                .findFirst()
                .orElse(ways.get(0));
    }

    /** Returns the ways that rank above {@link #base}. Traffic moves to one of them once its trial passes. */
    public List<Way> preferred() {
        return ways.size() == 1 ? List.of() : ways.subList(0, ways.indexOf(base()));
    }

    /** Returns the carrier's name for users, such as {@code ipip}, {@code gre+esp} or {@code relay via c}. */
    public String carrier() {
        return way.text() + (encrypted ? "+esp" : "");
    }

    /** Returns a text for users that names the packets that the underlay must allow for this hop. */
    public String needs() {
        Carrier carrier = (way.carrier().isDeadEnd() ? base() : way).carrier();
        Optional<Outer> outer =
                encrypted ? Optional.of(Outer.ESP) : carrier.format().outer();
        return outer.map(Outer::toString)
                .orElse(way.isRelayed() ? "the relay's packets" : "packets between the subnets");
    }
}
