package io.onlink.core.route.plan;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.WireGuardPeer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** Tells carriers the names of the peers' links, and which are in use. Valid for one pass; not thread-safe. */
public final class PeerLinks {
    /** The number of different hashes in link names, 36^5: a hash has five letters and digits. */
    private static final long HASHES = 60_466_176;

    private final List<Peer> peers;
    private final Dump dump;
    private final Set<String> routed;
    private final boolean routesToPeerLinks;

    /** The link names that several peers would get. Null until a carrier asks, which none does in most passes. */
    private @Nullable Set<String> shared;

    /** The installed WireGuard peers by link and tunnel address, and the routes through them. Null until a carrier asks. */
    private @Nullable Map<String, Map<Ip, Installed>> wireGuard;

    /** The peers by their possible tunnel addresses. Null until a carrier asks. */
    private @Nullable Map<Ip, NodeName> owners;

    /** A WireGuard peer that an installed route leads to. */
    public record Installed(WireGuardPeer peer, Route route) {}

    public PeerLinks(List<Peer> peers, Dump dump) {
        this.peers = peers;
        this.dump = dump;
        this.routed =
                dump.table().routes().stream().map(route -> route.via().link()).collect(Collectors.toSet());
        this.routesToPeerLinks = dump.devices().stream()
                .anyMatch(device -> !device.remote().equals(Ipv4.ANY) && routed.contains(device.name()));
    }

    /** Returns the link's {@link #usualName}, or on a collision a name with the node IP: {@code ol-g_c0000207}. */
    public String name(char carrier, Peer peer) {
        if (shared == null) {
            Set<String> seen = new HashSet<>();
            shared = peers.stream()
                    .map(PeerLinks::key)
                    .filter(name -> !seen.add(name))
                    .collect(Collectors.toSet());
        }
        return shared.contains(key(peer))
                ? Device.PREFIX + carrier + "_"
                        + HexFormat.of().formatHex(peer.nodeIp().bytes())
                : usualName(carrier, peer.name());
    }

    /**
     * The name of a peer's link, such as {@code ol-g-web1}. A node name of more than ten characters, or with a dot,
     * becomes the last four characters of its first label and a hash: {@code ol-g-er17-0k3xq}.
     */
    public static String usualName(char carrier, NodeName peer) {
        String name = peer.text();
        if (name.length() > 10 || name.contains(".")) {
            CRC32 hash = new CRC32();
            hash.update(name.getBytes(StandardCharsets.US_ASCII));
            String label = name.split("\\.", -1)[0];
            name = label.substring(Math.max(0, label.length() - 4)) + "-"
                    + Long.toString(HASHES + hash.getValue() % HASHES, 36).substring(1);
        }
        return Device.PREFIX + carrier + "-" + name;
    }

    private static String key(Peer peer) {
        return usualName('-', peer.name());
    }

    private boolean isRouted(String link) {
        return routed.contains(link);
    }

    /**
     * Returns whether traffic uses the peer's own link of this carrier. Most meshes route through no such link, and
     * then its {@link #name} is not computed.
     */
    public boolean isRouted(char carrier, Peer peer) {
        return routesToPeerLinks && isRouted(name(carrier, peer));
    }

    /** Returns the WireGuard peer on this link to which a route to {@code peer} leads, even a standby route. */
    public Optional<Installed> installed(String link, Peer peer) {
        Map<Ip, Installed> onLink = wireGuard().get(link);
        return onLink == null
                ? Optional.empty()
                : peer.subnets().stream()
                        .map(subnet -> onLink.get(subnet.tunnelAddress()))
                        .filter(found -> found != null && found.route.gateway().equals(peer.nodeIp()))
                        .findFirst();
    }

    private Map<String, Map<Ip, Installed>> wireGuard() {
        if (wireGuard == null) {
            wireGuard = new HashMap<>();
            for (Link one : dump.links()) {
                if (!one.tunnel().wireGuard().peers().isEmpty()) {
                    wireGuard.put(one.name(), installedOn(one));
                }
            }
        }
        return wireGuard;
    }

    private Map<Ip, Installed> installedOn(Link link) {
        Map<Ip, WireGuardPeer> allowed = new HashMap<>();
        link.tunnel()
                .wireGuard()
                .peers()
                .forEach(peer -> peer.allowed().forEach(dst -> allowed.put(dst.tunnelAddress(), peer)));
        Map<Ip, Installed> found = new HashMap<>();
        for (Route route : dump.table().all()) {
            WireGuardPeer peer = allowed.get(route.dst().tunnelAddress());
            if (peer != null && route.via().link().equals(link.name())) {
                found.putIfAbsent(route.dst().tunnelAddress(), new Installed(peer, route));
            }
        }
        return found;
    }

    /** Returns whether traffic to the peer uses this WireGuard link now. */
    public boolean isRouted(String link, Peer peer) {
        return installed(link, peer).filter(found -> !found.route.standby()).isPresent();
    }

    /** Returns whether traffic to the peer uses any WireGuard link. */
    public boolean usesWireGuard(Peer peer) {
        return !wireGuard().isEmpty() && wireGuard().keySet().stream().anyMatch(link -> isRouted(link, peer));
    }

    /** Returns the peer that owns a subnet with this tunnel address. */
    public Optional<NodeName> owner(Ip address) {
        if (owners == null) {
            owners = new HashMap<>();
            for (Peer peer : peers) {
                for (Prefix subnet : peer.subnets()) {
                    owners.put(subnet.tunnelAddress(), peer.name());
                }
            }
        }
        return Optional.ofNullable(owners.get(address));
    }
}
