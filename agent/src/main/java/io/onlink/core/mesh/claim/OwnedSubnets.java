package io.onlink.core.mesh.claim;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** An index that finds the peer that owns a subnet, or a part of it. */
public final class OwnedSubnets {
    private final NavigableMap<Prefix, NodeName> owners = new TreeMap<>();

    public OwnedSubnets(List<Peer> peers) {
        peers.forEach(peer -> peer.subnets().forEach(subnet -> owners.put(subnet, peer.name())));
    }

    /**
     * Returns a peer whose subnet overlaps {@code subnet}. The peers' subnets are disjoint, so only the two entries
     * next to {@code subnet} in the sorted map need to be checked.
     */
    public Optional<NodeName> ownerOf(Prefix subnet) {
        return Stream.of(owners.floorEntry(subnet), owners.higherEntry(subnet))
                .filter(owned -> owned != null && owned.getKey().overlaps(subnet))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
