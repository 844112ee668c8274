package io.onlink.feature.carrier;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.key.WireGuardKey;
import io.onlink.control.Statuses;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Status;
import io.onlink.core.loop.Trigger;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.Fallback;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Neighbours;
import io.onlink.linux.model.Table;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Host a with the peer b, both with two families. */
class CarrierReportTest implements PathFacts {
    private static final WireGuardKey KEY =
            NodeKeyPair.generate(new Random(2)).wireGuard().key();

    private Set<Feature> offered = Set.of(Feature.WIREGUARD, Feature.UDP);
    private Set<Family> passing = Set.of(Family.values());
    private long now;

    @Override
    public Optional<Fallback> fallback(NodeName peer) {
        return Optional.of(new Fallback(Fallback.Need.WIREGUARD, true, KEY, Optional.empty()));
    }

    @Override
    public Trial trial(NodeName peer, Family family, int carrier) {
        return passing.contains(family) ? Trial.PASSES : Trial.FAILS;
    }

    private List<String> problems(String flag) throws Exception {
        Config config = FreshHost.reader()
                .read(
                        List.of("--node-name=a", "--subnet=10.42.1.0/24,fd42:1::/64", flag),
                        Map.of("ONLINK_WIREGUARD", "never", "ONLINK_RELAY", "off"));
        TunnelSettings links = new TunnelSettings("tunl0", config.subnets(), Ipv4.parse("192.0.2.1"), 0, "", false);
        Carriers carriers = Selection.of(new LocalHost(
                config,
                links,
                true,
                Optional.of(NodeKeyPair.generate(new Random(1)).wireGuard()),
                Neighbours.NONE));
        Peer b = new Peer(
                new NodeName("b"),
                Ipv4.parse("192.0.2.2"),
                List.of(Prefix.parse("10.42.2.0/24"), Prefix.parse("fd42:2::/64")),
                0,
                offered);
        PeerView view = new PeerView(List.of(b), List.of());
        Dump empty = new Dump(List.of(), Table.EMPTY, Set.of(), false, true);
        Plan plan = Plan.of(carriers, links, this, view, empty, Set.of());
        List<Link> created = plan.devices().keySet().stream()
                .map(device -> new Link(
                        device.name(),
                        device.kind(),
                        1400,
                        true,
                        List.of(),
                        Ipv4.ANY,
                        Ipv4.ANY,
                        List.of(),
                        new Link.Tunnel(device.header(), Optional.of(device), true)))
                .toList();
        List<Hop> hops = plan.hops(carriers, links, this, new Dump(created, Table.EMPTY, Set.of(), false, true));
        ReconcileResult result =
                new ReconcileResult(view, plan, empty, Table.EMPTY, List.of(), List.of(), true, hops, 1400);
        CarrierReport report = new CarrierReport(carriers, () -> now, Statuses.history());
        report.afterPass(new PassReport(
                Trigger.EVENT,
                0,
                result,
                Status.STARTING,
                new PassReport.Members(0, 0, 0, 0),
                false,
                List.of(),
                Optional.empty(),
                null,
                PeerIndex.NONE,
                this));
        assertThat(Statuses.of(report).problems())
                .as("while the pair may still move")
                .isEmpty();
        now += TimeUnit.SECONDS.toNanos(20);
        return Statuses.of(report).problems().stream()
                .map(problem -> (problem.isNote() ? "note: " : "problem: ") + problem.text())
                .toList();
    }

    @Test
    void settingInEffectIsSilent() throws Exception {
        assertThat(problems("--wireguard=always")).isEmpty();
    }

    @Test
    void unencryptedFamilyIsAProblem() throws Exception {
        passing = Set.of(Family.IPV4);
        assertThat(problems("--wireguard=always"))
                .containsExactly(
                        "problem: 'wireguard: always' is not in effect for IPv6 to b, which uses gre6 and is not encrypted: no trial of that carrier passes");
    }

    @Test
    void peerWithoutTheCarrierIsNamed() throws Exception {
        offered = Set.of();
        assertThat(problems("--wireguard=always"))
                .hasSize(2)
                .startsWith(
                        "note: 'wireguard: always' is not in effect for IPv4 to b, which uses ipip and is not encrypted: the other host does not offer that carrier");
    }

    @Test
    void familyThatTheCarrierLacksIsNamed() throws Exception {
        assertThat(problems("--udp=always"))
                .containsExactly(
                        "note: 'udp: always' is not in effect for IPv6, which uses gre6: that carrier is for the other family only");
    }
}
