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
import io.onlink.linux.model.UdpEndpoint;
import io.onlink.linux.model.WireGuardPeer;
import io.onlink.linux.model.WireGuardState;
import java.util.Optional;
import java.util.Set;

/**
 * WireGuard between two nodes that do not reach each other. Its packets go through the mesh to a port of a third node, which forwards
 * them and cannot read them. It has a link of its own, because packets of the direct one would move the endpoint back.
 */
public record Relayed(Ipv4 nodeIp, WireGuardKeyPair keys) implements Carrier {
    public static final Format FORMAT = new Format(10, "relay", 60, Set.of(Family.values()), Optional.empty());

    /** The packets to a relay go between IPv4 tunnel addresses, so the host needs an IPv4 subnet. */
    static final CarrierKind KIND = new CarrierKind(
            FORMAT,
            "relayed packets",
            Needs.optional(Device.WIREGUARD).andInnerPort(Device.RELAY_PORT),
            config -> config.probe() && config.carriers().relay() != CarrierSettings.Relay.OFF,
            host -> host.links()
                    .subnet(Family.IPV4)
                    .flatMap(any -> host.keys())
                    .map(keys -> new Relayed(host.nodeIp(), keys)));

    @Override
    public Format format() {
        return FORMAT;
    }

    /** Enough for GRE with a key inside ESP. */
    @Override
    public int headroom() {
        return 64;
    }

    @Override
    public Set<Feature> features() {
        return Set.of(Feature.RELAYED);
    }

    @Override
    public boolean isRelayed() {
        return true;
    }

    @Override
    public boolean isFallback() {
        return true;
    }

    @Override
    public Optional<WireGuardState.Settings> wireGuard() {
        return Optional.of(new WireGuardState.Settings(keys, Device.RELAY_PORT));
    }

    @Override
    public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
        if (!peer.features().contains(Feature.RELAYED)) {
            return Optional.empty();
        }
        Optional<WireGuardPeer> installed =
                links.installed(Device.RELAY_LINK, peer).map(PeerLinks.Installed::peer);
        Optional<Fallback> agreed = facts.fallback(peer.name());
        Optional<WireGuardKey> key = agreed.isEmpty()
                ? installed.map(WireGuardPeer::key)
                : agreed.filter(both -> both.need() == Fallback.Need.RELAY || links.isRouted(Device.RELAY_LINK, peer))
                        .map(Fallback::key);
        // While trials pass, the endpoint that the kernel has learned is right, whatever was agreed.
        Optional<UdpEndpoint> learned = installed.flatMap(WireGuardPeer::endpoint);
        Optional<UdpEndpoint> endpoint = agreed.flatMap(Fallback::relay)
                .filter(port -> links.owner(port.address()).isPresent())
                .filter(any -> learned.isEmpty()
                        || !facts.trial(peer.name(), Family.IPV4, FORMAT.id()).passes());
        return key.map(theirs -> Way.through(
                this,
                Device.RELAY_LINK,
                nodeIp,
                peer,
                new Way.Remote(
                        theirs, endpoint, endpoint.or(() -> learned).flatMap(port -> links.owner(port.address())))));
    }
}
