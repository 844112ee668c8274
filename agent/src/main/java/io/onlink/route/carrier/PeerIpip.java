package io.onlink.route.carrier;

import io.onlink.config.CarrierSettings;
import io.onlink.inet.Ipv4;
import io.onlink.inet.OuterHeader;
import io.onlink.mesh.Peer;
import io.onlink.route.Carrier;
import io.onlink.route.Device;
import io.onlink.route.PathFacts;
import io.onlink.route.PeerLinks;
import io.onlink.route.SharedIpip;
import io.onlink.route.Way;
import io.onlink.route.carrier.CarrierKind.Needs;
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
