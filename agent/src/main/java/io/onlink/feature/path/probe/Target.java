package io.onlink.feature.path.probe;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A peer to probe.
 *
 * @param hop how packets go there. Its MTU is that of the routes, which may be from the agent's previous run
 * @param addresses the tunnel addresses of its subnets of one family, not empty; its tunnel has one of them, usually the first
 * @param alive whether gossip hears its agent
 * @param routed whether its routes are in the kernel
 * @param lacksKeys whether no packet may pass until the key exchange has finished
 */
public record Target(Hop hop, List<Ip> addresses, boolean alive, boolean routed, boolean lacksKeys) {
    /** The peers to probe with one family after a pass. */
    public static List<Target> after(ReconcileResult result, PeerIndex peers, PathFacts facts, Family family) {
        Set<Prefix> missing = result.missing().keySet();
        List<Target> targets = new ArrayList<>(result.hops().size());
        for (Hop hop : result.hops()) {
            if (hop.family() == family) {
                Peer peer = hop.peer();
                List<Ip> addresses = new ArrayList<>(peer.subnets().size());
                boolean routed = result.tunnelUp();
                for (Prefix subnet : peer.subnets()) {
                    addresses.add(subnet.tunnelAddress());
                    routed &= !missing.contains(subnet);
                }
                boolean lacksKeys = hop.way().wireGuard().isEmpty()
                        && facts.lacksKeys(peer, hop.way().endpoint());
                targets.add(new Target(
                        hop, List.copyOf(addresses), peers.agentOf(peer).isPresent(), routed, lacksKeys));
            }
        }
        return targets;
    }

    NodeName name() {
        return hop.peer().name();
    }

    /** The outer source address that its packets should have. */
    Ipv4 endpoint() {
        return hop.way().endpoint();
    }

    /** The link in use; empty for the tunnel. */
    String link() {
        return hop.way().via().link();
    }

    /** The link of the way with this format; empty if there is no such way. */
    Optional<String> link(int format) {
        return hop.ways().stream()
                .filter(way -> way.carrier().format().id() == format)
                .map(way -> way.via().link())
                .findFirst();
    }

    /** Whether the outer packets of both go to the same address. Those of WireGuard may go elsewhere. */
    boolean sharesUnderlay(Target other) {
        return endpoint().equals(other.endpoint())
                && hop.way().wireGuard().isEmpty()
                && other.hop.way().wireGuard().isEmpty();
    }

    /** Whether both have the same addresses, link and relay, so that measurements of one hold for the other. */
    boolean hasSamePath(Target other) {
        return endpoint().equals(other.endpoint())
                && addresses.equals(other.addresses)
                && link().equals(other.link())
                && hop.way().relay().equals(other.hop.way().relay());
    }
}
