package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** These tests check the guard, which is the nftables filter for tunnel traffic that real agents install. */
class GuardIT extends OnHosts {
    GuardIT() {
        super(2);
    }

    private String nft(String... words) throws Exception {
        String[] command = new String[words.length + 1];
        command[0] = "nft";
        System.arraycopy(words, 0, command, 1, words.length);
        String ended = net.ended(1, command);
        assertThat(ended).startsWith("0: ");
        return ended.substring(3);
    }

    @Test
    void changedGuardIsRestoredAtOnce() throws Exception {
        net.agent(1, "--resync", "1h");
        net.agent(2);
        net.awaitRoutes(1, net.routesTo(2));
        net.awaitLog(1, "the packet guard uses nftables");
        assertThat(nft("list", "map", "ip", "onlink", "senders"))
                .contains("elements = { 172.31.7.2 : jump from-172.31.7.2 }");
        String guard = table();
        for (String harm :
                List.of("flush ruleset", "flush chain ip onlink inner", "flush chain ip onlink from-172.31.7.2")) {
            nft(harm.split(" ", -1));
            long harmed = System.nanoTime();
            await(harm)
                    .atMost(Netns.SOON)
                    .pollInterval(Duration.ofMillis(20))
                    .untilAsserted(() -> assertThat(table()).isEqualTo(guard));
            System.out.printf("measured guard back after %s: %d ms%n", harm, (System.nanoTime() - harmed) / 1_000_000);
        }
        net.awaitMetrics(1, "onlink_guard_repairs_total 3.0");
        assertThat(net.metrics(1))
                .contains("onlink_guard_active{backend=\"nftables\"} 1.0")
                .contains("onlink_guard_active{backend=\"tc\"} 0.0")
                .contains("onlink_guard_dropped_packets_total{reason=\"stranger\"} 0.0")
                .contains("onlink_peer_receive_packets_total{peer=\"h2\"} 0.0")
                .contains("onlink_peer_series_limited 0.0");
        net.awaitStatus(1, "filter    nftables\n");
        net.awaitLog(1, "the packet guard; restored it", 3);
        assertThat(net.logged(1, "the packet guard; restored it")).isEqualTo(3);
    }

    /**
     * The kernel lists nftables tables in the order of their creation. The list therefore shows that the agent writes
     * the access rules (table onlink-access) before the filter for tunnel traffic (table onlink).
     */
    @Test
    void accessRulesComeBeforeTheGuard() throws Exception {
        net.agent(1, "--access", "enforce");
        net.awaitLog(1, "advertises [10.42.1.0/24]");
        await().atMost(Netns.SOON)
                .untilAsserted(() -> assertThat(nft("list", "tables").lines())
                        .containsSubsequence("table inet onlink-access", "table ip onlink"));
    }

    @Test
    void bootNeedsNeitherAHostNameNorFlawlessSettings() throws Exception {
        String unit = "echo localhost >/proc/sys/kernel/hostname; \"$0\" bridge --config /dev/null --state-dir \"$1\""
                + " --subnet 10.42.1.0/24 --bridge mybr0 --access enforce --allow web:5432 --hold soon";
        assertThat(net.ended(
                        1,
                        "unshare",
                        "--uts",
                        "sh",
                        "-ec",
                        unit,
                        Netns.LAUNCHER,
                        net.dir(1).toString()))
                .isEqualTo("0: created mybr0\n");
        assertThat(nft("list", "chain", "inet", "onlink-access", "arriving")).contains("10.42.1.0/24");
    }

    @Test
    void agentThatWaitsForASubnetRestoresTheAccessRules() throws Exception {
        net.agentAs(2, "172.31.7.2", "auto", "--overlay-cidr", "10.42.0.0/16", "--access", "enforce");
        net.awaitLog(2, "the access rules were missing; wrote them");
        assertThat(net.ended(2, "nft", "delete table inet onlink-access")).isEqualTo("0: ");
        await().atMost(Netns.SOON).until(() -> net.logged(2, "the access rules were missing") == 2);
        assertThat(net.ended(2, "nft", "list tables")).contains("onlink-access");
    }

    /** Returns host 1's nftables table that filters tunnel traffic as text, with the values of its counters masked. */
    private String table() throws Exception {
        return net.ended(1, "nft", "list", "table", "ip", "onlink")
                .replaceAll("packets [0-9]+ bytes [0-9]+", "packets N bytes N");
    }

    @Test
    void guardOutlivesTheAgentUntilCleanup() throws Exception {
        nft("add", "table", "ip", "firewall");
        nft("add", "chain", "ip", "firewall", "c", "{ type filter hook input priority 0; }");
        String before = nft("list", "ruleset");
        Process agent = net.agent(1);
        net.agent(2);
        net.awaitRoutes(1, net.routesTo(2));
        String kept = table();
        agent.destroyForcibly().waitFor();
        assertThat(table()).isEqualTo(kept);
        assertThat(net.ended(1, Netns.LAUNCHER, "cleanup")).contains(", the packet guard\n");
        assertThat(nft("list", "ruleset")).isEqualTo(before);
    }

    @Test
    void guardFollowsMembersAndTheSetting() throws Exception {
        Process agent = net.agent(1);
        Process other = net.agent(2);
        net.awaitRoutes(1, net.routesTo(2));
        net.onlink(2, "leave");
        Netns.awaitEnd(other, 0);
        await().atMost(Netns.SOON).untilAsserted(() -> assertThat(table()).doesNotContain("172.31.7.2"));
        agent.destroyForcibly().waitFor();
        net.agent(1, "--guard", "off");
        net.awaitLog(1, "the packet guard is off");
        await().atMost(Netns.SOON)
                .untilAsserted(() -> assertThat(nft("list", "tables").lines()).isSubsetOf("table inet onlink-transit"));
        net.awaitStatus(1, "filter    off\n");
    }
}
