package io.onlink.core.route.plan;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The carriers of this node.
 *
 * @param list the best one first. For each family of this node, one of them reaches every peer without a trial
 * @param header options for the tunnel's outer headers; empty to leave them as they are
 * @param encrypts whether this node encrypts with peers that do
 * @param required whether nothing may leave unencrypted
 * @param idle carriers that are off. Their links and ports may be left by another run, and have to be guarded
 */
public record Carriers(
        List<Carrier> list, Optional<OuterHeader> header, boolean encrypts, boolean required, List<Carrier> idle) {
    /** Plain IPIP through the tunnel, without any other carrier or encryption. */
    public static final Carriers PLAIN =
            new Carriers(List.of(new SharedIpip()), Optional.empty(), false, false, List.of());

    /** Bytes of the outer IPv4 header, and of ESP's header, IV and ICV with AES-GCM (RFC 4106). */
    private static final int AROUND_CIPHERTEXT = 20 + 8 + 8 + 16;

    /** Pad length and next header (RFC 4303 section 2). */
    private static final int ESP_TRAILER = 2;

    /** The ways to a peer for one family, the best one first. */
    List<Way> ways(Peer peer, Family family, PathFacts facts, PeerLinks links) {
        boolean esp = required || (encrypts && peer.features().contains(Feature.ENCRYPT));
        List<Way> ways = new ArrayList<>(1);
        for (Carrier carrier : list) {
            Way way = carrier.format().families().contains(family)
                    ? carrier.to(peer, facts, links).orElse(null)
                    : null;
            if (way != null && (!required || way.takesEsp() || way.wireGuard().isPresent())) {
                ways.add(esp ? way.withEsp() : way);
            }
        }
        if (peer.nat().separates()) {
            ways.removeIf(way -> way.wireGuard().isEmpty() && way.carrier().needsTrial());
        }
        return ways;
    }

    /** Returns the outer packets that a firewall must accept for IPv4 traffic with a peer of the same settings. */
    public List<Outer> outers() {
        Stream<Outer> best = list.stream()
                .filter(carrier ->
                        !carrier.isFallback() && carrier.format().families().contains(Family.IPV4))
                .flatMap(carrier -> carrier.format().outer().stream())
                .limit(1);
        return Stream.concat(best, encrypts ? Stream.of(Outer.ESP) : Stream.empty())
                .distinct()
                .toList();
    }

    Set<GuardRule> guardRules(Plan plan) {
        Set<GuardRule> rules = new HashSet<>();
        for (Device device : plan.allDevices()) {
            if (device.isWireGuard()) {
                rules.add(new GuardRule.Authenticated(device.name()));
            } else if (!device.isShared()) {
                rules.add(new GuardRule.PeerLink(device.name(), device.remote()));
            }
        }
        Stream.concat(list.stream(), idle.stream()).forEach(carrier -> rules.addAll(carrier.guardRules(plan)));
        if (!rules.isEmpty()) {
            rules.add(wholeProbes(plan));
        }
        if (required) {
            rules.add(new GuardRule.WithoutTunnel(Set.of()));
        }
        return rules;
    }

    private static GuardRule wholeProbes(Plan plan) {
        Set<Ipv4> nodeIps = new HashSet<>();
        Set<String> mixedLinks = new HashSet<>();
        for (Plan.Candidates to : plan.peers()) {
            if (to.peer().features().contains(Feature.AVOIDS_FRAGMENTS)) {
                nodeIps.add(to.peer().nodeIp());
            } else {
                to.ways().stream()
                        .filter(way -> way.wireGuard().isPresent())
                        .forEach(way -> mixedLinks.add(way.via().link()));
            }
        }
        return new GuardRule.WholeProbes(nodeIps, mixedLinks);
    }

    /** Returns the feature bits by which this node advertises its carriers. */
    public Set<Feature> features() {
        return list.stream().flatMap(carrier -> carrier.features().stream()).collect(Collectors.toSet());
    }

    /** Returns the node IPs that may be on this host's link; none if no carrier {@link Carrier#needsNeighbour}. */
    public List<Ipv4> neighbourCandidates(PeerView view) {
        return list.stream().anyMatch(Carrier::needsNeighbour)
                ? view.routed().stream().map(Peer::nodeIp).toList()
                : List.of();
    }

    /** The largest packet in bytes that every carrier in normal use takes, given the tunnel's MTU. */
    public int smallestMtu(int tunnelMtu) {
        return list.stream()
                // With encryption, WireGuard counts too: its MTU is only a few bytes lower, and all paths may use it.
                .filter(carrier -> !carrier.isFallback()
                        || (encrypts && carrier.format().outer().equals(Optional.of(Outer.WIREGUARD))))
                .mapToInt(carrier ->
                        mtu(carrier, tunnelMtu, encrypts && carrier.wireGuard().isEmpty()))
                .min()
                .orElse(tunnelMtu);
    }

    /** The largest packet in bytes that a carrier takes, given the tunnel's MTU. */
    static int mtu(Carrier carrier, int tunnelMtu, boolean encrypted) {
        // The ciphertext is padded to a multiple of four bytes.
        int payload = encrypted ? (tunnelMtu + LinkPlan.OVERHEAD - AROUND_CIPHERTEXT) / 4 * 4 - ESP_TRAILER : tunnelMtu;
        return payload + LinkPlan.OVERHEAD - carrier.format().overhead() - carrier.headroom();
    }
}
