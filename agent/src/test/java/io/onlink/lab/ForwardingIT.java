package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * These tests check what a host forwards beside the mesh. Host 1 runs the agent. Host 2 is a neighbour on its NIC, and
 * sends everything through it. Host 3 is a machine in a second network of host 1, or a container.
 */
class ForwardingIT extends OnHosts {
    private static final String SERVER = "192.168.7.2";
    private static final String SERVER6 = "fd07::2";

    ForwardingIT() {
        super(3);
    }

    @BeforeEach
    void makeHost1TheGateway() throws IOException {
        shell(1, "sysctl -qw net.ipv4.ip_forward=0; ip address add fd01::1/64 dev eth0 nodad");
        shell(2, "ip address add fd01::2/64 dev eth0 nodad");
        shell(2, "ip route add default via 172.31.7.1; ip route add default via fd01::1");
        net.ip(3, "link del eth0");
    }

    private String shell(int host, String line) throws IOException {
        String result = net.ended(host, "sh", "-ec", line);
        assertThat(result).as(line).startsWith("0: ");
        return result.substring("0: ".length());
    }

    private void connectSecondNetwork() throws IOException {
        net.ip(1, "link add eth1 up type veth peer name eth0 netns " + net.ns(3));
        shell(1, "ip address add 192.168.7.1/24 dev eth1; ip address add fd07::1/64 dev eth1 nodad");
        shell(
                3,
                "ip link set eth0 up; ip address add 192.168.7.2/24 dev eth0; ip address add fd07::2/64 dev"
                        + " eth0 nodad");
        shell(3, "ip route add default via 192.168.7.1; ip route add default via fd07::1");
    }

    private boolean reaches(int host, String address) throws IOException {
        return net.ended(host, "ping", "-c1", "-W0.3", address).startsWith("0: ");
    }

    /** Sends until the status reports the drops, and returns the command that it advises. */
    private String awaitDrops(String family, String address) {
        Pattern note = Pattern.compile(
                "drops " + family + " packets from eth0 to its other networks(?s).*?: (sysctl \\S+ \\S+)");
        Matcher found = await().until(
                        () -> {
                            assertThat(reaches(2, address)).isFalse();
                            return note.matcher(net.onlink(1, "status"));
                        },
                        Matcher::find);
        return found.group(1);
    }

    @Test
    void hostRoutesBetweenItsNetworksOnlyOnRequest() throws Exception {
        Process agent = net.agent(1, "--subnet", "fd42:1::/64");
        net.awaitLog(1, "advertises");
        connectSecondNetwork();
        await().until(() -> shell(1, "nft list set inet onlink-transit outside").contains("eth1"));
        String ipv4 = awaitDrops("IPv4", SERVER);
        String ipv6 = awaitDrops("IPv6", SERVER6);

        agent.destroyForcibly().waitFor();
        assertThat(reaches(2, SERVER)).as("while no agent runs").isFalse();
        net.agent(1, "--subnet", "fd42:1::/64");
        net.awaitLog(1, "advertises", 2);

        shell(1, ipv4);
        await().until(() -> reaches(2, SERVER));
        assertThat(reaches(2, SERVER6)).isFalse();
        shell(1, ipv6);
        await().until(() -> reaches(2, SERVER6));
        assertThat(shell(1, "nft list tables")).doesNotContain("onlink-transit");
        assertThat(net.onlink(1, "status")).doesNotContain("its other networks");
    }

    @Test
    void tunnelPacketsFromAnotherNetworkNeedARouteBack() throws Exception {
        connectSecondNetwork();
        shell(1, "sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.eth1.rp_filter=0");
        shell(1, "nft 'table ip seen { chain in { type filter hook input priority -100; udp dport 5117 counter; }; }'");
        shell(3, "ip address add 172.31.7.2/32 dev lo; ip route add 172.31.7.1 via 192.168.7.1 src 172.31.7.2");
        shell(3, "sysctl -qw net.ipv4.conf.all.arp_announce=2");
        net.agent(1);
        net.awaitLog(1, "advertises");
        String forge = "bash -c 'echo forged >/dev/udp/172.31.7.1/5117'";

        shell(3, forge);
        net.awaitStatus(1, "drops tunnel packets on eth1");
        assertThat(shell(1, "nft list table ip seen")).contains("packets 0 ");

        net.ip(1, "route add 172.31.7.2 via " + SERVER);
        shell(3, forge);
        await().until(() -> shell(1, "nft list table ip seen").contains("packets 1 "));
    }

    @Test
    void ipipForAPrivateAddressDoesNotLeaveWithAPublicSource() throws Exception {
        connectSecondNetwork();
        net.ip(1, "address add 198.51.100.1/32 dev lo");
        shell(
                3,
                "nft 'table ip seen { chain in { type filter hook prerouting priority 0; ip protocol 4 counter; }; }'");
        net.ip(1, "route add default via " + SERVER);
        net.agent(1);
        net.awaitLog(1, "advertises");
        byte[] inner = Packets.udp("10.42.1.2", "10.42.2.2", "secret");

        assertThatThrownBy(
                        () -> Wire.send(net.ns(1), "10.9.0.2", List.of(Packets.in("198.51.100.1", "10.9.0.2", inner))))
                .isInstanceOf(ExecutionException.class);
        Wire.send(net.ns(1), "10.9.0.2", List.of(Packets.in("172.31.7.1", "10.9.0.2", inner)));
        Wire.send(net.ns(1), "203.0.113.2", List.of(Packets.in("198.51.100.1", "203.0.113.2", inner)));

        await().until(() -> shell(3, "nft list table ip seen").contains("packets 2 "));
    }

    @Test
    void linksThatForwardedBeforeKeepForwarding() throws Exception {
        connectSecondNetwork();
        shell(1, "sysctl -qw net.ipv4.conf.eth0.forwarding=1 net.ipv4.conf.eth1.forwarding=1");
        net.agent(1);
        net.awaitLog(1, "advertises");
        assertThat(shell(1, "sysctl -n net.ipv4.ip_forward")).isEqualTo("2\n");
        assertThat(reaches(2, SERVER)).isTrue();
    }

    @Test
    void subnetBehindALinkOfTheUserIsRouted() throws Exception {
        connectSecondNetwork();
        net.agentAs(1, "172.31.7.1", "192.168.7.0/24");
        net.awaitLog(1, "advertises");
        assertThat(reaches(2, SERVER)).isTrue();
    }

    @Test
    void cleanupLeavesTheForwardingThatAnotherProgramHasAskedFor() throws Exception {
        connectSecondNetwork();
        Process agent = net.agent(1);
        net.awaitLog(1, "advertises");
        agent.destroyForcibly().waitFor();
        shell(1, "sysctl -qw net.ipv4.ip_forward=1");

        assertThat(shell(1, Netns.LAUNCHER + " cleanup --state-dir " + net.dir(1)))
                .contains("kept: forwarding, because net.ipv4.ip_forward is 1");
        assertThat(reaches(2, SERVER)).isTrue();
    }

    @Test
    void neighbourReachesAMasqueradedContainerOnlyThroughAPublishedAddress() throws Exception {
        shell(1, "sysctl -qw net.ipv4.ip_forward=1");
        net.agent(1, "--bridge", "mybr0", "--masquerade", "--overlay-cidr", "10.42.0.0/16");
        net.awaitLog(1, "wrote the rules that masquerade");
        net.ip(1, "link add box up master mybr0 type veth peer name eth0 netns " + net.ns(3));
        shell(3, "ip link set eth0 up; ip address add 10.42.1.2/24 dev eth0; ip route add default via 10.42.1.1");
        shell(
                1,
                "nft 'table ip user { chain ports { type nat hook prerouting priority -100;"
                        + " ip daddr 198.51.100.1 dnat to 10.42.1.2; }; }'");

        await().until(() -> reaches(3, "172.31.7.2"));
        assertThat(reaches(2, "198.51.100.1")).isTrue();
        assertThat(reaches(2, "10.42.1.2")).isFalse();
    }

    @Test
    void onlyDockersPolicyIsOverriddenByDefault() throws Exception {
        shell(1, "iptables -P FORWARD DROP");
        net.agent(1);
        net.agent(2);
        net.awaitStatus(1, "onlink set forward-rules=true");
        assertThat(shell(1, "iptables -S")).doesNotContain("ONLINK");

        shell(1, "iptables -N DOCKER-USER");
        await().until(() -> shell(1, "iptables -S").contains("-A ONLINK-FORWARD -i tunl0 -j ACCEPT"));
        await().until(() -> !net.onlink(1, "status").contains("forward-rules"));

        shell(1, "iptables -X DOCKER-USER");
        await().until(() -> !shell(1, "iptables -S").contains("ONLINK"));
    }
}
