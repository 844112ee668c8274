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
 * The carriers that this node can use to reach its peers.
 *
 * @param list the enabled carriers, best first. For each address family, one reaches every peer without a trial
 * @param header TTL, TOS and Don't Fragment of the IPIP tunnel's outer headers; empty to leave them as they are
 * @param idle disabled carriers. An earlier run may have left their links and ports, which the packet guard must cover
 */
public record Carriers(List<Carrier> list, Optional<OuterHeader> header, List<Carrier> idle) {
    /** Plain IPIP through the tunnel, without any other carrier. */
    public static final Carriers PLAIN = new Carriers(List.of(new SharedIpip()), Optional.empty(), List.of());

    /** The most bytes by which encryption lowers the MTU of a path. WireGuard needs that many more than IPIP. */
    public static final int ENCRYPTION_ROOM = 40;

    /** The bytes around an ESP packet's ciphertext: IPv4 header, ESP header, and AES-GCM's IV and ICV (RFC 4106). */
    private static final int AROUND_CIPHERTEXT = 20 + 8 + 8 + 16;

    /** The bytes that ESP appends to the payload for the fields Pad Length and Next Header (RFC 4303 section 2). */
    private static final int ESP_TRAILER = 2;

    /** Returns the ways that the enabled carriers offer to a peer for one address family, the best one first. */
    List<Way> ways(Peer peer, Family family, PathFacts facts, PeerLinks links) {
        List<Way> ways = new ArrayList<>(1);
        for (Carrier carrier : list) {
            Way way = carrier.format().families().contains(family)
                    ? carrier.to(peer, facts, links).orElse(null)
                    : null;
            if (way != null && (!peer.requiresEncryption() || hidesPackets(way, facts))) {
                ways.add(peer.wantsEsp() ? way.withEsp() : way);
            }
        }
        if (peer.nat().separates()) {
            ways.removeIf(
                    way -> way.carrier().wireGuard().isEmpty() && way.carrier().needsTrial());
        }
        return ways;
    }

    /** Returns whether no packet can leave unencrypted by this way. Outside WireGuard, IPsec policies ensure that. */
    private static boolean hidesPackets(Way way, PathFacts facts) {
        return way.wireGuard().isPresent()
                || (facts.hasPolicies() ? way.takesEsp() : way.carrier().isDeadEnd());
    }

    /** Returns the protocols and ports that a firewall must allow: those of the best IPv4 carrier, and ESP if used. */
    public List<Outer> outers(boolean encrypts) {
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
        // The carrier for direct routes adds this rule itself, with the peers that are exempt.
        if (rules.stream().noneMatch(GuardRule.WithoutTunnel.class::isInstance)
                && plan.peers().stream().anyMatch(to -> to.peer().requiresEncryption())) {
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

    /** Returns the flags in this node's advertisement that tell peers which carriers it supports. */
    public Set<Feature> features() {
        return list.stream().flatMap(carrier -> carrier.features().stream()).collect(Collectors.toSet());
    }

    /** Returns the peers' node IPs, to check which are reached without a router; empty if no carrier needs that. */
    public List<Ipv4> neighbourCandidates(PeerView view) {
        return list.stream().anyMatch(Carrier::needsNeighbour)
                ? view.routed().stream().map(Peer::nodeIp).toList()
                : List.of();
    }

    /** Returns the MTU in bytes for a new network of workloads, which leaves room for encryption. */
    public int workloadMtu(int tunnelMtu) {
        return smallestMtu(tunnelMtu, true);
    }

    /** Returns the MTU in bytes that fits every carrier but the fallbacks, given the IPIP tunnel's MTU. */
    int smallestMtu(int tunnelMtu, boolean encrypted) {
        return list.stream()
                // With encryption, WireGuard counts too: its MTU is only a few bytes lower, and all paths may use it.
                .filter(carrier -> !carrier.isFallback()
                        || (encrypted && carrier.format().outer().equals(Optional.of(Outer.WIREGUARD))))
                .mapToInt(carrier ->
                        mtu(carrier, tunnelMtu, encrypted && carrier.wireGuard().isEmpty()))
                .min()
                .orElse(tunnelMtu);
    }

    /** Returns the carrier's MTU in bytes, given the IPIP tunnel's MTU. If {@code encrypted}, ESP is subtracted. */
    static int mtu(Carrier carrier, int tunnelMtu, boolean encrypted) {
        // The ciphertext is padded to a multiple of four bytes.
        int payload = encrypted ? (tunnelMtu + LinkPlan.OVERHEAD - AROUND_CIPHERTEXT) / 4 * 4 - ESP_TRAILER : tunnelMtu;
        return payload + LinkPlan.OVERHEAD - carrier.format().overhead() - carrier.headroom();
    }
}
