package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Hashes this node and the peers that gossip hears, with their subnets. The hash is a metric: hosts that show the same
 * value agree on who is in the mesh.
 */
public final class ViewHash {
    private ViewHash() {}

    /**
     * Returns a hash of the name, node IP and subnets of this node and of each peer that is not {@code silent}: the
     * first 8 bytes of SHA-256 over one line for each node, sorted by name. IPv6 subnets count only if every node has
     * one. Prometheus compares the hashes of agents with different versions, so the function must not change.
     */
    public static long of(Advertisement self, PeerView view, Set<NodeName> silent) {
        return of(self, view, silent, List.of());
    }

    /**
     * Returns the hash of {@link #of(Advertisement, PeerView, Set)}, but with the public addresses from {@code adverts}
     * in place of node IPs. Hosts inside and outside a private network see different node IPs, and must still agree.
     */
    public static long of(Advertisement self, PeerView view, Set<NodeName> silent, Collection<Advertisement> adverts) {
        Map<NodeName, Ipv4> addresses = new HashMap<>(Map.of(self.name(), self.publicIp()));
        adverts.forEach(advert -> addresses.putIfAbsent(advert.name(), advert.publicIp()));
        List<Peer> all = new ArrayList<>(view.peers());
        all.removeIf(peer -> silent.contains(peer.name()));
        all.add(new Peer(self.name(), self.nodeIp(), self.subnets()));
        if (all.stream().anyMatch(peer -> Family.IPV6.among(peer.subnets()).isEmpty())) {
            all.removeIf(
                    peer -> !peer.subnets().isEmpty() && peer.subnets().get(0).family() == Family.IPV6);
            all.replaceAll(peer -> peer.withSubnets(Family.IPV4.among(peer.subnets())));
        }
        all.sort(Comparator.comparing(Peer::name));
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (Peer peer : all) {
                String line = peer.name() + " " + addresses.getOrDefault(peer.name(), peer.nodeIp()) + " "
                        + peer.subnets() + "\n";
                digest.update(line.getBytes(StandardCharsets.US_ASCII));
            }
            return ByteBuffer.wrap(digest.digest()).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }
}
