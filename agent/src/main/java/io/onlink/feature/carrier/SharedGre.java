package io.onlink.feature.carrier;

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
import io.onlink.core.route.plan.Way;
import io.onlink.feature.carrier.CarrierKind.Needs;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.Via;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** IPv6 in GRE (RFC 7676) through one link, with the node IPs in each route. Every node with IPv6 receives it. */
record SharedGre(Ipv4 nodeIp, OuterHeader header) implements Carrier {
    private static final Device DEVICE =
            new Device(Device.PREFIX + "gre6", "gre", Ipv4.ANY, Ipv4.ANY, 0, 0, OuterHeader.DEFAULT);
    private static final Format FORMAT = new Format(4, "gre6", 24, Set.of(Family.IPV6), Optional.of(Outer.GRE));

    static final CarrierKind KIND = new CarrierKind(
            FORMAT,
            "IPv6 subnets",
            Needs.link("gre", "ip_gre"),
            config -> true,
            host -> Optional.of(new SharedGre(host.nodeIp(), host.header())));

    @Override
    public Format format() {
        return FORMAT;
    }

    @Override
    public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
        return Optional.of(Way.of(this, peer.nodeIp(), new Via(DEVICE.name(), Via.Form.ENCAP, nodeIp, header)));
    }

    @Override
    public Set<Feature> features() {
        return Set.of(Feature.TRIAL_SOURCES);
    }

    @Override
    public boolean needsTrial() {
        return false;
    }

    @Override
    public Optional<Device> sharedDevice() {
        return Optional.of(DEVICE);
    }

    /** The link receives GRE from any host. */
    @Override
    public List<GuardRule> guardRules(Plan plan) {
        return plan.allDevices().stream()
                .filter(device -> device.name().equals(DEVICE.name()))
                .<GuardRule>map(
                        device -> new GuardRule.Shared(Outer.GRE, FORMAT.overhead(), Family.IPV6, device.name()))
                .toList();
    }
}
