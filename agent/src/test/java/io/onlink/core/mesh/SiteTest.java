package io.onlink.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.claim.ViewHash;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.Grants;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteTest {
    private static final Site CLOUD =
            new Site("cloud", Optional.of(new Site.Nat(Ipv4.parse("172.31.1.2"), Ipv4.parse("203.0.113.2"))));

    /** As b itself has it. */
    private static final Advertisement B =
            Claims.one("b 172.31.1.2 10.42.2.0/24").attached(new Attachment(List.of(), 0, 0, 0, CLOUD));

    private static Advertisement sent(Advertisement claim) {
        return AdvertisementCodec.decode(AdvertisementCodec.encode(claim));
    }

    @ParameterizedTest
    @CsvSource({"cloud, 172.31.1.2", "other, 203.0.113.2", "'', 203.0.113.2"})
    void onlyTheSameNetworkUsesThePrivateAddress(String network, String nodeIp) {
        Site here = new Site(network, Optional.empty());
        assertThat(here.localize(sent(B)).nodeIp()).hasToString(nodeIp);
        // The file view may be from a run with another setting.
        assertThat(here.localize(sent(CLOUD.localize(sent(B)))).nodeIp()).hasToString(nodeIp);
    }

    @Test
    void nodeIpOnTheWireIsThePublicAddress() throws Exception {
        assertThat(io.onlink.proto.v1.Advertisement.parseFrom(AdvertisementCodec.encode(B))
                        .getNodeIp())
                .isEqualTo(Ipv4.parse("203.0.113.2").bits());
    }

    @Test
    void viewHashIsTheSameOnBothSidesOfTheNat() {
        Advertisement a = Claims.one("a 198.51.100.2 10.42.1.0/24");
        assertThat(ViewHash.of(B, viewOf(a), Set.of()))
                .isEqualTo(ViewHash.of(a, viewOf(sent(B)), Set.of()))
                .isEqualTo(ViewHash.of(a, viewOf(B), Set.of(), List.of(B)));
    }

    private static PeerView viewOf(Advertisement peer) {
        return new PeerView(List.of(new Peer(peer.name(), peer.nodeIp(), peer.subnets())), List.of());
    }

    @ParameterizedTest
    @CsvSource({"172.31.1.2 203.0.113.2, true", "172.31.1.2, false", "203.0.113.2, false"})
    void grantNeedsBothAddresses(String addresses, boolean valid) {
        Grant grant =
                new Grant("b", Stream.of(addresses.split(" ")).map(Ipv4::parse).toList(), B.subnets());
        Advertisement claim = new Advertisement(
                        B.name(),
                        new Run(1, 1, 5114, "", Optional.empty()),
                        new Claim(B.nodeIp(), B.subnets(), 1, Grants.of("ours").token(grant), true, Reservations.NONE),
                        new Capabilities(Set.of(), Attachment.NONE))
                .attached(B.attachment());
        ClaimPolicy rules = ClaimPolicies.of(
                List.of(Prefix.parse("10.42.0.0/16")),
                8,
                Optional.of(Grants.of("ours").authority()));
        assertThat(rules.refuse(claim).isEmpty()).isEqualTo(valid);
    }
}
