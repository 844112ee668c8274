package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** These tests check how host a treats a peer whose agent lacks the baseline feature bit. */
class OldAgentTest {
    private static final Advertisement B = Claims.one("b 172.16.165.2 10.42.2.0/24");
    private static final String ROUTE = "10.42.2.0/24 via 172.16.165.2 dev tunl0 proto onlink onlink\n";

    private DrivenAgent a = new DrivenAgent(0);

    private static Advertisement old(Advertisement claim) {
        return new Advertisement(claim.name(), claim.run(), claim.claim(), new Capabilities(Set.of(), Attachment.NONE));
    }

    private List<Problem> hear(Advertisement... alive) throws InterruptedException {
        a.events.gossip(new MembershipSnapshot(List.of(alive), Set.of(), List.of(), true));
        a.step(1);
        return a.status().problems();
    }

    @Test
    void oldAgentKeepsItsRoutesAndGetsOneErrorUntilItsUpgrade() throws InterruptedException {
        assertThat(hear(old(B)))
                .containsExactly(Code.OLD_AGENT
                        .error("b runs an agent that is older than 0.8.0, and no longer supported")
                        .about("b")
                        .advise("upgrade b; see docs/upgrades.md"));
        assertThat(a.kernel).hasToString(ROUTE);
        assertThat(a.status().ready()).isTrue();

        assertThat(hear(B.ranked(2, 1))).isEmpty();
        assertThat(a.kernel).hasToString(ROUTE);
    }

    @Test
    void errorHidesItsConsequencesOnlyForThatHost() throws InterruptedException {
        Problem old = hear(old(B)).get(0);
        Problem ofC = Code.NO_KEYS.error("no keys for c").about("c");

        assertThat(Problem.causesAmong(
                        List.of(old, Code.NO_KEYS.error("no keys for b").about("b"), ofC)))
                .containsExactly(old, ofC);
    }

    /** The farewell of 0.8.0's {@code onlink reset} lacks the baseline bit, and claims no subnet. */
    @Test
    void hostWithoutASubnetGetsNoError() throws InterruptedException {
        Advertisement farewell = old(Claims.one("b 172.16.165.2 @0"));
        Advertisement newcomer = old(Claims.one("c 172.16.165.3 @0")
                .reserving(new Reservations(Optional.of(Prefix.parse("10.42.3.0/24")), List.of())));

        assertThat(hear(farewell, newcomer)).isEmpty();
    }

    /** A stored view has only the feature bits that its writer knew, and its peers may have been upgraded since. */
    @Test
    void peerFromTheStoredViewGetsNoError() throws InterruptedException {
        a = new DrivenAgent(a.kernel, List.of(old(B)));
        a.step(0);
        assertThat(a.kernel).hasToString(ROUTE);
        assertThat(a.status().problems()).isEmpty();

        assertThat(hear()).isEmpty();
        assertThat(hear(B)).isEmpty();
    }
}
