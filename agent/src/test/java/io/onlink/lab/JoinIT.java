package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** These tests run {@code onlink init}, {@code invite} and {@code join} with real agents, on hosts without systemd. */
class JoinIT extends OnHosts {
    /** This is the route of type "unreachable" for the mesh's address range. {@code ip -N} prints that type as 7. */
    private static final String OVERLAY = "7 10.42.0.0/16 metric 4294967295\n";

    JoinIT() {
        super(2);
    }

    /**
     * Returns the shell command that runs {@code onlink} with the subcommand {@code command} on a test host. Added
     * flags give each test host its own files and name.
     */
    private String command(int host, String command) {
        String files = command.matches("invite|status|doctor")
                ? ""
                : " --key-file DIR/key --state-dir DIR --node-name h" + host;
        return ("ip netns exec " + net.ns(host) + " " + Netns.LAUNCHER + " " + command + " --run-dir DIR --config"
                        + " DIR/onlink.yaml" + files)
                .replace("DIR", net.dir(host).toString());
    }

    private static String shell(String command) {
        return Netns.ended("bash", "-c", command);
    }

    private Process agent(int host) throws Exception {
        return net.start(
                host,
                Netns.LAUNCHER,
                "agent",
                "--config",
                net.dir(host).resolve("onlink.yaml").toString());
    }

    @Test
    void invitedHostJoins() throws Exception {
        assertThat(shell(command(1, "init") + " --overlay-cidr 172.16.0.0/12 --subnet 172.16.1.0/24"))
                .isEqualTo(
                        "78: onlink: overlay-cidr: 172.16.0.0/12 contains 172.31.7.0/24, which this host already uses;"
                                + " choose another prefix. To offer a network of this host to the mesh, give --lan\n");
        assertThat(shell(command(1, "init") + " --overlay-cidr 10.42.0.0/16 --subnet 10.42.1.0/24"))
                .startsWith("0: ")
                .contains("ssh root@172.31.7.1 onlink invite");
        agent(1);
        net.awaitLog(1, "connected to the mesh");
        String join = command(1, "invite") + " | " + command(2, "join") + " --subnet 10.42.2.0/24";
        assertThat(shell(join))
                .containsPattern("^0: (note: the kernel cannot load the module wireguard.*\n)?created ")
                .contains("    onlink agent --config ");
        agent(2);
        net.awaitRoutes(1, OVERLAY + net.routesTo(2));
        await().atMost(Netns.SOON)
                .untilAsserted(() -> assertThat(net.onlink(2, "status")).contains("peer      h1  172.31.7.1"));
        // A second "onlink join" with the same flags would wait for a packet through the tunnel. That needs real
        // tunnels, so lab/scenarios/quickstart tests it. Here the second join adds --mtu, and must be refused.
        assertThat(shell(join + " --mtu 1400"))
                .startsWith("78: onlink: this host already has settings")
                .contains("mtu: ", ", not 1400");
        assertThat(net.ip(2, "-br -4 addr show dev mybr0")).contains("10.42.2.1/24");
    }

    @Test
    void seedWithANameIsNeverUnreachable() throws Exception {
        Path names = Files.writeString(Files.createDirectories(net.dir(1)).resolve("hosts"), "10.42.200.1 seed\n");
        net.environment("ONLINK_JAVA_OPTS", "-Djdk.net.hosts.file=" + names);
        net.ip(1, "route add default via 172.31.7.2");
        String flags = "--seed seed --subnet 10.42.1.0/24 --overlay-cidr 10.42.0.0/16 --overlay-unreachable true";
        net.start(1, net.agentCommand(1, flags.split(" ", -1)));
        net.awaitLog(1, "advertises");
        assertThat(net.log(1)).containsSubsequence("because it contains the seed 10.42.200.1", "advertises");
        assertThat(net.routes(1)).isEmpty();
    }

    @Test
    void joinRefusesToHideAnotherNetwork() throws Exception {
        assertThat(shell(command(1, "init") + " --overlay-cidr 10.42.0.0/16 --subnet 10.42.97.0/24"))
                .startsWith("0: ");
        agent(1);
        net.awaitLog(1, "connected to the mesh");
        net.ip(2, "route add 10.0.0.0/8 via 172.31.7.254");
        net.ip(2, "route add 10.42.96.0/20 via 172.31.7.254");
        String join = command(1, "invite") + " | " + command(2, "join");

        assertThat(shell(join)).startsWith("78: ").contains("contains 10.42.96.0/20", "--force");
        assertThat(shell(join + " --force")).startsWith("0: ");
        assertThat(shell(join)).as("a member may repeat it").startsWith("0: ");
        agent(2);
        String hidden = "hides a part of another route, to 10.42.96.0/20";
        net.awaitLog(2, hidden);
        assertThat(shell(command(2, "status"))).contains(hidden).doesNotContain("10.0.0.0/8");
        assertThat(shell(command(2, "doctor"))).contains(hidden);
    }

    @Test
    void hostsTakeTheirSubnetsWithoutATimer() throws Exception {
        assertThat(shell(command(1, "init") + " --overlay-cidr 10.42.0.0/16")).startsWith("0: ");
        agent(1);
        net.awaitLog(1, "connected to the mesh");
        assertThat(net.log(1)).contains("all hosts agree");
        assertThat(shell(command(1, "invite") + " | " + command(2, "join"))).startsWith("0: ");

        // A joining agent starts to use its subnet when all hosts agree that it may, or else after a timeout. On a busy
        // machine the timeout can come first, so the test retries. Each attempt ends by killing the agent and removing
        // the addresses of tunl0.
        await().atMost(Netns.SOON.multipliedBy(2)).untilAsserted(() -> {
            Process agent = agent(2);
            await().atMost(Netns.SOON)
                    .until(() -> net.ip(2, "-4 addr show dev tunl0").contains("10.42."));
            agent.destroyForcibly().waitFor();
            net.ip(2, "addr flush dev tunl0");
            assertThat(net.log(2)).contains("all hosts agree");
        });
    }

    @Test
    void overlayIsUnreachableBeforeThereIsASubnet() throws Exception {
        assertThat(shell(command(1, "init") + " --overlay-cidr 10.42.0.0/16 --seed 172.31.7.2"))
                .startsWith("0: ");
        Process agent = agent(1);
        net.awaitRoutes(1, OVERLAY);
        net.ip(1, "route flush proto 114");
        net.awaitRoutes(1, OVERLAY);
        agent.destroy();
        net.awaitLog(1, "stopped by a signal before this host had joined the mesh");
        net.stopAgents();
        assertThat(net.ended(1, Netns.LAUNCHER, "cleanup", "--config", net.dir(1) + "/onlink.yaml"))
                .startsWith("0: removed: 1 unreachable route\n");
        assertThat(net.routes(1)).isEmpty();

        agent(1);
        net.awaitRoutes(1, OVERLAY);
        net.awaitStatus(1, "subnet");
        // The service repeats this command only after the status 69.
        assertThat(net.ended(1, Netns.LAUNCHER, "network", "docker", "--config", net.dir(1) + "/onlink.yaml"))
                .startsWith("69: ")
                .contains("subnet");
        assertThat(net.onlink(1, "leave")).contains("no subnet yet");
        assertThat(net.routes(1)).isEmpty();
    }
}
