package io.onlink.route;

import io.onlink.mesh.Peer;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The links that carriers have for single peers, in one pass. Not thread-safe. */
public final class PeerLinks {
    private final List<Peer> peers;
    private final Set<String> routed;
    /** The names that several peers would get. Null until a carrier asks: most passes have no such link. */
    private @Nullable Set<String> shared;

    /** {@code routed} are the links that our installed routes use for traffic. */
    public PeerLinks(List<Peer> peers, Set<String> routed) {
        this.peers = peers;
        this.routed = routed;
    }

    /** {@link Device#name}, or the node IP in hexadecimal if another peer would get the same: {@code ol-g_c0000207}. */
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
                : Device.name(carrier, peer.name());
    }

    private static String key(Peer peer) {
        return Device.name('-', peer.name());
    }

    /** Whether traffic uses this link now. */
    public boolean isRouted(String link) {
        return routed.contains(link);
    }
}
