package io.onlink.route.carrier;

import io.onlink.inet.Family;
import io.onlink.inet.Ipv4;
import io.onlink.inet.OuterHeader;
import io.onlink.mesh.Feature;
import io.onlink.mesh.Peer;
import io.onlink.route.Carrier;
import io.onlink.route.Device;
import io.onlink.route.GuardRule;
import io.onlink.route.Outer;
import io.onlink.route.PathFacts;
import io.onlink.route.PeerLinks;
import io.onlink.route.Plan;
import io.onlink.route.Via;
import io.onlink.route.Way;
import io.onlink.route.carrier.CarrierKind.Needs;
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
    public Optional<GuardRule> guardRule(Plan plan) {
        return plan.allDevices().stream()
                .filter(device -> device.name().equals(DEVICE.name()))
                .findFirst()
                .map(device -> new GuardRule.Shared(Outer.GRE, FORMAT.overhead(), Family.IPV6, device.name()));
    }
}
