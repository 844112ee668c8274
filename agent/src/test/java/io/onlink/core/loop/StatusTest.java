package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.control.Statuses;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.status.Code;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusTest {
    @ParameterizedTest
    @CsvSource({
        "true,  true,  0, 0, true",
        "true,  true,  3, 3, true",
        "true,  true,  3, 2, false",
        "false, true,  0, 0, false",
        "true,  false, 3, 3, false",
    })
    void readyNeedsTunnelViewAndRoutes(boolean tunnel, boolean view, int desired, int installed, boolean ready) {
        Status status =
                new Status(tunnel, view, desired, installed, 0, PeerView.EMPTY, () -> 0, List.of(), 0, true, Map.of());
        assertThat(status.ready()).isEqualTo(ready);
    }

    @Test
    void statusShowsPeersAndProblems() {
        PeerView view = PeerView.of(
                Claims.atA(), Claims.of("b 172.16.165.244 10.42.2.0/24 10.42.22.0/24\nc 127.0.0.1 10.42.3.0/24"));
        Status status = new Status(
                true,
                true,
                2,
                1,
                0,
                view,
                () -> 0,
                List.of(Code.KERNEL.error("ip route add 10.42.2.0/24: EEXIST")),
                0,
                true,
                Map.of());
        assertThat(Statuses.text(status)).isEqualTo("""
                tunnel    up
                view      complete
                routes    1 of 2
                trouble   ip route add 10.42.2.0/24: EEXIST
                peer      b  172.16.165.244  10.42.2.0/24, 10.42.22.0/24
                refused   c: node IP 127.0.0.1 is not a unicast address
                """);
    }

    @Test
    void statusMarksSilentPeers() {
        PeerView view = PeerView.of(
                Claims.atA(),
                Claims.of("b 172.16.165.244 10.42.2.0/24\nc 172.16.165.9 10.42.3.0/24\nd 172.16.165.7 10.42.4.0/24"));
        Status status = new Status(
                true,
                true,
                3,
                3,
                0,
                view,
                () -> 0,
                List.of(),
                0,
                true,
                Map.of(new NodeName("c"), Silence.REACHABLE, new NodeName("d"), Silence.ASKED));
        assertThat(Statuses.text(status)).endsWith("""
                peer      b  172.16.165.244  10.42.2.0/24
                peer      c  172.16.165.9    10.42.3.0/24  (its agent is silent; its host answers through the tunnel)
                peer      d  172.16.165.7    10.42.4.0/24  (its agent is silent; asking its host)
                """);
    }

    @Test
    void notReadyBeforeTheFirstPass() {
        assertThat(Status.STARTING.ready()).isFalse();
        assertThat(Statuses.text(Status.STARTING)).isEqualTo("""
                tunnel    down
                view      incomplete: waiting for a seed
                routes    0 of 0
                trouble   starting; ask again in a few seconds
                """);
    }
}
