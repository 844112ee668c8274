package io.onlink.feature.carrier;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerLinks;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.core.route.plan.Way;
import io.onlink.feature.carrier.CarrierKind.Needs;
import io.onlink.linux.model.Device;
import java.util.Optional;

/** IPIP through a link for each peer. The packets are those of the shared tunnel, so every agent receives them. */
record PeerIpip(Ipv4 nodeIp, OuterHeader header) implements Carrier {
    static final CarrierKind KIND = new CarrierKind(
            SharedIpip.FORMAT,
            "the tunnel",
            Needs.link("ipip", "ipip"),
            config -> config.carriers().hasPeerLinks(CarrierSettings.Mode.IPIP),
            host -> Optional.of(new PeerIpip(host.nodeIp(), host.header())));

    @Override
    public Format format() {
        return SharedIpip.FORMAT;
    }

    @Override
    public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
        return Optional.of(
                Way.through(this, new Device(links.name('i', peer), "ipip", nodeIp, peer.nodeIp(), 0, 0, header)));
    }

    @Override
    public boolean needsTrial() {
        return false;
    }
}
