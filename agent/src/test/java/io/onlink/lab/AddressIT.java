package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** These tests cover reboots, DNS servers that do not answer, and changes of a node's address. */
@Tag("slow")
class AddressIT extends OnHosts {
    AddressIT() {
        super(3);
    }

    /** Simulates a reboot by recreating the host's tunl0, which removes that link's addresses and routes. */
    private void reboot(int host) {
        net.ip(host, "link del tunl0");
        net.ip(host, "link add tunl0 type veth peer name tunl0-far");
        net.ip(host, "link set tunl0-far up");
        assertThat(net.routes(host)).isEmpty();
    }

    /**
     * Waits until host 1 has joined host 2. Before it has joined, host 1's agent would react to a change of its IP
     * address by adopting the new address, and not by exiting.
     */
    private void awaitJoined() {
        net.awaitMesh(1, 2);
        await().atMost(Netns.SOON).until(() -> net.onlink(1, "status").contains("view      complete"));
    }

    private void awaitStop(Process agent, String reason) throws Exception {
        assertThat(agent.waitFor(60, TimeUnit.SECONDS)).as(() -> net.log(1)).isTrue();
        assertThat(agent.exitValue()).isEqualTo(69);
        assertThat(net.log(1)).contains(reason);
    }

    @Test
    void hostRebootsWhileAllSeedsAreDown() throws Exception {
        Process seed = net.start(1, net.agentCommand(1, flags(1, "--seed", "172.31.7.1")));
        net.start(2, net.agentCommand(2, flags(2, "--seed", "172.31.7.1", "--hold", "1h")));
        Process last = net.start(3, net.agentCommand(3, flags(3, "--seed", "172.31.7.1")));
        net.awaitMesh(1, 2, 3);
        byte[] whole = awaitNoted(3, 2);
        seed.destroyForcibly().waitFor();
        last.destroyForcibly().waitFor();
        reboot(3);
        Process second = net.start(3, net.agentCommand(3, flags(3, "--seed", "172.31.7.1")));
        net.awaitLog(3, "routing to the peers of the previous run until another host answers; peers: 2");
        net.awaitRoutes(3, net.routesTo(1, 2));
        await().atMost(Netns.SOON).until(() -> net.onlink(3, "status").contains("view      complete"));
        assertThat(net.routes(2)).isEqualTo(net.routesTo(1, 3));

        second.destroyForcibly().waitFor();
        // Host 3 may have dropped the dead host 1 from its file of saved peers, so the test restores the earlier file.
        Files.write(net.dir(3).resolve("view"), whole);
        net.cable(3, false);
        reboot(3);
        net.start(3, net.agentCommand(3, flags(3, "--seed", "172.31.7.1")));
        net.awaitRoutes(3, net.routesTo(1, 2));
        assertThat(net.onlink(3, "status"))
                .contains("cached    2 of the peers are from the previous run and not confirmed yet");
        assertThat(net.metrics(3)).contains("onlink_members_remembered 2.0\n");
    }

    /** A host reboots without DNS after a power failure at a site that reaches its DNS server only through the mesh. */
    @Test
    void hostRebootsWithoutNameService() throws Exception {
        net.agent(1);
        net.agent(2);
        Path names = Files.writeString(work.resolve("hosts"), "172.31.7.2 seed.test\n");
        Process last = net.start(3, knowing(names, 3));
        net.awaitMesh(1, 2, 3);
        awaitNoted(3, 2);
        last.destroyForcibly().waitFor();
        reboot(3);
        Files.writeString(names, "");
        Process agent = net.start(3, knowing(names, 3));
        net.awaitLog(3, "node IP 172.31.7.3 detected by the route to 172.31.7.");
        net.awaitRoutes(3, net.routesTo(1, 2));

        net.ip(3, "addr add 172.31.7.77/24 dev eth0");
        net.ip(3, "addr del 172.31.7.3/24 dev eth0");
        net.ip(3, "addr replace 172.31.7.77/24 dev eth0");
        assertThat(agent.waitFor(60, TimeUnit.SECONDS)).as(net.log(3)).isTrue();
        assertThat(agent.exitValue()).isEqualTo(69);
        net.start(3, knowing(names, 3));
        net.awaitRoutes(2, net.routesTo(1) + "10.42.3.0/24 via 172.31.7.77 dev tunl0 onlink\n");
    }

    @Test
    void agentStopsWhenItsNodeIpChanges() throws Exception {
        net.agent(2);
        String[] found = {"--subnet", "10.42.1.0/24", "--seed", "172.31.7.2"};
        Process agent = net.start(1, net.agentCommand(1, found));
        awaitJoined();
        net.ip(1, "addr add 172.31.7.77/24 dev eth0");
        net.ip(1, "addr del 172.31.7.1/24 dev eth0");
        net.ip(1, "addr replace 172.31.7.77/24 dev eth0");
        awaitStop(agent, "the node IP changed from 172.31.7.1 to 172.31.7.77; stopping");
        net.start(1, net.agentCommand(1, found));
        net.awaitRoutes(2, "10.42.1.0/24 via 172.31.7.77 dev tunl0 onlink\n");
    }

    /**
     * Returns the command line of an agent whose only seed (peer to join through) is the DNS name seed.test. The file
     * {@code names} serves as the agent's /etc/hosts.
     */
    private String[] knowing(Path names, int host) throws Exception {
        Path resolver = Files.writeString(
                work.resolve("resolv.conf"), "nameserver 172.31.7.200\noptions timeout:1 attempts:1\n");
        String[] found = {"--subnet", "10.42." + host + ".0/24", "--seed", "seed.test"};
        String inside = "mount --bind " + names + " /etc/hosts; mount --bind " + resolver + " /etc/resolv.conf; exec "
                + String.join(" ", net.agentCommand(host, found));
        return new String[] {"unshare", "-m", "bash", "-c", inside};
    }

    @Test
    void changedNodeIpIsNoticedWithoutNameService() throws Exception {
        net.agent(2);
        Path names = Files.writeString(work.resolve("hosts"), "172.31.7.2 seed.test\n");
        net.environment("ONLINK_JAVA_OPTS", "-Dsun.net.inetaddr.ttl=0");
        Process agent = net.start(1, knowing(names, 1));
        awaitJoined();
        Files.writeString(names, "");
        net.ip(1, "addr add 172.31.7.77/24 dev eth0");
        net.ip(1, "addr del 172.31.7.1/24 dev eth0");
        net.ip(1, "addr replace 172.31.7.77/24 dev eth0");
        awaitStop(agent, "the node IP changed from 172.31.7.1 to 172.31.7.77; stopping");
    }

    /**
     * While the new host's eth0 has no address, its route to the seed (the peer to join through) uses eth1. Once eth0
     * has its address, the seed can reach both addresses of the new host.
     */
    @ParameterizedTest
    @ValueSource(strings = {"10.42.1.0/24", "auto"})
    void newHostFollowsALateRouteToItsSeed(String subnet) throws Exception {
        net.agent(2);
        net.ip(1, "link add eth1 type veth peer name eth1-far");
        net.ip(1, "link set eth1-far up");
        net.ip(1, "link set eth1 up");
        net.ip(1, "addr add 192.0.2.5/24 dev eth1");
        net.ip(1, "route add default via 192.0.2.1 dev eth1");
        net.ip(1, "addr del 172.31.7.1/24 dev eth0");
        net.ip(2, "route add 192.0.2.5 via 172.31.7.1");
        net.start(1, net.agentCommand(1, "--subnet", subnet, "--overlay-cidr", "10.42.1.0/24", "--seed", "172.31.7.2"));
        net.awaitLog(1, "node IP 192.0.2.5 detected by the route to the seed 172.31.7.2:5114");
        net.ip(1, "addr add 172.31.7.1/24 dev eth0");
        net.awaitRoutes(2, net.routesTo(1));
    }

    @Test
    void stoppedAgentHasSavedItsPeers() throws Exception {
        net.agent(2);
        Process agent = net.start(1, net.agentCommand(1, flags(1, "--seed", "172.31.7.2")));
        awaitJoined();
        agent.destroy();
        Netns.awaitEnd(agent, 143);
        assertThat(net.dir(1).resolve("view")).exists();
    }

    @Test
    void numericSeedsNeedNoNameService() throws Exception {
        // No host has the address 172.31.7.200, so any packet for it must be a DNS query.
        Path resolver = Files.writeString(work.resolve("resolv.conf"), "nameserver 172.31.7.200\n");
        for (int host = 1; host <= 3; host++) {
            String seeds = "172.31.7.1,172.31.7.2,172.31.7.3";
            String inside = "mount --bind " + resolver + " /etc/resolv.conf; exec "
                    + String.join(" ", net.agentCommand(host, flags(host, "--seed", seeds)));
            net.start(host, "unshare", "-m", "bash", "-c", inside);
        }
        net.awaitMesh(1, 2, 3);
        for (int host = 1; host <= 3; host++) {
            assertThat(net.ip(host, "neigh show 172.31.7.200"))
                    .as("a name was looked up")
                    .isEmpty();
        }
    }

    @Test
    void replacedUnderlayAddressCostsNoRoute() throws Exception {
        net.mesh(1, 2, 3);
        try (RouteWatch watch = new RouteWatch(net, 3)) {
            net.ip(1, "addr del 172.31.7.1/24 dev eth0");
            net.ip(1, "addr add 172.31.7.1/24 dev eth0");
            await().atMost(Netns.SOON)
                    .pollInterval(Duration.ofMillis(100))
                    .during(Duration.ofSeconds(6))
                    .untilAsserted(() -> assertThat(net.routes(1)).isEqualTo(net.routesTo(2, 3)));
            // When eth0's address is deleted and added again, only its connected and local routes change. The mesh
            // routes (10.42.x.x) must stay.
            assertThat(watch.changes()).noneMatch(line -> line.contains("10.42."));
        }
    }
}
