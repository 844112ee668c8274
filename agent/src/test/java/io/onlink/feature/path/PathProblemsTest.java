package io.onlink.feature.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.Hops;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.status.Code;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.core.status.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PathProblemsTest {
    private static final Advertisement B = Claims.one("b 172.16.165.244 10.42.2.0/24");

    private final PathProblems problems = new PathProblems();
    private final QuietAgent gossip = new QuietAgent();

    private static PathStatus path(PathVerdict verdict) {
        return new PathStatus(
                B.name(), Ipv4.parse("10.42.2.0"), verdict, "the agents can talk", false, 0, 1, 0, "ipip");
    }

    private PathStatus after(int reviews, PathVerdict verdict) {
        for (int i = 0; i < reviews; i++) {
            problems.ping(
                    List.of(path(verdict)),
                    new PeerIndex(List.of(Hops.ipip(new Peer(B.name(), B.nodeIp(), B.subnets()))), List.of(B)),
                    gossip);
        }
        return problems.judged(path(verdict));
    }

    @Test
    void agentsTalkOnlyIfAPingIsAnswered() {
        assertThat(after(1, PathVerdict.PROTOCOL_4_DROPPED).text()).doesNotContain("can talk");
        gossip.unanswered = 0;
        assertThat(after(1, PathVerdict.PROTOCOL_4_DROPPED)).isEqualTo(path(PathVerdict.PROTOCOL_4_DROPPED));
    }

    @ParameterizedTest
    @EnumSource(names = {"PROTOCOL_4_DROPPED", "NO_KEYS"})
    void peerThatAnswersNoPingIsHeardThroughOthers(PathVerdict verdict) {
        assertThat(after(4, verdict).verdict()).isEqualTo(verdict);
        PathStatus judged = after(1, verdict);
        assertThat(PathProblems.of(judged, new Peer(B.name(), B.nodeIp(), B.subnets()), true)
                        .orElseThrow())
                .returns(Code.INDIRECT_ONLY, Problem::code)
                .returns(
                        "b: no packet passes between the two hosts; they hear of each other only through other hosts",
                        Problem::text);
        gossip.unanswered = 0;
        assertThat(after(1, verdict).verdict()).isEqualTo(verdict);
    }

    @Test
    void workingPathsCostNoPings() {
        after(3, PathVerdict.OK);
        assertThat(gossip.unanswered).isZero();
    }
}
