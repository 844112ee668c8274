package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Gossip knows two runs of node b, at different addresses. */
class SnapshotBuilderTest {
    private static final String OLD = "b 172.16.0.2 10.42.2.0/24";
    private static final String NEW = "b 172.16.1.2 10.42.2.0/24";

    private static GossipMember heard(String claim, State... states) {
        Advertisement run = Claims.established(claim);
        Bytes payload = Bytes.of(AdvertisementCodec.encode(run));
        GossipMember member = null;
        for (State state : states) {
            member = GossipMember.of(
                    new Member(
                            new Contact(run.nodeIp(), 5114, run.boot()),
                            0,
                            state,
                            payload,
                            Bytes.of(new byte[Bytes.TOKEN_LENGTH]),
                            List.of()),
                    member);
        }
        return member;
    }

    private static Stream<String> reported(GossipMember... members) {
        return SnapshotBuilder.of(List.of(members), Map.of(), true, List.of()).alive().stream()
                .map(run -> run.nodeIp().toString());
    }

    @Test
    void endedRunOfMovedNodeIsIgnored() {
        assertThat(reported(heard(OLD, State.SUSPECT), heard(NEW, State.ALIVE))).containsExactly("172.16.1.2");
    }

    @Test
    void suspicionDoesNotHandOverTheName() {
        assertThat(reported(heard(OLD, State.ALIVE, State.SUSPECT), heard(NEW, State.ALIVE)))
                .hasSize(2);
    }

    @Test
    void suspectCountsWithoutSuccessor() {
        assertThat(reported(heard(OLD, State.SUSPECT), heard("b 172.16.1.2", State.ALIVE)))
                .hasSize(2);
    }
}
