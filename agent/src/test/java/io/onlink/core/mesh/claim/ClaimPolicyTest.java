package io.onlink.core.mesh.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.grant.Grants;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.feature.grants.Authority;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mesh with the authority "ours". */
class ClaimPolicyTest {
    private static final String B = "b 172.16.165.2 10.42.2.0/24";
    private static final List<Prefix> OVERLAY = List.of(Prefix.parse("10.42.0.0/16"));

    private final Authority authority = Grants.of("ours").authority();
    private final ClaimPolicy policy = ClaimPolicies.of(OVERLAY, 8, Optional.of(authority));

    private static Advertisement grantedBy(String authority) {
        return KeyedClaim.of(B, NodeKeyPair.generate(new Random(1)))
                .grant(Grants.of(authority).token(B))
                .signed();
    }

    @Test
    void grantOfAnotherAuthorityIsRefused() {
        assertThat(policy.refuse(grantedBy("ours"))).isEmpty();
        assertThat(policy.refuse(grantedBy("theirs")).map(Rejection::reason)).contains(Rejection.Reason.GRANT_BAD);
    }

    @Test
    void approvalCountsForOneStatementAndAuthority() {
        assertThat(authority.approves("remove b", Grants.of("ours").approve("remove b")))
                .isTrue();

        assertThat(List.of(
                        Grants.of("ours").approve("remove c"),
                        Grants.of("theirs").approve("remove b"),
                        KnownNode.NONE))
                .noneMatch(approval -> authority.approves("remove b", approval));
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, ClaimPolicy.MAX_COUNT + 1})
    void rankOutOfRangeIsRefused(long count) {
        Advertisement b = grantedBy("ours");

        assertThat(policy.refuse(b.ranked(count, 1)).map(Rejection::reason)).contains(Rejection.Reason.OVERFLOW);
        assertThat(policy.refuse(b.ranked(1, count)).map(Rejection::reason)).contains(Rejection.Reason.OVERFLOW);
    }
}
