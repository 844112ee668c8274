package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** These tests start real agents with nothing but a key, and a seed or a subnet. */
class DefaultsIT extends OnHosts {
    DefaultsIT() {
        super(3);
    }

    private Process start(int host, String flags) throws IOException {
        return net.start(host, net.agentCommand(host, ("--seed 172.31.7.1 " + flags).split(" ", 0)));
    }

    private String metricsOfHost1(int client) throws IOException {
        return net.ended(client, "curl", "-s", "-w", "%{http_code}", "http://172.31.7.1:5115/metrics");
    }

    @Test
    void seedIsEnoughAndOnlyMembersReadTheMetrics() throws Exception {
        start(1, "");
        start(2, "");
        await().until(() -> metricsOfHost1(2).endsWith("200"));
        assertThat(metricsOfHost1(1)).endsWith("200");
        assertThat(metricsOfHost1(3)).contains("onlink set http=node-ip:5115").endsWith("403");

        net.awaitLog(1, "wrote the rules that masquerade");
        assertThat(net.ip(1, "address show mybr0")).contains("inet 10.50.");
        assertThat(net.ip(1, "route show type unreachable")).contains("10.50.0.0/16");

        net.onlink(2, "leave");
        await().until(() -> metricsOfHost1(2).endsWith("403"));
    }

    @Test
    void firstStartRefusesADefaultRangeThatTheHostUses() throws Exception {
        net.ip(1, "address add 10.50.200.5/24 dev eth0");
        Netns.awaitEnd(start(1, ""), 78);
        assertThat(net.log(1)).contains("contains 10.50.200.0/24", "such as: --overlay-cidr 10.51.0.0/16");

        start(1, "--overlay-cidr 10.51.0.0/16");
        net.awaitLog(1, "advertises [10.51.");
    }

    @Test
    void rangeOfAnEarlierPeerStaysAndAMistypedOneIsRefused() throws Exception {
        net.joinTunnels();
        String wide = " --overlay-cidr 10.0.0.0/8";
        Process first = start(1, "--subnet 10.42.1.0/24" + wide);
        start(2, "--subnet 10.7.2.0/24" + wide);
        net.awaitLog(1, "added the route to 10.7.2.0/24");
        first.destroy();
        Netns.awaitEnd(first, 143);

        start(1, "--subnet 10.42.1.0/24");
        net.awaitStatus(1, "onlink set overlay-cidr=10.7.0.0/16,10.42.0.0/16");
        start(3, "--subnet 10.4.3.0/24" + wide);
        net.awaitStatus(3, "h1 has no route to this host, and says: its claim is refused");
        assertThat(net.routes(1)).contains("10.7.2.0/24").doesNotContain("10.4.3.0/24");
    }

    @Test
    void subnetOfAFormerPeerStaysUnreachableFromTheBootOn() throws Exception {
        Process first = net.agent(1);
        net.agent(2);
        net.awaitMesh(1, 2);
        net.onlink(2, "leave");
        net.awaitRoutes(1, "");
        assertThat(net.ip(1, "route show type unreachable")).contains("10.42.2.0/24");

        first.destroy();
        Netns.awaitEnd(first, 143);
        net.ip(1, "route flush proto 114");
        net.ip(1, "address flush dev tunl0");
        assertThat(net.ended(
                        1, Netns.LAUNCHER, "bridge", "--state-dir", net.dir(1).toString()))
                .startsWith("0: ");
        assertThat(net.ip(1, "route show type unreachable")).contains("10.42.2.0/24");
    }
}
