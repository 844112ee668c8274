package io.onlink.feature.carrier;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.GuardRule;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerLinks;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.route.plan.Way;
import io.onlink.feature.carrier.CarrierKind.Needs;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * IPIP in UDP (ip-fou(8)) through a link for each peer. A shared link would receive all plain IPIP too.
 *
 * @param always whether this node asks for it on all paths
 * @param fallback whether it serves blocked paths. If not, it serves pairs in which a node asks for it always
 * @param ports the number of source ports
 */
record Fou(Ipv4 nodeIp, OuterHeader header, boolean always, boolean fallback, int ports) implements Carrier {
    private static final Format FORMAT = new Format(3, "udp", 28, Set.of(Family.IPV4), Optional.of(Outer.FOU));

    /** For the pairs in which a node has {@code udp: always}. */
    static final CarrierKind PREFERRED = kind(false);

    static final CarrierKind FALLBACK = kind(true);

    private static CarrierKind kind(boolean fallback) {
        return new CarrierKind(
                FORMAT,
                "the fallback IPIP in UDP",
                Needs.optional("fou"),
                config -> config.probe()
                        && config.carriers().udp() != CarrierSettings.Udp.NEVER
                        && config.carriers().links() == CarrierSettings.Links.SHARED,
                host -> host.udpWorks() ? Optional.of(on(host, fallback)) : Optional.empty());
    }

    static Fou on(LocalHost host, boolean fallback) {
        return new Fou(
                host.nodeIp(),
                host.header(),
                host.config().carriers().udp() == CarrierSettings.Udp.ALWAYS,
                fallback,
                host.config().carriers().udpPorts());
    }

    @Override
    public Format format() {
        return FORMAT;
    }

    @Override
    public Set<Feature> features() {
        return always ? Set.of(Feature.UDP, Feature.UDP_ALWAYS) : Set.of(Feature.UDP);
    }

    @Override
    public boolean isFallback() {
        return !always;
    }

    @Override
    public String setting() {
        return always && !fallback ? "udp: always" : "";
    }

    @Override
    public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
        if (!peer.features().contains(Feature.UDP)) {
            return Optional.empty();
        }

        boolean wanted = fallback
                ? facts.blocked(peer.name(), Family.IPV4)
                        || links.isRouted('u', peer)
                        || usesSlowerFallback(peer, facts, links)
                        || (facts.trial(peer.name(), Family.IPV4, FORMAT.id()).passes()
                                && facts.trial(peer.name(), Family.IPV4, SharedIpip.FORMAT.id()) != Trial.STABLE)
                : always || peer.features().contains(Feature.UDP_ALWAYS);
        return wanted ? Optional.of(Way.through(this, device(peer, links))) : Optional.empty();
    }

    private Device device(Peer peer, PeerLinks links) {
        int source = ports == 1 ? Device.SOURCE_PORT : 0;
        return new Device(links.name('u', peer), "ipip", nodeIp, peer.nodeIp(), 0, Outer.FOU.port(), source, header);
    }

    /** WireGuard or a relay may have passed its trials first. With ESP, this carrier fails wherever the tunnel does. */
    private boolean usesSlowerFallback(Peer peer, PathFacts facts, PeerLinks links) {
        return links.usesWireGuard(peer)
                && !peer.wantsEsp()
                && facts.fallback(peer.name()).filter(agreed -> !agreed.first()).isPresent();
    }

    /** An open port receives from any host. */
    @Override
    public List<GuardRule> guardRules(Plan plan) {
        if (!plan.hasUdpPort()) {
            return List.of();
        }
        GuardRule arriving = new GuardRule.Shared(Outer.FOU, FORMAT.overhead(), Family.IPV4, "");
        return ports == 1 ? List.of(arriving) : List.of(arriving, new GuardRule.SourcePorts(Outer.FOU, ports));
    }
}
