package io.onlink.feature.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.log.LogLines;
import io.onlink.control.Statuses;
import io.onlink.core.loop.DrivenAgent;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Hosts a and b claim the same subnet. */
class RefusedClaimTest {
    private static NodeStatus statusBeside(String other) throws InterruptedException {
        DrivenAgent a = new DrivenAgent(0, false, Claims.one("a 172.16.165.33 10.42.1.0/24 @5"), Optional.empty());
        a.events.gossip(new MembershipSnapshot(Claims.of(other), Set.of(), List.of(), true));
        a.step(0);
        return Statuses.of(Statuses.loop(a.status(), null));
    }

    @Test
    void hostWithTheLaterClaimIsNotReady() throws InterruptedException {
        NodeStatus status = statusBeside("b 172.16.165.2 10.42.1.0/24 @1");
        assertThat(status.ready()).isFalse();
        assertThat(status.problems()).extracting(Problem::code).containsExactly(Code.OWN_CLAIM);
    }

    @Test
    void logOfTheLaterHostDoesNotBlameTheOwner() throws Exception {
        try (LogLines log = new LogLines(Class.forName("io.onlink.core.loop.RejectionLog"))) {
            var unused = statusBeside("b 172.16.165.2 10.42.1.0/24 @1");
            assertThat(log.taken()).singleElement().asString().contains("claim of a refused");
        }
    }

    @Test
    void ownerIsReadyAndNamesTheHostToRenumber() throws InterruptedException {
        NodeStatus status = statusBeside("b 172.16.165.2 10.42.1.0/24 @9");
        assertThat(status.ready()).isTrue();
        assertThat(status.problems().toString()).contains("run 'onlink renumber' on b;");
    }
}
