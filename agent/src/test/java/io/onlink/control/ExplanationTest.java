package io.onlink.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.claim.LocalConstraints;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerLinks;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.route.plan.Way;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.core.status.Problem;
import io.onlink.feature.carrier.LocalHost;
import io.onlink.feature.carrier.Selection;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Neighbours;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExplanationTest {
    private final List<Problem> problems = new ArrayList<>();
    private List<Prefix> overlay;
    private PeerView view;
    private List<Hop> hops;

    @BeforeEach
    void joinMesh() throws Exception {
        Config config = FreshHost.reader()
                .read(List.of("--subnet", "10.42.1.0/24", "--overlay-cidr", "10.42.0.0/16,fd42::/16"), Map.of());
        LocalConstraints here = new LocalConstraints(
                Claims.one("a 172.16.165.33 10.42.1.0/24 @1"),
                ClaimPolicies.of(config.overlay(), 8, Optional.empty()),
                Set.of(Prefix.parse("10.42.6.0/24")),
                Set.of(),
                Set.of());
        view = PeerView.of(here, Claims.of("""
                b 172.16.165.11 10.42.2.0/24 10.42.3.0/24 10.42.4.0/24 fd42:2::/64 @2
                c 172.16.165.12 10.42.2.0/25 10.42.6.0/24 10.99.1.0/24 @3
                d 172.16.165.11 10.42.7.0/24 @4
                """));
        overlay = config.overlay();
        hops = List.of(hopToB(new SharedIpip(), Family.IPV4, 1480));
    }

    private Explanation explanation() {
        Route taken = Route.plain(Prefix.parse("10.42.3.0/24"), Ipv4.parse("172.16.165.11"));
        List<Failure> failures =
                List.of(new Failure(new Change.AddRoute(taken), "EEXIST", "a conflicting object exists"));
        ReconcileResult result =
                new ReconcileResult(view, Plan.EMPTY, null, Table.EMPTY, List.of(), failures, true, hops, 1480);
        NodeStatus.Builder status = new NodeStatus.Builder(Statuses.A, false);
        Statuses.loop(new Status(true, true, 3, 2, 0, view, () -> 0, List.of(), 0, true, Map.of()), result)
                .describe(status);
        status.paths(
                List.of(new PathStatus(
                        new NodeName("b"),
                        Ipv4.parse("10.42.2.0"),
                        PathVerdict.OK,
                        "ok",
                        true,
                        412_345,
                        0,
                        1480,
                        "ipip")),
                "");
        problems.forEach(status::problem);
        return new Explanation(
                status.build(),
                overlay,
                Optional.empty(),
                List.of(),
                address -> Optional.of(
                        address.family() == Family.IPV6
                                ? "ol-gre6"
                                : address.toString().startsWith("10.42.4.") ? "wg0" : "tunl0"));
    }

    private Hop hopToB(Carrier carrier, Family family, int mtu) {
        Peer b = view.peers().get(0);
        Way way = carrier.to(
                        b,
                        PathFacts.NONE,
                        new PeerLinks(List.of(b), new Dump(List.of(), Table.EMPTY, Set.of(), false, false)))
                .orElseThrow();
        return new Hop(b.withSubnets(family.among(b.subnets())), way, List.of(way), false, mtu);
    }

    @Test
    void anIpv6AddressHasItsOwnCarrier() throws Exception {
        Config config = FreshHost.reader().read(List.of("--subnet=fd42:1::/64", "--overlay-cidr=fd42::/16"), Map.of());
        TunnelSettings links = new TunnelSettings("tunl0", config.subnets(), Ipv4.parse("172.16.165.33"), 0, "", true);
        Carrier carrier = Selection.of(new LocalHost(config, links, false, Optional.empty(), Neighbours.NONE))
                .list()
                .get(0);
        hops = List.of(hops.get(0), hopToB(carrier, Family.IPV6, 1476));
        assertThat(explanation().response("fd42:2::5", false).body()).endsWith("""
                route     fd42:2::/64 encap ip src 172.16.165.33 dst 172.16.165.11 dev ol-gre6
                carrier   gre6
                mtu       1476
                """);
    }

    @Test
    void anAddressWithARoute() {
        assertThat(explanation().response("10.42.2.7", false)).isEqualTo(Response.lines(200, """
                address   10.42.2.7
                owner     b
                node_ip   172.16.165.11
                subnet    10.42.2.0/24
                route     10.42.2.0/24 via 172.16.165.11 dev tunl0
                carrier   ipip
                mtu       1480
                path      ok
                """));
        assertThat(explanation().response("10.42.2.7", true).body())
                .isEqualTo("{\"address\":\"10.42.2.7\",\"owner\":\"b\",\"node_ip\":\"172.16.165.11\","
                        + "\"subnet\":\"10.42.2.0/24\",\"route\":\"10.42.2.0/24 via 172.16.165.11 dev tunl0\","
                        + "\"carrier\":\"ipip\",\"mtu\":1480,\"path\":\"ok\"}\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10.42.1.9     | in this host's own subnet 10.42.1.0/24
            10.42.3.9     | another program has a route to 10.42.3.0/24; delete it, or keep the subnet out of the mesh
            10.42.4.9     | another route or rule has priority, and packets leave through wg0; see 'ip rule' and 'ip route get 10.42.4.9'
            fd42:2::5     | this host has no IPv6 subnet; add one to the setting subnet
            fd42:5::5     | no node claims this address
            10.42.5.9     | no node claims this address
            10.42.6.9     | no claim to this address is accepted
            10.42.7.9     | no claim to this address is accepted
            10.99.1.9     | no claim to this address is accepted
            10.99.2.9     | outside overlay-cidr [10.42.0.0/16, fd42::/16]
            172.16.165.11 | the node IP of b: packets to it do not use the tunnel
            """)
    void anAddressWithoutARoute(String address, String reason) {
        assertThat(explanation().response(address, false).body())
                .endsWith("\nreason    " + reason + "\n")
                .doesNotContain("\nroute ");
    }

    @Test
    void refusedClaimsAreListed() {
        assertThat(explanation().response("10.42.6.9", false).body()).isEqualTo("""
                address   10.42.6.9
                refused   c: 10.42.6.0/24 overlaps 10.42.6.0/24, which this host is connected to
                reason    no claim to this address is accepted
                """);
        assertThat(explanation().response("10.42.7.9", true).body())
                .contains("\"refused\":[\"d: node IP 172.16.165.11 belongs to b\"]");
    }

    @ParameterizedTest
    @CsvSource({"10.42.1.9, true", "10.42.2.7, true", "10.42.5.9, false"})
    void localProblemsAreListedForLocalTraffic(String address, boolean listed) {
        problems.add(Code.FIREWALL_INPUT.error("a firewall drops packets"));
        problems.add(Code.FORWARDING.error("forwarding is off"));
        assertThat(explanation().response(address, false).body().contains("""
                host      a firewall drops packets
                host      forwarding is off
                """)).isEqualTo(listed);
    }

    @Test
    void nameStandsForTheAddressOfItsHost() {
        assertThat(explanation().response("b", false)).isEqualTo(explanation().response("10.42.2.0", false));
        assertThat(explanation().response("nobody", false).status()).isEqualTo(400);
    }
}
