package io.onlink.feature.lan;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.claim.Lan;
import io.onlink.core.mesh.claim.LocalConstraints;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.mesh.grant.Grants;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.core.mesh.member.Reachability;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LansTest {
    private static final Prefix LAN = Prefix.parse("192.168.75.0/24");
    private static final String B = "b 172.16.165.244 10.42.2.0/24 @3";
    private static final String C = "c 172.16.168.114 10.42.3.0/24 @2";

    private static Advertisement offers(String claim, String lan) {
        return Claims.one(claim).attached(new Attachment(List.of(Prefix.parse(lan)), 0, 0));
    }

    private static PeerView view(String accepted, Advertisement... claims) {
        return PeerView.of(accepting(accepted), List.of(claims));
    }

    private static LocalConstraints accepting(String accepted) {
        LocalConstraints a = Claims.atA();
        ClaimPolicy rules = new ClaimPolicy(
                a.rules().overlay(),
                a.rules().minPrefixLength(),
                Optional.empty(),
                Lans.accepting(List.of(Prefix.parse(accepted))));
        return new LocalConstraints(a.self(), rules, a.connected(), a.reserved(), a.local());
    }

    private static List<String> routes(PeerView view) {
        return view.peers().stream()
                .flatMap(peer -> peer.lanRoutes().stream().map(route -> route + " via " + peer.name()))
                .toList();
    }

    @Test
    void olderGatewayServesAndTheOtherStandsBy() {
        PeerView view = view("192.168.0.0/16", offers(B, "192.168.75.0/24"), offers(C, "192.168.75.0/24"));
        assertThat(routes(view)).containsExactly("192.168.75.0/24 via c");
        assertThat(view.lans())
                .containsExactly(new Lan(LAN, List.of(new NodeName("c"), new NodeName("b")), Lan.Use.ROUTED));
        assertThat(view.rejections()).isEmpty();
        assertThat(routes(view("192.168.0.0/16", offers(B, "192.168.75.0/24"), Claims.one(C))))
                .containsExactly("192.168.75.0/24 via b");
    }

    @Test
    void gatewayWithAStoppedAgentKeepsItsLan() {
        MemberTable members = new MemberTable(
                new MemberTable.Policy(Duration.ofSeconds(60), false, true, any -> true),
                KeyProofs.none(),
                HostRegister.inMemory(),
                name -> false);
        Advertisement standby = offers(B, "192.168.75.0/24");
        members.gossip(
                new MembershipSnapshot(List.of(standby, offers(C, "192.168.75.0/24")), Set.of(), List.of(), true), 0);
        members.gossip(new MembershipSnapshot(List.of(standby), Set.of(), List.of(), true), 0);
        List<Advertisement> anHourLater = members.claims(Duration.ofHours(1).toNanos());
        assertThat(routes(PeerView.of(accepting("192.168.0.0/16"), anHourLater, members::advertised)))
                .containsExactly("192.168.75.0/24 via c");
    }

    @Test
    void lateGatewayLosesItsLanUntilItAnswers() {
        MemberTable members = new MemberTable(
                new MemberTable.Policy(Duration.ofSeconds(60), false, true, any -> true),
                KeyProofs.none(),
                HostRegister.inMemory(),
                name -> false);
        Advertisement standby = offers(B, "192.168.75.0/24");
        Advertisement gateway = offers(C, "192.168.75.0/24");
        members.gossip(new MembershipSnapshot(List.of(standby, gateway), Set.of(), List.of(), true), 0);
        members.gossip(new MembershipSnapshot(List.of(standby), Set.of(), List.of(), true), 0);
        assertThat(members.due(0)).containsExactly(gateway);

        assertThat(members.answered(gateway.name(), gateway.boot(), Reachability.LATE, 0))
                .isTrue();
        PeerView late = PeerView.of(accepting("192.168.0.0/16"), members.claims(0), members::advertised);
        assertThat(routes(late)).containsExactly("192.168.75.0/24 via b");
        assertThat(late.peers()).hasSize(2);

        members.answered(gateway.name(), gateway.boot(), Reachability.TUNNEL, 0);
        assertThat(routes(PeerView.of(accepting("192.168.0.0/16"), members.claims(0), members::advertised)))
                .containsExactly("192.168.75.0/24 via c");
    }

    @Test
    void nodeIpsInTheLanKeepTheUnderlay() {
        PeerView view = view(
                "192.168.0.0/16",
                offers("b 192.168.75.2 10.42.2.0/24", "192.168.75.0/29"),
                Claims.one("c 192.168.75.7 10.42.3.0/24"));
        assertThat(routes(view))
                .containsExactly(
                        "192.168.75.0/31 via b",
                        "192.168.75.3/32 via b",
                        "192.168.75.4/31 via b",
                        "192.168.75.6/32 via b");
        assertThat(view.peers()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({
        "192.168.75.0/24, 192.168.76.0/24, NOT_ACCEPTED",
        "172.16.165.0/24, 172.16.0.0/12, CONNECTED",
        "172.16.165.128/25, 172.16.0.0/12, CONNECTED",
        "10.42.9.0/24, 10.0.0.0/8, INVALID",
        "0.0.0.0/0, 0.0.0.0/0, INVALID"
    })
    void lanGetsNoRoute(String lan, String accepted, Lan.Use use) {
        PeerView view = view(accepted, offers(B, lan));
        assertThat(routes(view)).isEmpty();
        assertThat(view.lans()).extracting(Lan::use).containsExactly(use);
    }

    @Test
    void newerOfferCannotTakeAPartOfALan() {
        assertThat(routes(view("192.168.0.0/16", offers(B, "192.168.75.0/25"), offers(C, "192.168.75.0/24"))))
                .containsExactly("192.168.75.0/24 via c");
    }

    @Test
    void lanAroundALocalNetworkIsNamed() {
        LocalConstraints a = Claims.atA();
        ClaimPolicy rules = new ClaimPolicy(
                a.rules().overlay(), a.rules().minPrefixLength(), Optional.empty(), Lans.accepting(List.of(LAN)));
        LocalConstraints here =
                new LocalConstraints(a.self(), rules, Set.of(Prefix.parse("192.168.75.0/28")), a.reserved(), a.local());
        assertThat(PeerView.of(here, List.of(offers(B, "192.168.75.0/24"))).lans())
                .extracting(Lan::use)
                .containsExactly(Lan.Use.COVERS_LOCAL);
    }

    @Test
    void claimWithoutAGrantOffersNothing() {
        assertThat(Lans.mayOffer(
                        ClaimPolicies.of(
                                List.of(Prefix.parse("10.42.0.0/16")),
                                8,
                                Optional.of(Grants.of("ours").authority())),
                        Claims.one(B),
                        LAN))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"192.168.75.0/24, true", "192.168.76.0/24, false"})
    void grantMustCoverTheLan(String granted, boolean may) {
        Grants signer = Grants.of("ours");
        Advertisement b = Claims.one(B);
        GrantToken grant = signer.token(
                new Grant("b", List.of(b.nodeIp()), List.of(b.subnets().get(0), Prefix.parse(granted))));
        Advertisement claim = new Advertisement(
                b.name(),
                new Run(1, 1, 5114, "", Optional.empty()),
                new Claim(b.nodeIp(), b.subnets(), 1, grant, true, Reservations.NONE),
                new Capabilities(Set.of(), Attachment.NONE));
        assertThat(Lans.mayOffer(
                        ClaimPolicies.of(List.of(Prefix.parse("10.42.0.0/16")), 8, Optional.of(signer.authority())),
                        claim,
                        LAN))
                .isEqualTo(may);
    }

    @ParameterizedTest
    @CsvSource({"192.168.0.0/16, true", "0.0.0.0/5, false", "192.0.0.0/2, false"})
    void lanHasOnlyUnicastAddresses(String lan, boolean allowed) {
        ClaimPolicy withoutGrants = ClaimPolicies.of(List.of(Prefix.parse("10.42.0.0/16")), 8, Optional.empty());

        assertThat(Lans.mayOffer(withoutGrants, Claims.one(B), Prefix.parse(lan)))
                .isEqualTo(allowed);
    }
}
