package io.onlink.feature.hostcheck.firewall;

import static io.onlink.linux.Namespace.feed;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules of other programs that look like an answer, but are none. */
@Tag("netns")
class ForeignRulesTest {
    private static List<BlockingRule> blocking() throws KernelException {
        MeshTraffic.Remote peer = new MeshTraffic.Remote(
                Prefix.parse("192.0.2.2/32"),
                Prefix.parse("10.42.2.0/24"),
                new MeshTraffic.Device("tunl0", 3),
                List.of(Outer.IPIP),
                List.of());
        return Firewall.read()
                .blocking(new MeshTraffic(
                        new MeshTraffic.Device("eth0", 2),
                        new MeshTraffic.Device("mybr0", 4),
                        Ipv4.parse("192.0.2.1"),
                        5114,
                        List.of(Prefix.parse("10.42.1.0/24")),
                        List.of(peer)));
    }

    @ParameterizedTest
    @CsvSource({"0x4000/0x4000, true", "0x10000/0x10000, false"})
    void markOfKubeProxyAcceptsNoPacketOfTheMesh(String mark, boolean blocked) throws Exception {
        Namespace.inside(() -> {
            run("iptables-nft -P FORWARD DROP");
            run("iptables-nft -A FORWARD -m mark --mark " + mark + " -j ACCEPT");
            assertThat(blocking().stream().anyMatch(BlockingRule::isForwardPolicy))
                    .isEqualTo(blocked);
        });
    }

    /** With {@code --tcp-option}, every version of iptables leaves the ports to its own match. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            filter | INPUT      | -p tcp --dport 22 --tcp-option 2
            filter | INPUT      | -p tcp ! --dport 5114 --tcp-option 2
            filter | INPUT      | -p tcp ! --syn --tcp-option 2
            filter | INPUT      | -p tcp --sport 443
            filter | INPUT      | -p tcp -m multiport --sports 80,443
            filter | INPUT      | -m state --state ESTABLISHED
            raw    | PREROUTING | -m conntrack --ctstate NEW
            """)
    void ruleThatCannotMatchAcceptsNoGossip(String table, String chain, String match) throws Exception {
        Namespace.inside(() -> {
            String append = "iptables-nft -t " + table + " -A " + chain;
            run(append + " " + match + " -j ACCEPT");
            run(append + " -p tcp --dport 5114 -j DROP");
            assertThat(blocking()).extracting(BlockingRule::way).containsExactly(BlockingRule.Way.GOSSIP_IN);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"oifname tunl0", "tcp dport 5114", "tcp sport 5114"})
    void ruleThatCannotMatchAcceptsNoWorkloadBeforeRouting(String match) throws Exception {
        Namespace.inside(() -> {
            feed(
                    "nft -f -",
                    "table inet f { chain p { type filter hook prerouting priority 0; " + match
                            + " accept; ip saddr 10.42.1.0/24 drop; }; }\n");
            assertThat(blocking()).singleElement().matches(BlockingRule::dropsAllWorkloads);
        });
    }

    @Test
    void unknownExpressionMayLoadAnyValue() throws Exception {
        Namespace.inside(() -> {
            feed(
                    "nft -f -",
                    "table inet f { chain i { type filter hook input priority 0; policy drop; iifname eth0 fib daddr type local accept; }; }\n");
            assertThat(blocking()).isEmpty();
        });
    }

    @Test
    void dockersOwnTableIsKnown() throws Exception {
        Namespace.inside(() -> {
            feed(
                    "nft -f -",
                    "table ip docker-bridges { chain filter-FORWARD { type filter hook forward priority 0; oifname mybr0 drop; }; }\n");
            assertThat(blocking()).extracting(BlockingRule::owner).containsExactly(BlockingRule.Owner.DOCKER_NFTABLES);
        });
    }
}
