package io.onlink.feature.carrier;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.WireGuardKey;
import io.onlink.base.key.WireGuardKeyPair;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.Fallback;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerLinks;
import io.onlink.core.route.plan.Way;
import io.onlink.feature.carrier.CarrierKind.Needs;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.UdpEndpoint;
import io.onlink.linux.model.WireGuardState;
import java.util.Optional;
import java.util.Set;

/**
 * WireGuard between two node IPs, through one link for all peers and both families. The link exists only while a pair needs it.
 *
 * @param first whether it serves the pairs that rank it above the tunnel. If not, it serves the others as a fallback
 * @param always whether this node asks for it on all paths
 */
record WireGuardDirect(Ipv4 nodeIp, WireGuardKeyPair keys, boolean first, boolean always) implements Carrier {
    /** Headers of IPv4 (20), UDP (8) and WireGuard (16), and its tag (16). */
    private static final Format FORMAT =
            new Format(9, "wireguard", 60, Set.of(Family.values()), Optional.of(Outer.WIREGUARD));

    /** For the pairs that rank WireGuard above the tunnel. */
    static final CarrierKind PREFERRED = kind(true);

    static final CarrierKind FALLBACK = kind(false);

    private static CarrierKind kind(boolean first) {
        return new CarrierKind(
                FORMAT,
                "the fallback WireGuard",
                Needs.optional(Device.WIREGUARD),
                config -> config.probe() && config.carriers().wireGuard() != CarrierSettings.WireGuard.NEVER,
                host -> host.keys()
                        .map(keys -> new WireGuardDirect(
                                host.nodeIp(),
                                keys,
                                first,
                                host.config().carriers().wireGuard() == CarrierSettings.WireGuard.ALWAYS)));
    }

    @Override
    public Format format() {
        return FORMAT;
    }

    @Override
    public Set<Feature> features() {
        return Set.of(Feature.WIREGUARD);
    }

    @Override
    public boolean isFallback() {
        return !always;
    }

    @Override
    public Optional<WireGuardState.Settings> wireGuard() {
        return Optional.of(new WireGuardState.Settings(keys, Outer.WIREGUARD.port()));
    }

    @Override
    public String setting() {
        return first && always ? "wireguard: always" : "";
    }

    @Override
    public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
        if (!peer.features().contains(Feature.WIREGUARD) || peer.nat().needsRelay()) {
            return Optional.empty();
        }
        boolean routed = links.isRouted(Device.WIREGUARD_LINK, peer);
        Fallback agreed = facts.fallback(peer.name()).orElse(null);
        if (first != (agreed == null ? routed : agreed.first())) {
            return Optional.empty();
        }
        Optional<WireGuardKey> key = agreed == null
                ? links.installed(Device.WIREGUARD_LINK, peer)
                        .map(found -> found.peer().key())
                : Optional.of(agreed.key())
                        .filter(any -> routed || agreed.need().includes(Fallback.Need.WIREGUARD));
        Optional<UdpEndpoint> endpoint = peer.nat().there().isPresent()
                ? Optional.empty()
                : Optional.of(new UdpEndpoint(peer.nodeIp(), Outer.WIREGUARD.port()));
        return key.map(theirs -> Way.through(
                this, Device.WIREGUARD_LINK, nodeIp, peer, new Way.Remote(theirs, endpoint, Optional.empty())));
    }
}
