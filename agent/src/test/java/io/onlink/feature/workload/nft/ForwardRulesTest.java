package io.onlink.feature.workload.nft;

import static io.onlink.linux.Namespace.feed;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Family;
import io.onlink.linux.Namespace;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("netns")
class ForwardRulesTest {
    private static final List<String> LINKS = List.of("tunl0", "ol-+", "mybr0");
    private static final List<Family> BOTH = List.of(Family.values());

    private static String saved(String program) throws Exception {
        return run(program + "-save")
                .lines()
                .filter(line -> line.startsWith("-A"))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"iptables-nft", "ip6tables-nft"})
    void iptablesSavesAndRestoresThem(String program) throws Exception {
        Namespace.inside(() -> {
            run(program + " -P FORWARD DROP");
            run(program + " -A FORWARD -i eth9 -j DROP");
            try (ForwardRules rules = new ForwardRules(LINKS)) {
                assertThat(rules.ensure(BOTH)).isTrue();
                String expected = """
                        -A FORWARD -i eth9 -j DROP
                        -A FORWARD -j ONLINK-FORWARD
                        -A ONLINK-FORWARD -i tunl0 -j ACCEPT
                        -A ONLINK-FORWARD -i ol-+ -j ACCEPT
                        -A ONLINK-FORWARD -i mybr0 -j ACCEPT
                        -A ONLINK-FORWARD -o tunl0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
                        -A ONLINK-FORWARD -o tunl0 -m conntrack --ctstate DNAT -j ACCEPT
                        -A ONLINK-FORWARD -o ol-+ -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
                        -A ONLINK-FORWARD -o ol-+ -m conntrack --ctstate DNAT -j ACCEPT
                        -A ONLINK-FORWARD -o mybr0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
                        -A ONLINK-FORWARD -o mybr0 -m conntrack --ctstate DNAT -j ACCEPT
                        """;
                assertThat(saved(program)).isEqualTo(expected);
                assertThat(rules.ensure(BOTH)).isFalse();
                feed(program + "-restore", run(program + "-save") + "\n");
                rules.ensure(BOTH);
                assertThat(saved(program)).isEqualTo(expected);
            }
            assertThat(ForwardRules.remove()).isTrue();
            assertThat(run(program + " -S")).endsWith("-P FORWARD DROP\n-P OUTPUT ACCEPT\n-A FORWARD -i eth9 -j DROP");
            assertThat(ForwardRules.remove()).isFalse();
        });
    }

    @Test
    void hostWithoutIptablesGetsNothing() throws Exception {
        Namespace.inside(() -> {
            try (ForwardRules rules = new ForwardRules(LINKS)) {
                assertThat(rules.ensure(BOTH)).isFalse();
                assertThat(run("nft list ruleset")).isEmpty();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"-F", "-F FORWARD", "-D ONLINK-FORWARD 2", "-I ONLINK-FORWARD -j DROP"})
    void changesOfOtherProgramsAreRepaired(String change) throws Exception {
        Namespace.inside(() -> {
            run("iptables-nft -P FORWARD DROP");
            try (ForwardRules rules = new ForwardRules(LINKS)) {
                rules.ensure(BOTH);
                String intact = saved("iptables-nft");
                run("iptables-nft " + change);
                assertThat(rules.ensure(BOTH)).isTrue();
                assertThat(saved("iptables-nft")).isEqualTo(intact);
            }
        });
    }

    private static void firewallOfNft(String content) throws Exception {
        feed(
                "nft -f -",
                "table ip filter { chain FORWARD { type filter hook forward priority 0; " + content + "; }; }\n");
    }

    private static String ourChain() throws Exception {
        return run("nft list chain ip filter ONLINK-FORWARD");
    }

    @Test
    void nftSavesThemWithoutIptables() throws Exception {
        Namespace.inside(() -> {
            firewallOfNft("policy drop");
            try (ForwardRules rules = new ForwardRules(LINKS)) {
                rules.ensure(BOTH);
            }
            String before = ourChain();
            feed("nft -f -", "flush ruleset\n" + run("env XTABLES_LIBDIR=/nonexistent nft list ruleset") + "\n");
            assertThat(ourChain())
                    .isEqualTo(before)
                    .contains(
                            "oifname \"mybr0\" ct state established,related accept",
                            "oifname \"mybr0\" ct status dnat accept");
        });
    }

    @Test
    void rulesFollowWhenIptablesTakesTheTableOver() throws Exception {
        Namespace.inside(() -> {
            firewallOfNft("policy drop");
            try (ForwardRules rules = new ForwardRules(LINKS)) {
                rules.ensure(BOTH);
                run("iptables-nft -I FORWARD -o docker0 -m conntrack --ctstate ESTABLISHED -j ACCEPT");
                assertThat(rules.ensure(BOTH)).isTrue();
            }
            assertThat(saved("iptables-nft")).contains("-o mybr0 -m conntrack --ctstate DNAT -j ACCEPT");
        });
    }

    @Test
    void tableThatDropsNothingStaysReadableForBoth() throws Exception {
        Namespace.inside(() -> {
            firewallOfNft("policy accept");
            try (ForwardRules rules = new ForwardRules(LINKS)) {
                rules.ensure(BOTH);
                assertThat(saved("iptables-nft")).endsWith("-A ONLINK-FORWARD -i mybr0 -j ACCEPT\n");
                run("nft add rule ip filter FORWARD drop");
                rules.ensure(BOTH);
            }
            assertThat(ourChain()).contains("oifname \"mybr0\" ct state established,related accept");
        });
    }
}
