package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Faults that an operator meets; docs/internals/failures.md describes them. */
@Tag("slow")
class FaultsIT extends OnHosts {
    FaultsIT() {
        super(3);
    }

    private static void signal(Process process, String name) {
        Netns.run("kill", "-" + name, Long.toString(process.pid()));
    }

    /** Its kernel queues at most five connections, and each peer tries to connect every two seconds. */
    @Test
    void hungAgentCostsNoRoute() throws Exception {
        assertThat(net.ended(3, "sysctl", "-qw", "net.core.somaxconn=4")).startsWith("0: ");
        net.joinTunnels();
        Process[] agents = net.mesh(1, 2, 3);
        try (RouteWatch watch = new RouteWatch(net, 3)) {
            signal(agents[2], "STOP");
            net.awaitLog(1, "h3: its agent is silent, but its host answers through the tunnel; routes stay");
            net.awaitLog(2, "h3: its agent is silent, but its host answers through the tunnel; routes stay");
            await().atMost(Netns.SOON)
                    .pollInterval(Duration.ofMillis(100))
                    .during(Duration.ofSeconds(8))
                    .untilAsserted(() -> assertThat(net.log(1) + net.log(2)).doesNotContain("removing its routes"));
            signal(agents[2], "CONT");
            await().atMost(Netns.SOON).until(() -> net.metrics(1).contains("onlink_members{state=\"alive\"} 2.0\n"));
            await().atMost(Netns.SOON).until(() -> net.metrics(3).contains("onlink_members{state=\"alive\"} 2.0\n"));
            assertThat(net.log(3)).doesNotContain("is silent");
            assertThat(watch.changes()).isEmpty();
        }
    }

    @Test
    void lossInOneDirectionCostsNoRoute() throws Exception {
        net.mesh(1, 2, 3);
        try (RouteWatch watch = new RouteWatch(net, 3)) {
            // Packets from host 1 to host 2 are lost; all others arrive.
            net.ip(1, "neigh replace 172.31.7.2 lladdr 02:00:00:00:00:99 dev eth0 nud permanent");
            await().atMost(Netns.SOON)
                    .pollInterval(Duration.ofMillis(100))
                    .during(Duration.ofSeconds(8))
                    .untilAsserted(() -> assertThat(net.routes(1) + net.routes(2))
                            .isEqualTo(net.routesTo(2, 3) + net.routesTo(1, 3)));
            net.ip(1, "neigh del 172.31.7.2 dev eth0");
            await().atMost(Netns.SOON).until(() -> net.metrics(1).contains("onlink_members{state=\"alive\"} 2.0\n"));
            assertThat(watch.changes()).isEmpty();
        }
    }

    @Test
    void lostKernelNotificationsCauseAFullPass() throws Exception {
        Process[] agents = net.mesh(1, 2, 3);
        signal(agents[0], "STOP");
        Path batch = work.resolve("batch");
        String routes = IntStream.range(0, 40_000)
                .mapToObj(i -> "route add 100.64." + i / 256 + "." + i % 256 + "/32 dev eth0 proto static\n")
                .collect(Collectors.joining());
        Files.writeString(batch, routes + "route del 10.42.2.0/24\n");
        net.ip(1, "-batch " + batch);
        signal(agents[0], "CONT");
        net.awaitRoutes(1, net.routesTo(2, 3));
        await().atMost(Netns.SOON)
                .untilAsserted(() -> assertThat(net.metrics(1)).containsPattern("onlink_netlink_overruns_total [1-9]"));
    }

    @Test
    void fullDiskCostsNoRoute() throws Exception {
        Path state = Files.createDirectories(work.resolve("state"));
        Netns.run("mount", "-t", "tmpfs", "-o", "size=4k,nr_inodes=2", "tmpfs", state.toString());
        try {
            Files.write(state.resolve("full"), new byte[4096]);
            net.agent(2);
            Process agent = net.start(1, keepingStateIn(state));
            net.awaitRoutes(1, net.routesTo(2));
            net.awaitLog(1, "cannot write " + state + "/generation");
            net.awaitLog(1, "cannot write " + state + "/view");
            assertThat(net.metrics(1)).containsPattern("onlink_state_write_errors_total [1-9]");
            agent.destroyForcibly().waitFor();
        } finally {
            Netns.run("umount", "-l", state.toString());
        }
        for (String name : List.of("view", "places", "generation", "seniority", "before")) {
            Files.write(state.resolve(name), new byte[] {0, 0, 0, 'x', (byte) 0xff});
        }
        net.start(1, keepingStateIn(state));
        net.awaitLog(1, "/view: it is not an 'onlink view 1' file");
        await().atMost(Netns.SOON).until(() -> net.onlink(1, "status").contains("view      complete"));
        net.awaitRoutes(1, net.routesTo(2));
    }

    /** The file system is frozen, as for a snapshot: writers wait and cannot be killed. */
    @Test
    void hungDiskDelaysNoRoute() throws Exception {
        String disk = Files.createDirectories(net.dir(1)).toString();
        String image = work.resolve("disk").toString();
        Netns.run("truncate", "--size", "16M", image);
        Netns.run("mkfs.ext4", "-q", image);
        Netns.run("mount", "-o", "loop", image, disk);
        try {
            net.agent(1);
            net.awaitLog(1, "node h1 at 172.31.7.1 advertises [10.42.1.0/24]");
            // Unfreezes it even if this test is killed.
            Process thaw = new ProcessBuilder("sh", "-c", "sleep 150; fsfreeze --unfreeze " + disk).start();
            Netns.run("fsfreeze", "--freeze", disk);
            try {
                // The agent now tries to write its log and all of its state files.
                net.agent(2);
                net.agent(3);
                net.awaitMesh(1, 2, 3);
                net.ip(1, "link del tunl0");
                net.ip(1, "link add tunl0 type veth peer name tunl0-far");
                net.ip(1, "link set tunl0-far up");
                net.awaitMesh(1, 2, 3);
            } finally {
                thaw.destroy();
                Netns.run("fsfreeze", "--unfreeze", disk);
            }
            net.awaitLog(1, "added the route to 10.42.3.0/24 via 172.31.7.3");
            await().atMost(Netns.SOON)
                    .untilAsserted(() -> assertThat(net.dir(1).resolve("seniority"))
                            .content()
                            .matches("[1-9] 10.42.1.0/24 h1\n"));
            awaitNoted(1, 2);
        } finally {
            try {
                net.stopAgents();
            } finally {
                Netns.run("umount", "-l", disk);
            }
        }
    }

    /** The command of host 1's agent, with another state directory. */
    private String[] keepingStateIn(Path state) {
        String own = "--state-dir " + net.dir(1);
        String command = String.join(" ", net.agentCommand(1, flags(1, "--seed", "172.31.7.2")));
        return command.replace(own, "--state-dir " + state).split(" ", -1);
    }

    @Test
    void exhaustedDescriptorsCostNoRoute() throws Exception {
        net.agent(2);
        String limited =
                "ulimit -n 130; exec " + String.join(" ", net.agentCommand(1, flags(1, "--seed", "172.31.7.2")));
        net.start(1, "bash", "-c", limited);
        net.awaitMesh(1, 2);
        String open =
                "for i in $(seq 130); do exec {fd}<>/dev/tcp/127.0.0.1/5115 || break; done; echo open; sleep 3600";
        Process hog = net.start(1, "bash", "-c", open);
        net.awaitLog(1, "open");
        net.ip(1, "route del 10.42.2.0/24");
        net.awaitRoutes(1, net.routesTo(2));
        assertThat(net.routes(2)).isEqualTo(net.routesTo(1));
        hog.destroyForcibly().waitFor();
        await().atMost(Netns.SOON)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(net.metrics(1)).contains("onlink_tunnel_up 1.0\n"));
    }

    @Test
    void outOfMemoryCostsNoRoute() throws Exception {
        // HeapEater needs the module java.instrument, which the shipped Java does not have.
        net.environment("JAVA_HOME", System.getProperty("java.home"));
        Process[] agents = net.mesh(1, 2, 3);
        net.environment("JAVA_HOME", "");
        try (RouteWatch watch = new RouteWatch(net, 3)) {
            HeapEater.eat(agents[2], work);
            assertThat(agents[2].waitFor(Netns.SOON.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(agents[2].exitValue()).isEqualTo(3);
            net.agent(3);
            await().atMost(Netns.SOON)
                    .untilAsserted(() -> assertThat(net.onlink(3, "status"))
                            .contains("view      complete")
                            .contains("routes    2 of 2"));
            assertThat(watch.changes()).isEmpty();
        }
    }

    @Test
    void wrongTunnelSourceAddressIsReported() throws Exception {
        net.agent(2);
        net.ip(1, "addr add 172.31.7.101/24 dev eth0");
        net.agentAs(1, "172.31.7.101", "10.42.1.0/24");
        String said = "packets from tunl0 to the peer 172.31.7.2 have the source 172.31.7.1, not the node"
                + " IP: the peer's packet guard drops them";
        await().atMost(Netns.SOON)
                .untilAsserted(() -> assertThat(net.onlink(1, "status")).contains("host      " + said));
        assertThat(net.metrics(1)).contains("onlink_host_obstacles{kind=\"source\"} 1.0\n");
        net.ip(1, "route replace 172.31.7.0/24 dev eth0 proto kernel scope link src 172.31.7.101");
        net.ip(1, "link set tunl0 mtu 1400");
        await().atMost(Netns.SOON)
                .untilAsserted(() -> assertThat(net.onlink(1, "status")).doesNotContain(said));
    }
}
