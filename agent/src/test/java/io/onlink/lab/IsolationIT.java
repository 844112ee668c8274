package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A host that is cut off from all peers keeps its routes to them, while the peers remove their routes to it. */
@Tag("netns")
@Timeout(600)
class IsolationIT {
    @TempDir
    private Path work;

    @Test
    void isolatedHostKeepsItsRoutes() throws IOException {
        try (Netns net = new Netns(4, work)) {
            for (int host = 1; host <= 4; host++) {
                net.agent(host, "--hold", "1s");
            }
            net.awaitMesh(1, 2, 3, 4);
            // With --hold 1s, an agent removes its routes to a peer soon after the peer stops answering. That can
            // happen briefly while a peer starts slowly, so the test ignores what host 1 has logged up to this point.
            int before = net.log(1).length();
            net.cable(1, false);
            net.awaitRoutes(2, net.routesTo(3, 4));
            await().atMost(Netns.SOON)
                    .untilAsserted(() -> assertThat(net.onlink(1, "status"))
                            .contains("isolated  no other node is heard; keeping the routes of 3 peers"));
            assertThat(net.routes(1)).isEqualTo(net.routesTo(2, 3, 4));
            net.awaitMetrics(1, "onlink_members_guarded 3.0\n");
            net.awaitLog(1, "this host may be isolated");
            assertThat(net.log(1).substring(before)).doesNotContain("removing its routes");

            net.cable(1, true);
            net.awaitMesh(1, 2, 3, 4);
            await().atMost(Netns.SOON)
                    .untilAsserted(() -> assertThat(net.onlink(1, "status")).doesNotContain("isolated"));
        }
    }

    /**
     * A host whose own link is down must keep its route to its only peer. With no other peers to compare with, the host
     * must not mistake the failure of its own link for a failure of that peer.
     */
    @Test
    void hostWithItsLinkDownKeepsItsRoutes() throws IOException {
        try (Netns net = new Netns(2, work)) {
            net.agent(1, "--hold", "2s");
            net.agent(2, "--mass-departure-share", "100");
            net.awaitRoutes(1, net.routesTo(2));
            net.awaitRoutes(2, net.routesTo(1));
            net.ip(1, "link set eth0 down");
            // Host 2, whose link is up, removes its route to host 1. By then, host 1 has had enough time to remove its
            // route to host 2, which it must not do.
            net.awaitRoutes(2, net.routesTo());
            await().atMost(Netns.SOON)
                    .pollInterval(Duration.ofMillis(100))
                    .during(Duration.ofSeconds(5))
                    .untilAsserted(() -> assertThat(net.routes(1)).isEqualTo(net.routesTo(2)));
            assertThat(net.log(1)).doesNotContain("removing its routes");
            net.ip(1, "link set eth0 up");
            net.awaitRoutes(2, net.routesTo(1));
            assertThat(net.routes(1)).isEqualTo(net.routesTo(2));

            net.cable(2, false);
            net.awaitRoutes(1, net.routesTo());
            net.awaitLog(1, "removing its routes");
        }
    }
}
