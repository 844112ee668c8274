package io.onlink.feature.carrier;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.base.key.WireGuardKeyPair;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerLinks;
import io.onlink.core.route.plan.Way;
import io.onlink.feature.carrier.CarrierKind.Needs;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.Via;
import io.onlink.linux.model.WireGuardState;
import java.util.Optional;
import java.util.Set;

/**
 * Discards the traffic to a neighbour until a trial has found that neighbour. On a host without IPsec policies, it
 * also discards traffic that must be encrypted until WireGuard is set up. The routes lead to the WireGuard link, which
 * has no key for them. An unreachable route would stop the trials too.
 */
record DeadEnd(Ipv4 nodeIp, WireGuardKeyPair keys) implements Carrier {
    /** The overhead is WireGuard's, because both set the MTU of one link. */
    private static final Format FORMAT = new Format(11, "none", 60, Set.of(Family.values()), Optional.empty());

    static final CarrierKind KIND = new CarrierKind(
            FORMAT,
            "the wait for a neighbour behind shared NAT",
            Needs.optional(Device.WIREGUARD),
            config -> config.probe() && config.carriers().wireGuard() != CarrierSettings.WireGuard.NEVER,
            host -> host.keys().map(keys -> new DeadEnd(host.nodeIp(), keys)));

    @Override
    public Format format() {
        return FORMAT;
    }

    @Override
    public boolean isFallback() {
        return true;
    }

    @Override
    public boolean isDeadEnd() {
        return true;
    }

    @Override
    public Optional<WireGuardState.Settings> wireGuard() {
        return Optional.of(new WireGuardState.Settings(keys, Outer.WIREGUARD.port()));
    }

    /** A peer with WireGuard is known to answer trials. */
    @Override
    public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
        boolean waits =
                peer.requiresEncryption() ? !facts.hasPolicies() : peer.nat().beside();
        return waits && peer.features().contains(Feature.WIREGUARD)
                ? Optional.of(new Way(
                        this,
                        peer.nodeIp(),
                        new Via(Device.WIREGUARD_LINK, Via.Form.ENCAP, nodeIp, OuterHeader.DEFAULT),
                        Optional.of(Device.wireGuard(Device.WIREGUARD_LINK)),
                        false,
                        Optional.empty()))
                : Optional.empty();
    }
}
