package io.onlink.subsystem;

import io.onlink.agent.PassReport;
import io.onlink.inet.Family;
import io.onlink.inet.Prefix;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.MembershipSnapshot;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.probe.Target;
import io.onlink.route.Hop;
import io.onlink.route.ReconcileResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells the prober what a pass has done. */
public final class ProbeTargets {
    private ProbeTargets() {}

    /** The peers to probe with one family. */
    public static List<Target> of(PassReport report, MembershipSnapshot gossip, Family family, String tunnel) {
        ReconcileResult result = report.result();
        if (result == null) {
            return List.of();
        }
        Set<NodeName> alive = gossip.alive().stream().map(Advertisement::name).collect(Collectors.toSet());
        Set<Prefix> missing = new HashSet<>();
        result.failures().forEach(failure -> failure.change().destination().ifPresent(missing::add));
        List<Target> targets = new ArrayList<>();
        for (Hop hop : result.hops()) {
            Peer peer = hop.peer();
            if (hop.family() == family) {
                targets.add(new Target(
                        peer.name(),
                        peer.subnets().stream().map(Prefix::tunnelAddress).toList(),
                        alive.contains(peer.name()),
                        result.tunnelUp() && peer.subnets().stream().noneMatch(missing::contains),
                        peer.nodeIp(),
                        peer.mtu(),
                        carrier(hop, tunnel)));
            }
        }
        return targets;
    }

    private static Target.Carrier carrier(Hop hop, String tunnel) {
        Map<Integer, String> links = new HashMap<>();
        hop.ways()
                .forEach(way -> links.put(way.carrier().format().id(), way.via().linkOr(tunnel)));
        return new Target.Carrier(
                hop.carrier(), hop.needs(), hop.way().via().linkOr(tunnel), hop.maxMtu(), Map.copyOf(links));
    }
}
