package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.NodeStateFile;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/**
 * In these tests, two hosts advertise the same subnet. In some tests, a grant (a certificate that the mesh's authority
 * has signed) decides which host may use the subnet.
 */
class ClaimIT extends OnHosts {
    private static final String STOLEN = """
            10.42.2.0/24 via 172.31.7.3 dev tunl0 onlink
            10.42.3.0/24 via 172.31.7.3 dev tunl0 onlink
            """;

    ClaimIT() {
        super(3);
    }

    private String log(int host) {
        return "host " + host + ", whose agent says:\n" + net.log(host);
    }

    private void awaitStatus(int host, String line) {
        await().atMost(Netns.SOON)
                .untilAsserted(() -> assertThat(net.onlink(host, "status"))
                        .as(() -> log(host))
                        .contains(line + "\n"));
    }

    /**
     * Signs a grant, which is a certificate that permits host N to advertise 10.42.N.0/24. Returns the flag that passes
     * the grant to the agent.
     */
    private String grant(int host) throws IOException {
        String text = Netns.onlink(
                "authority",
                "sign",
                work.resolve("ca").toString(),
                "--name=h" + host,
                "--node-ip=172.31.7." + host,
                "--subnet=10.42." + host + ".0/24");
        return "--grant=" + Files.writeString(work.resolve("h" + host + ".grant"), text);
    }

    @Test
    void olderClaimKeepsTheSubnet() throws Exception {
        net.agent(1);
        net.agent(3, "--subnet", "10.42.2.0/24");
        net.awaitRoutes(1, STOLEN);
        awaitStatus(3, "view      complete");
        net.agent(2);
        String refused = "refused   h2: 10.42.2.0/24 overlaps 10.42.2.0/24, which h3 claimed first";
        awaitStatus(1, refused);
        awaitStatus(2, refused + "; no host routes to this one, choose another --subnet");
        awaitStatus(3, refused);
        assertThat(net.routes(1)).isEqualTo(STOLEN);
    }

    private String renumber(int host) throws IOException {
        return net.ended(
                host, Netns.LAUNCHER, "renumber", "--run-dir", net.dir(host).toString());
    }

    /**
     * Hosts 1 and 2 have the same subnet, as if they had chosen it while disconnected. Host 2 has a state file that
     * records its use of access rules, and this file must survive {@code onlink renumber}, which picks a new subnet.
     * Host 3 had the same subnet too, and starts as if its agent had been stopped in the middle of an earlier
     * {@code onlink renumber}.
     */
    @Test
    void automaticSubnetsDifferAfterRenumbering() throws Exception {
        for (int host = 1; host <= 2; host++) {
            Process alone =
                    net.start(host, net.agentCommand(host, "--node-ip=172.31.7." + host, "--subnet=10.42.9.0/24"));
            net.awaitLog(host, "connected to the mesh");
            alone.destroyForcibly().waitFor();
            Files.writeString(net.dir(host).resolve("seniority"), host + " 10.42.9.0/24 h" + host + "\n");
        }
        Files.writeString(net.dir(2).resolve("access"), "");
        net.ip(3, "addr add 10.42.9.0/32 dev tunl0");
        new NodeStateFile(net.dir(3), new NodeName("h3")).surrender();
        for (int host = 1; host <= 3; host++) {
            net.start(
                    host,
                    net.agentCommand(
                            host,
                            "--node-ip=172.31.7." + host,
                            "--subnet=auto",
                            "--overlay-cidr=10.42.8.0/22",
                            host == 2 ? "--access=enforce" : "--access=off",
                            "--seed=172.31.7.1,172.31.7.2,172.31.7.3"));
        }
        awaitStatus(1, "subnet    10.42.9.0/24 (auto)");
        awaitStatus(
                2,
                "refused   h2: 10.42.9.0/24 overlaps 10.42.9.0/24, which h1 claimed first; no host routes to this one, run"
                        + " 'onlink renumber' to choose another one");
        assertThat(renumber(1)).contains("0: ", "no other host has the subnet 10.42.9.0/24; this host keeps it");
        assertThat(renumber(2)).contains("0: ", "this host chooses another subnet now");
        await().untilAsserted(() ->
                assertThat(net.ip(1, "route show proto 114 type unicast")).hasLineCount(2));
        assertThat(net.routes(1)).contains(" via 172.31.7.2 dev", " via 172.31.7.3 dev");
        assertThat(net.ip(2, "-o -4 addr show dev tunl0")).doesNotContain("10.42.9.0");
        awaitStatus(2, "the access rules of the last run were missing when this agent started");
    }

    @Test
    void claimBeyondItsGrantGetsNoRoute() throws Exception {
        Netns.onlink("authority", "init", work.resolve("ca").toString());
        String authority = "--authority=" + work.resolve("ca/authority.pub");
        net.agent(1, authority, grant(1));
        net.agent(3, grant(3), "--subnet", "10.42.2.0/24");
        awaitStatus(1, "refused   h3: the grant is for [10.42.3.0/24], not 10.42.2.0/24");
        assertThat(net.routes(1)).isEmpty();
        net.agent(2, authority, grant(2));
        net.awaitRoutes(1, net.routesTo(2));
        net.awaitRoutes(2, net.routesTo(1));
        net.awaitMetrics(1, "onlink_claims_rejected{reason=\"grant_exceeded\"} 1.0\n");
        assertThat(net.log(1).lines().filter(line -> line.contains("claim of h3 refused")))
                .as("each refusal is logged once")
                .hasSize(1);
    }

    @Test
    void agentWithWrongGrantDoesNotStart() throws Exception {
        Netns.onlink("authority", "init", work.resolve("ca").toString());
        String authority = "--authority=" + work.resolve("ca/authority.pub");
        Process agent = net.agent(1, authority, grant(2));
        Netns.awaitEnd(agent, 78);
        assertThat(net.log(1)).contains("h2.grant: the grant is for node h2; create a grant for this node");
        agent = net.agent(1, authority);
        Netns.awaitEnd(agent, 78);
    }

    @Test
    void subnetThatContainsALocalNetworkIsRefused() throws Exception {
        net.agent(1);
        net.agent(2);
        net.awaitRoutes(1, net.routesTo(2));
        net.ip(1, "addr add 10.42.2.77/25 dev eth0");
        net.awaitRoutes(1, "");
        net.ip(1, "addr del 10.42.2.77/25 dev eth0");
        net.awaitRoutes(1, net.routesTo(2));
        net.ip(1, "route add default via 10.42.2.254 dev eth0 onlink");
        net.awaitRoutes(1, "");
        awaitStatus(1, "refused   h2: 10.42.2.0/24 contains 10.42.2.254, which is this host, a gateway or a seed");
        net.ip(1, "route del default");
        net.awaitRoutes(1, net.routesTo(2));
    }
}
