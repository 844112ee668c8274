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

/** ESP in tunnel mode through a link for each peer. Its key, the peer's node IP, selects the pair's IPsec states. */
record PeerVti(Ipv4 nodeIp) implements Carrier {
    private static final Format FORMAT = new Format(7, "vti", 20, Set.of(Family.IPV4), Optional.of(Outer.ESP));

    static final CarrierKind KIND = new CarrierKind(
            FORMAT,
            "`mode: vti`",
            Needs.link("vti", "ip_vti"),
            config -> config.carriers().hasPeerLinks(CarrierSettings.Mode.VTI),
            host -> Optional.of(new PeerVti(host.nodeIp())));

    @Override
    public Format format() {
        return FORMAT;
    }

    @Override
    public Set<Feature> features() {
        return Set.of(Feature.VTI);
    }

    @Override
    public String setting() {
        return "mode: vti";
    }

    @Override
    public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
        Device device = new Device(
                links.name('v', peer),
                "vti",
                nodeIp,
                peer.nodeIp(),
                Integer.toUnsignedLong(peer.nodeIp().bits()),
                0,
                OuterHeader.DEFAULT);
        // The link takes all ESP from the peer, and drops that in transport mode, so it waits until that mode has
        // ended.
        boolean isDue = peer.requiresEncryption() || facts.hasTunnelKeys(peer.nodeIp()) || links.exists(device);
        return isDue && peer.features().contains(Feature.VTI)
                ? Optional.of(Way.through(this, device))
                : Optional.empty();
    }
}
