package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.state.PeerCacheFile;
import org.junit.jupiter.api.Test;

/** These tests run each real agent in its own network namespace, and check the kernel's routing tables. */
class MeshIT extends OnHosts {
    MeshIT() {
        super(3);
    }

    @Test
    void meshRepairsRoutesAndFollowsALeave() throws Exception {
        Process[] agents = net.mesh(1, 2, 3);
        assertThat(net.ip(1, "-br -4 addr show dev tunl0")).contains("10.42.1.0/32");
        net.awaitStatus(1, "routes    2 of 2", "peer      h2  172.31.7.2");

        net.ip(1, "route del 10.42.2.0/24");
        net.awaitRoutes(1, net.routesTo(2, 3));
        net.ip(1, "link set tunl0 down");
        net.awaitRoutes(1, net.routesTo(2, 3));
        net.ip(1, "addr flush dev tunl0");
        net.awaitRoutes(1, net.routesTo(2, 3));

        net.onlink(3, "leave");
        Netns.awaitEnd(agents[2], 0);
        assertThat(net.routes(3)).isEmpty();
        assertThat(PeerCacheFile.read(net.dir(3)))
                .as("peers that the next run would route to")
                .isEmpty();
        assertThat(net.dir(3).resolve("seniority")).hasContent("0\n");
        net.awaitRoutes(1, net.routesTo(2));
        net.awaitRoutes(2, net.routesTo(1));
    }

    @Test
    void stoppedAgentKeepsRoutesUnlessToldToLeave() throws Exception {
        // If a peer's agent has stopped and its host answers probes only outside the tunnel, the routes to that peer
        // expire after the --hold time. One hour ensures that they outlast this test.
        Process stays = net.agent(1, "--hold", "1h");
        Process leaves = net.agent(2, "--on-stop", "leave");
        net.agent(3, "--hold", "1h");
        net.awaitMesh(1, 2, 3);

        leaves.destroy();
        Netns.awaitEnd(leaves, 143);
        net.awaitRoutes(1, net.routesTo(3));
        net.awaitRoutes(3, net.routesTo(1));
        assertThat(net.routes(2)).isEqualTo(net.routesTo(1, 3));

        stays.destroy();
        Netns.awaitEnd(stays, 143);
        net.awaitLog(3, "h1: its agent is silent, and its host answers, but not through the tunnel");
        assertThat(net.routes(1)).isEqualTo(net.routesTo(3));
        assertThat(net.routes(3)).isEqualTo(net.routesTo(1));
    }
}
