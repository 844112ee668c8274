package io.onlink.core.mesh.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerViewTest {
    private static String peers(PeerView view) {
        return view.peers().stream()
                .map(peer -> peer.name() + " " + peer.nodeIp() + " " + peer.subnets() + "\n")
                .collect(Collectors.joining());
    }

    @Test
    void validClaimsAreAccepted() {
        PeerView view =
                PeerView.of(Claims.atA(), Claims.of("b 172.16.165.244 10.42.2.0/24\nc 172.16.168.113 10.42.3.0/24"));
        assertThat(peers(view)).isEqualTo("b 172.16.165.244 [10.42.2.0/24]\nc 172.16.168.113 [10.42.3.0/24]\n");
        assertThat(view.rejections()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "b 172.16.165.244 0.0.0.0/0,          OUTSIDE_OVERLAY",
        "b 172.16.165.244 10.0.0.0/8,         OUTSIDE_OVERLAY",
        "b 172.16.165.244 192.168.7.0/24,     OUTSIDE_OVERLAY",
        "b 172.16.165.244 172.16.165.0/25,    OUTSIDE_OVERLAY",
        "b 172.16.165.244 10.42.1.0/24,       OWN_SUBNET",
        "b 172.16.165.244 10.42.1.128/25 @9,  OWN_SUBNET",
        "b 172.16.165.244 10.42.0.0/16 @9,    OWN_SUBNET",
        "b 172.16.165.244 10.42.0.0/20 @0,    OWN_SUBNET",
        "b 172.16.165.33 10.42.2.0/24,        NODE_IP",
        "b 172.16.165.255 10.42.2.0/24,       NODE_IP",
        "b 127.0.0.1 10.42.2.0/24,            NODE_IP",
        "b 224.0.0.5 10.42.2.0/24,            NODE_IP",
        "a 172.16.165.99 10.42.2.0/24,        OWN_NAME",
    })
    void invalidClaimIsRejectedWithItsReason(String claim, Rejection.Reason reason) {
        PeerView view = PeerView.of(Claims.atA(), Claims.of(claim));
        assertThat(view.peers()).isEmpty();
        assertThat(view.rejections()).extracting(Rejection::reason).containsExactly(reason);
    }

    /** The kernel delivers packets to its own address locally, whatever routes there are. */
    @ParameterizedTest
    @CsvSource({
        "10.42.3.100/32, 10.42.3.0/24, true",
        "10.42.3.100/32, 10.42.3.100/32, false",
        "10.42.3.100/31, 10.42.3.0/24, false",
        "10.42.0.0/16, 10.42.3.0/24, false",
    })
    void singleAddressInPeersSubnetKeepsItsRoute(String connected, String subnet, boolean accepted) {
        LocalConstraints here = new LocalConstraints(
                Claims.one("a 10.1.0.1 10.42.1.0/24"),
                ClaimPolicies.of(List.of(Prefix.parse("10.42.0.0/16")), 8, Optional.empty()),
                Set.of(Prefix.parse(connected)),
                Set.of(),
                Set.of(Prefix.parse(connected).base().v4()));
        PeerView view = PeerView.of(here, Claims.of("b 10.1.0.2 " + subnet));
        assertThat(view.peers()).hasSize(accepted ? 1 : 0);
        assertThat(view.rejections())
                .extracting(Rejection::reason)
                .containsExactlyElementsOf(accepted ? List.of() : List.of(Rejection.Reason.UNDERLAY));
    }

    @Test
    void subnetsAroundUnderlayAddressesAreRejected() {
        LocalConstraints here = new LocalConstraints(
                Claims.one("a 10.1.0.1 10.42.1.0/24"),
                ClaimPolicies.of(List.of(Prefix.parse("10.0.0.0/8")), 8, Optional.empty()),
                Set.of(Prefix.parse("10.1.0.0/24")),
                Set.of(Ipv4.parse("10.9.9.9")),
                Set.of());
        PeerView view = PeerView.of(here, Claims.of("""
                        b 10.1.0.2 10.1.0.128/25
                        c 10.1.0.3 10.9.9.0/24
                        d 10.7.0.4 10.42.4.0/24
                        e 10.1.0.5 10.7.0.0/16
                        """));
        assertThat(peers(view)).isEqualTo("d 10.7.0.4 [10.42.4.0/24]\n");
        assertThat(view.rejections())
                .extracting(Rejection::text)
                .containsExactly(
                        "10.1.0.128/25 overlaps 10.1.0.0/24, which this host is connected to",
                        "10.9.9.0/24 contains 10.9.9.9, which is this host, a gateway or a seed",
                        "10.7.0.0/16 contains the node IP 10.7.0.4");
    }

    @Test
    void olderClaimKeepsAContestedSubnet() {
        PeerView view = PeerView.of(Claims.atA(), Claims.of("""
                        b 172.16.165.11 10.42.2.0/24 @0
                        c 172.16.165.12 10.42.2.0/25 @5
                        d 172.16.165.13 10.42.2.128/25 10.42.4.0/24 @4
                        """));
        assertThat(peers(view))
                .isEqualTo("c 172.16.165.12 [10.42.2.0/25]\nd 172.16.165.13 [10.42.2.128/25, 10.42.4.0/24]\n");
        assertThat(view.rejections()).extracting(Rejection::reason).containsExactly(Rejection.Reason.CONTESTED);
    }

    @Test
    void nodeIpInsideAnOwnedSubnetIsRejected() {
        PeerView view = PeerView.of(Claims.atA(), Claims.of("""
                        b 172.16.165.11 10.42.2.0/24 @2
                        c 10.42.2.7 10.42.3.0/24 @3
                        """));
        assertThat(peers(view)).isEqualTo("b 172.16.165.11 [10.42.2.0/24]\n");
        assertThat(view.rejections())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("subnets")
                .containsExactly(new Rejection(
                        "c",
                        Rejection.Reason.NODE_IP,
                        "node IP 10.42.2.7 is inside 10.42.2.0/24, which b claimed first"));
    }

    @Test
    void subnetAroundAnOlderNodeIpIsRejected() {
        PeerView view = PeerView.of(Claims.atA(), Claims.of("""
                        b 10.42.9.9 10.42.2.0/24 @2
                        c 172.16.165.12 10.42.9.0/24 10.42.3.0/24 @3
                        """));
        assertThat(peers(view)).isEqualTo("b 10.42.9.9 [10.42.2.0/24]\nc 172.16.165.12 [10.42.3.0/24]\n");
    }

    @Test
    void subnetAroundItsOwnNodeIpIsRejected() {
        PeerView view = PeerView.of(Claims.atA(), Claims.of("b 10.42.2.7 10.42.2.0/24"));
        assertThat(peers(view)).isEmpty();
    }

    @Test
    void olderClaimKeepsASharedNodeIp() {
        PeerView view = PeerView.of(Claims.atA(), Claims.of("""
                        b 172.16.165.11 10.42.2.0/24 @3
                        c 172.16.165.11 10.42.3.0/24 @2
                        """));
        assertThat(peers(view)).isEqualTo("c 172.16.165.11 [10.42.3.0/24]\n");
        assertThat(view.rejections())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("subnets")
                .containsExactly(new Rejection("b", Rejection.Reason.NODE_IP, "node IP 172.16.165.11 belongs to c"));
    }

    /** This host does not route to b's subnet, which contains its own; but b still owns it, and c does not get it. */
    @Test
    void olderClaimAroundThisHostsSubnetStillWins() {
        PeerView view = PeerView.of(
                new LocalConstraints(
                        Claims.one("a 172.16.165.33 10.42.1.0/24 @5"),
                        ClaimPolicies.of(List.of(Prefix.parse("10.42.0.0/16")), 8, Optional.empty()),
                        Set.of(),
                        Set.of(),
                        Set.of()),
                Claims.of("""
                        b 172.16.165.11 10.42.0.0/17 @2
                        c 172.16.165.12 10.42.5.0/24 @7
                        """));
        assertThat(peers(view)).isEmpty();
        assertThat(view.rejections())
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("subnets")
                .containsExactly(
                        new Rejection(
                                "a",
                                Rejection.Reason.CONTESTED,
                                "10.42.1.0/24 overlaps 10.42.0.0/17, which b claimed first"),
                        new Rejection(
                                "b",
                                Rejection.Reason.OWN_SUBNET,
                                "10.42.0.0/17 overlaps this host's subnet 10.42.1.0/24"),
                        new Rejection(
                                "c",
                                Rejection.Reason.CONTESTED,
                                "10.42.5.0/24 overlaps 10.42.0.0/17, which b claimed first"));
    }

    @Test
    void newestMembersBeyondTheLimitAreRejected() {
        List<Advertisement> claims = new ArrayList<>();
        for (int i = 0; i < PeerView.MAX_MEMBERS + 2; i++) {
            Ipv4 nodeIp = new Ipv4(0xac110000 + i);
            claims.add(Claims.one("n" + i + " " + nodeIp + " 10.42.255." + (i & 255) + "/32 @" + (i + 1)));
        }
        PeerView view = PeerView.of(
                new LocalConstraints(
                        Claims.one("a 172.16.165.33 10.42.1.0/24 @0"),
                        ClaimPolicies.of(List.of(Prefix.parse("10.42.0.0/16")), 8, Optional.empty()),
                        Set.of(),
                        Set.of(),
                        Set.of()),
                claims);
        assertThat(view.rejections())
                .filteredOn(rejection -> rejection.reason() == Rejection.Reason.TOO_MANY)
                .allMatch(rejection -> rejection.text().equals("the mesh is full: a host can have 10000 peers"))
                .extracting(Rejection::member)
                .containsExactly("a", "n10001");
        assertThat(view.peers()).hasSize(256);
    }

    @Test
    void reasonLabelsAreLowerCase() {
        for (Rejection.Reason reason : Rejection.Reason.values()) {
            assertThat(reason.label()).matches("[a-z]+(_[a-z]+)*");
        }
    }
}
