package io.onlink.route.carrier;

import io.onlink.inet.Family;
import io.onlink.inet.Ipv4;
import io.onlink.inet.OuterHeader;
import io.onlink.mesh.Feature;
import io.onlink.mesh.Peer;
import io.onlink.route.Carrier;
import io.onlink.route.Device;
import io.onlink.route.Outer;
import io.onlink.route.PathFacts;
import io.onlink.route.PeerLinks;
import io.onlink.route.Way;
import java.util.Optional;
import java.util.Set;

/**
 * GRE (RFC 2784) through a link for each peer, with the key of RFC 2890 unless that is 0.
 *
 * <p>With and without a key are two formats with different links, so that a pair can move between them without loss.
 */
record PeerGre(Ipv4 nodeIp, long key, OuterHeader header) implements Carrier {
    @Override
    public Format format() {
        return new Format(
                key == 0 ? 5 : 8, "gre", key == 0 ? 24 : 28, Set.of(Family.IPV4, Family.IPV6), Optional.of(Outer.GRE));
    }

    @Override
    public Set<Feature> features() {
        return Set.of(Feature.GRE);
    }

    @Override
    public String setting() {
        return "mode: gre";
    }

    @Override
    public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
        Device device =
                new Device(links.name(key == 0 ? 'g' : 'k', peer), "gre", nodeIp, peer.nodeIp(), key, 0, header);
        return peer.features().contains(Feature.GRE) ? Optional.of(Way.through(this, device)) : Optional.empty();
    }
}
