package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code onlink leave} and {@code onlink cleanup} remove what Onlink added, and nothing else. */
class CleanupIT extends OnHosts {
    CleanupIT() {
        super(2);
    }

    /** Returns the IPv4 addresses of a link on host 1, one per line. */
    private String addresses(String link) {
        return net.ip(1, "-4 -o addr show dev " + link).replaceAll("(?m)^.* inet ([0-9./]+) .*$", "$1");
    }

    private String cleanup() throws Exception {
        return net.ended(1, Netns.LAUNCHER, "cleanup");
    }

    @Test
    void cleanupRemovesOnlyWhatTheAgentAdded() throws Exception {
        net.ended(1, "sysctl", "-qw", "net.ipv4.ip_forward=0");
        net.ip(1, "addr add 10.42.77.0/32 dev tunl0");
        net.ip(1, "route add 10.77.0.0/24 dev eth0 proto static");
        net.ip(1, "nexthop add id 5 dev eth0");
        String[] flags = {"--node-ip", "172.31.7.1", "--subnet", "10.42.1.0/24", "--bridge", "mybr0"};
        Process agent = net.start(1, net.agentCommand(1, flags));
        net.agent(2);
        net.awaitLog(1, "added the route to 10.42.2.0/24 via 172.31.7.2");
        agent.destroyForcibly().waitFor();
        assertThat(addresses("tunl0")).isEqualTo("10.42.77.0/32\n10.42.1.0/32\n");

        assertThat(cleanup()).isEqualTo("""
                0: removed: 1 route, 1 unreachable route, 2 addresses, the packet guard
                restored: sysctl -w net.ipv4.ip_forward=0
                """);
        assertThat(net.ip(1, "route show proto 114")).isEmpty();
        assertThat(net.ip(1, "nexthop show proto 114")).isEmpty();
        assertThat(addresses("tunl0")).isEqualTo("10.42.77.0/32\n");
        assertThat(addresses("mybr0")).isEmpty();
        assertThat(net.ip(1, "route show proto static")).contains("10.77.0.0/24 dev eth0");
        assertThat(net.ip(1, "nexthop show")).contains("id 5 dev eth0");
        assertThat(net.ip(1, "-br link show tunl0")).contains("UP");
        assertThat(cleanup()).isEqualTo("0: no routes or addresses to remove\n");
    }

    @Test
    void cleanupKeepsABridgeWithIpv6Addresses() throws Exception {
        Process agent = net.start(
                1, net.agentCommand(1, "--node-ip", "172.31.7.1", "--subnet", "10.42.1.0/24", "--bridge", "mybr0"));
        net.awaitLog(1, "advertises");
        agent.destroyForcibly().waitFor();
        net.ip(1, "-6 addr add 2001:db8::1/64 dev mybr0");
        String[] cleanup = {Netns.LAUNCHER, "cleanup", "--state-dir", net.dir(1).toString()};
        assertThat(net.ended(1, cleanup))
                .startsWith("0: ")
                .contains("kept: mybr0, because the address 2001:db8:0:0:0:0:0:1/64 depends on it");
        assertThat(net.ip(1, "-6 addr show dev mybr0")).contains("2001:db8::1/64");
        net.ip(1, "-6 addr del 2001:db8::1/64 dev mybr0");
        assertThat(net.ended(1, cleanup)).contains("removed: mybr0");
    }

    /** Returns the addresses, routes, kernel settings and packet filters of host 1 as text. */
    private String everything() throws Exception {
        StringBuilder all = new StringBuilder();
        for (String what : List.of("-4 addr", "-4 route show table all", "rule", "nexthop")) {
            all.append("ip ").append(what).append('\n').append(net.ip(1, what));
        }
        return all.append(net.ended(1, "sh", "-c", "sysctl -a 2>/dev/null | grep ^net.ipv4.conf | sort"))
                .append(net.ended(1, "sysctl", "net.ipv4.ip_forward"))
                .append(net.ended(1, "nft", "list", "ruleset"))
                .toString();
    }

    @Test
    void cleanupRestoresTheHost() throws Exception {
        net.ended(1, "sysctl", "-qw", "net.ipv4.ip_forward=0");
        net.ended(1, "sysctl", "-qw", "net.ipv4.conf.all.accept_redirects=0");
        net.ended(1, "sysctl", "-qw", "net.ipv4.conf.eth0.forwarding=1");
        net.ip(1, "route add 10.78.0.0/24 via 172.31.7.2");
        String before = everything();

        String[] flags = {"--node-ip", "172.31.7.1", "--subnet", "10.42.1.0/24", "--bridge", "mybr0"};
        Process agent = net.start(1, net.agentCommand(1, flags));
        net.agent(2);
        net.awaitLog(1, "added the route to 10.42.2.0/24");
        agent.destroyForcibly().waitFor();
        // An agent records the host's original state, so that "onlink cleanup" can restore it. The restarted agent must
        // not mistake the changes that the killed agent made for that original state.
        Process again = net.start(1, net.agentCommand(1, flags));
        await().atMost(Netns.SOON).until(() -> net.logged(1, "connected to the mesh") == 2);
        again.destroyForcibly().waitFor();
        assertThat(everything()).isNotEqualTo(before);

        assertThat(net.ended(
                        1, Netns.LAUNCHER, "cleanup", "--state-dir", net.dir(1).toString()))
                .isEqualTo("""
                        0: removed: 1 route, 1 unreachable route, 2 addresses, the packet guard
                        removed: mybr0
                        restored: sysctl -w net.ipv4.ip_forward=0
                        restored: sysctl -w net.ipv4.conf.all.accept_redirects=0
                        restored: sysctl -w net.ipv4.conf.eth0.forwarding=1
                        """);
        assertThat(everything()).isEqualTo(before);
        assertThat(net.dir(1).resolve("before")).doesNotExist();
    }

    @Test
    void cleanupCanBeRepeatedAfterAFailure() throws Exception {
        net.ended(1, "sysctl", "-qw", "net.ipv4.ip_forward=0");
        Process agent = net.agent(1);
        net.awaitLog(1, "advertises [10.42.1.0/24]");
        agent.destroyForcibly().waitFor();
        String cleanup = Netns.LAUNCHER + " cleanup --state-dir " + net.dir(1);
        String fixed = "mount --bind /proc/sys /proc/sys; mount -o remount,bind,ro /proc/sys; exec " + cleanup;
        assertThat(net.ended(1, "unshare", "-m", "sh", "-c", fixed))
                .startsWith("69: ")
                .contains("not restored: sysctl -w net.ipv4.ip_forward=0 (");
        assertThat(net.ended(1, "sysctl", "-n", "net.ipv4.ip_forward")).isEqualTo("0: 2\n");
        assertThat(net.ended(1, cleanup.split(" ", -1)))
                .startsWith("0: ")
                .contains("restored: sysctl -w net.ipv4.ip_forward=0\n");
        assertThat(net.ended(1, "sysctl", "-n", "net.ipv4.ip_forward")).isEqualTo("0: 0\n");
    }

    @Test
    void cleanupWithoutRootExplainsIt() throws Exception {
        Process agent = net.agent(1);
        net.awaitLog(1, "advertises [10.42.1.0/24]");
        agent.destroyForcibly().waitFor();
        String limited = "setpriv --bounding-set -net_admin --inh-caps -net_admin " + Netns.LAUNCHER + " cleanup";
        assertThat(net.ended(1, limited.split(" ", -1)))
                .startsWith("77: onlink: this process lacks CAP_NET_ADMIN; grant that capability");
    }

    /**
     * After {@code onlink leave}, the agent must exit with status 0 even if it could not remove its tunnel address.
     * Otherwise systemd would restart the agent, and the host would join again.
     */
    @Test
    void leaveReportsWhatItCannotRemove() throws Exception {
        Process agent = net.agent(1);
        net.awaitLog(1, "advertises [10.42.1.0/24]");
        net.ip(1, "route add 10.99.0.0/24 via 172.31.7.2 dev tunl0 proto static onlink");
        assertThat(net.ended(1, Netns.LAUNCHER, "leave", "--run-dir", net.dir(1).toString()))
                .startsWith("69: onlink: left the mesh, but could not remove everything from this host: ip address del"
                        + " 10.42.1.0/32 dev tunl0: EBUSY, the foreign route 10.99.0.0/24")
                .endsWith("; delete that route first. Fix that, then run 'onlink cleanup'\n");
        Netns.awaitEnd(agent, 0);
        assertThat(net.ip(1, "route show proto static")).contains("10.99.0.0/24");
    }

    @Test
    void leaveKeepsAddressesOfOtherPrograms() throws Exception {
        Process agent = net.agent(1);
        net.awaitLog(1, "advertises [10.42.1.0/24]");
        net.onlink(1, "leave");
        Netns.awaitEnd(agent, 0);
        assertThat(addresses("tunl0")).isEmpty();

        net.ip(1, "addr add 10.42.1.0/32 dev tunl0");
        Process again = net.start(
                1, net.agentCommand(1, "--node-ip", "172.31.7.1", "--subnet", "10.42.1.0/24", "--bridge", "mybr0"));
        net.awaitLog(1, "ip link set mybr0 up");
        net.awaitLog(1, "advertises [10.42.1.0/24]", 2);
        net.onlink(1, "leave");
        Netns.awaitEnd(again, 0);
        assertThat(addresses("tunl0")).isEqualTo("10.42.1.0/32\n");
    }
}
