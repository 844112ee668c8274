package io.onlink.core.mesh.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.Rejection.Reason;
import io.onlink.feature.lan.Lans;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Ipv6ClaimsTest {
    private static final ClaimPolicy RULES = new ClaimPolicy(
            List.of(Prefix.parse("10.42.0.0/16"), Prefix.parse("f000::/4")),
            new PrefixLengths(8, 48),
            Optional.empty(),
            Lans.accepting(List.of()));
    private static final String A = "a 172.16.0.1 10.42.1.0/24 fd42:1::/64";
    private static final String B = "b 172.16.0.2 fd42:2::/64";

    private static PeerView view(String self, String... others) {
        Set<Prefix> connected = Set.of(Prefix.parse("fd99::/32"), Prefix.parse("fd42:2::7/128"));
        return PeerView.of(
                new LocalConstraints(Claims.one(self), RULES, connected, Set.of(), Set.of()),
                Claims.of(String.join("\n", others)));
    }

    private static long hash(String self, String... others) {
        return ViewHash.of(Claims.one(self), view(self, others), Set.of());
    }

    @ParameterizedTest
    @CsvSource({
        "fd42:1::/80, OWN_SUBNET",
        "fd42:2::/48, CONTESTED",
        "fd43::/47, TOO_SHORT",
        "2001:db8::/64, OUTSIDE_OVERLAY",
        "fe80::/64, OUTSIDE_OVERLAY",
        "fd99::/64, UNDERLAY"
    })
    void rejectedIpv6SubnetLeavesTheOthers(String subnet, Reason reason) {
        PeerView view = view(A, B, "c 172.16.0.3 10.42.3.0/24 " + subnet + " @2");
        assertThat(view.rejections()).extracting(Rejection::reason).containsExactly(reason);
        assertThat(view.peers()).flatExtracting(Peer::subnets).hasToString("[fd42:2::/64, 10.42.3.0/24]");
    }

    @Test
    void hashMatchesAgentsThatSeeOnlyIpv4() {
        String old = "c 172.16.0.3 10.42.3.0/24";
        assertThat(hash(old, "a 172.16.0.1 10.42.1.0/24", "b 172.16.0.2"))
                .isEqualTo(hash(A, B, old))
                .isEqualTo(hash(B, A, old));
    }

    @Test
    void hashCoversIpv6IfAllNodesHaveIt() {
        assertThat(hash(A, B))
                .isEqualTo(hash(B, A))
                .isNotEqualTo(hash(A))
                .isNotEqualTo(hash(A, "b 172.16.0.2 fd42:3::/64"));
    }
}
