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

/** Tells carriers the name of each peer's link, and whether a route uses it. Valid for one pass; not thread-safe. */
public final class PeerLinks {
    /** The number of values of the hash that shortens a long node name in a link name: five base-36 digits. */
    private static final long HASHES = 60_466_176;

    private final List<Peer> peers;
    private final Dump dump;
    private final Set<String> routed;
    private final boolean routesToPeerLinks;

    /** The link names that two or more peers would get, and that therefore cannot be used. Null until needed. */
    private @Nullable Set<String> shared;

    /** The kernel's WireGuard peers that have a route, by link name and then tunnel address. Null until needed. */
    private @Nullable Map<String, Map<Ip, Installed>> wireGuard;

    /** Maps the tunnel address of each subnet of each peer to that peer's name. Null until first needed. */
    private @Nullable Map<Ip, NodeName> owners;

    /** The agent's links in the kernel. Null until needed. */
    private @Nullable Set<Device> devices;

    /** A peer entry of a WireGuard link in the kernel, and the installed route that sends packets to it. */
    public record Installed(WireGuardPeer peer, Route route) {}

    public PeerLinks(List<Peer> peers, Dump dump) {
        this.peers = peers;
        this.dump = dump;
        this.routed =
                dump.table().routes().stream().map(route -> route.via().link()).collect(Collectors.toSet());
        this.routesToPeerLinks = dump.devices().stream()
                .anyMatch(device -> !device.remote().equals(Ipv4.ANY) && routed.contains(device.name()));
    }

    /**
     * Returns the name of a link to this peer alone, such as {@code ol-g-web1}. {@code carrier} is the letter in it,
     * here g for GRE. If two peers would get the same name, it has the node IP in hex: {@code ol-g_c0000207}.
     */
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
     * Returns what {@link #name} returns unless names collide, such as {@code ol-g-web1} for the {@code carrier} g
     * (GRE) and the peer web1. A node name of more than ten characters, or with a dot, becomes the last four characters
     * of its first label and a hash: {@code ol-g-er17-0k3xq}.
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

    /** Returns whether the kernel has this link already. */
    public boolean exists(Device device) {
        if (devices == null) {
            devices = Set.copyOf(dump.devices());
        }
        return devices.contains(device);
    }

    private boolean isRouted(String link) {
        return routed.contains(link);
    }

    /**
     * Returns whether an installed route uses this peer's own link, such as {@code ol-g-web1} for the {@code carrier} g
     * (GRE). In most meshes no route uses any peer's own link, so that cheap test comes first.
     */
    public boolean isRouted(char carrier, Peer peer) {
        return routesToPeerLinks && isRouted(name(carrier, peer));
    }

    /** Returns the peer's entry on this WireGuard link, with its route. A route that only probes use counts too. */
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

    /** Returns the peer with this tunnel address. The tunnel address of any of the peer's subnets counts. */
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
