package io.onlink.feature.carrier;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerLinks;
import io.onlink.core.route.plan.Way;
import io.onlink.feature.carrier.CarrierKind.Needs;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import java.util.Optional;
import java.util.Set;

/**
 * GRE (RFC 2784) through a link for each peer, with the key of RFC 2890 unless that is 0.
 *
 * <p>With and without a key are two formats with different links, so that a pair can move between them without loss.
 */
record PeerGre(Ipv4 nodeIp, long key, OuterHeader header) implements Carrier {
    private static final Format PLAIN = new Format(5, "gre", 24, Set.of(Family.values()), Optional.of(Outer.GRE));
    private static final Format KEYED = new Format(8, "gre", 28, Set.of(Family.values()), Optional.of(Outer.GRE));

    static final CarrierKind KIND = new CarrierKind(
            PLAIN,
            "`mode: gre`",
            Needs.link("gre", "ip_gre"),
            config -> config.carriers().hasPeerLinks(CarrierSettings.Mode.GRE),
            host -> Optional.of(
                    new PeerGre(host.nodeIp(), host.config().carriers().key(), host.header())));

    @Override
    public Format format() {
        return key == 0 ? PLAIN : KEYED;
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
