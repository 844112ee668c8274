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

/** IPv6 in IPv4 (RFC 4213 section 3) through a link for each peer. */
record PeerSit(Ipv4 nodeIp, OuterHeader header) implements Carrier {
    private static final Format FORMAT = new Format(6, "sit", 20, Set.of(Family.IPV6), Optional.of(Outer.SIT));

    static final CarrierKind KIND = new CarrierKind(
            FORMAT,
            "`mode: sit`",
            Needs.link("sit", "sit"),
            config -> config.carriers().hasPeerLinks(CarrierSettings.Mode.SIT),
            host -> Optional.of(new PeerSit(host.nodeIp(), host.header())));

    @Override
    public Format format() {
        return FORMAT;
    }

    @Override
    public Set<Feature> features() {
        return Set.of(Feature.SIT);
    }

    @Override
    public String setting() {
        return "mode: sit";
    }

    /** The kernel's sit driver ignores IPsec policies for incoming packets, so an encrypted pair does without it. */
    @Override
    public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
        Device device = new Device(links.name('s', peer), "sit", nodeIp, peer.nodeIp(), 0, 0, header);
        boolean plain = !peer.requiresEncryption() && !facts.encrypted(peer.nodeIp());
        return plain && peer.features().contains(Feature.SIT)
                ? Optional.of(Way.through(this, device))
                : Optional.empty();
    }
}
