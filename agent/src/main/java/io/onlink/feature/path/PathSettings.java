package io.onlink.feature.path;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.WireGuardKeyPair;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Stored;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.feature.path.fallback.Fallbacks;
import io.onlink.feature.path.fallback.Relay;
import io.onlink.feature.path.fallback.RelayPolicy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * What {@link Paths} has to know about this node.
 *
 * @param self its features include those of its carriers, and {@code AVOIDS_FRAGMENTS} if its routes get the measured MTU
 * @param probed the subnets with its tunnel addresses, one for each family; none if it does not probe
 */
public record PathSettings(Fallbacks.Self self, List<Prefix> probed, String tunnel, Ipsec ipsec) {
    /**
     * Tells what this node's kernel can do for encryption. Any thread may ask.
     *
     * @param fails whether ESP is known not to work
     * @param hasPolicies whether the kernel obeys IPsec policies
     */
    public record Ipsec(BooleanSupplier fails, BooleanSupplier hasPolicies) {
        public static final Ipsec WORKS = new Ipsec(() -> false, () -> true);
    }

    public static PathSettings of(
            Config config,
            TunnelSettings links,
            Carriers carriers,
            WireGuardKeyPair keys,
            Ipsec ipsec,
            Stored<String> reached) {
        Set<Feature> features = new HashSet<>(carriers.features());
        features.addAll(features(config, links.subnets()));
        Fallbacks.Self self = new Fallbacks.Self(
                new NodeName(config.nodeName()),
                keys,
                links.subnet(Family.IPV4).map(subnet -> subnet.tunnelAddress().v4()),
                features,
                config.carriers().wireGuard() == CarrierSettings.WireGuard.ALWAYS,
                new RelayPolicy(config.carriers().relay() == CarrierSettings.Relay.AUTO, reached));
        return new PathSettings(self, config.probe() ? links.firstSubnets() : List.of(), config.tunnel(), ipsec);
    }

    /** What a node with these subnets advertises about probes and relays, besides the features of its carriers. */
    public static Set<Feature> features(Config config, List<Prefix> subnets) {
        Set<Feature> features = new HashSet<>(
                Relay.features(config.carriers(), !Family.IPV4.among(subnets).isEmpty()));
        if (config.sharedNat()) {
            features.add(Feature.BEHIND_SHARED_NAT);
            // Its uplink is probably the slowest of the mesh.
            features.remove(Feature.RELAYS);
        }
        if (config.probe()) {
            features.add(Feature.CHECKS_BACK);
        }
        if (config.probe() && config.pathMtu()) {
            features.add(Feature.AVOIDS_FRAGMENTS);
        }
        return features;
    }

    boolean has(Feature feature) {
        return self.features().contains(feature);
    }

    boolean routesGetMtu() {
        return has(Feature.AVOIDS_FRAGMENTS);
    }

    boolean hasWireGuard() {
        return has(Feature.WIREGUARD) || has(Feature.RELAYED);
    }
}
