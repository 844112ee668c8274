package io.onlink.feature.hostcheck.firewall;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.guard.nft.NftGuard;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.Tables;
import io.onlink.feature.hostcheck.firewall.MeshTraffic.Device;
import io.onlink.feature.hostcheck.firewall.MeshTraffic.Remote;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.Outer;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Judges recorded firewalls. When they were recorded, real packets passed or were dropped as expected here. */
class FirewallTest {
    private static final Device TUNNEL = new Device("tunl0", 1);
    private static final Prefix PEER = Prefix.parse("172.31.7.2/32");
    private static final Remote IPV6_PEER =
            new Remote(PEER, Prefix.parse("fd42:2::/64"), new Device("ol-gre6", 2), List.of(), List.of());

    private static MeshTraffic traffic(Remote peer) {
        return new MeshTraffic(
                new Device("eth0", 99),
                new Device("br0", 98),
                Ipv4.parse("172.31.7.1"),
                5114,
                List.of(Prefix.parse("10.42.1.0/24"), Prefix.parse("fd42:1::/64")),
                List.of(peer));
    }

    private static List<String> blocking(Firewall firewall, boolean heard) throws Exception {
        return blocking(
                firewall,
                new Remote(
                        PEER,
                        Prefix.parse("10.42.2.0/24"),
                        TUNNEL,
                        List.of(Outer.IPIP),
                        heard ? List.of(Outer.IPIP) : List.of()));
    }

    private static List<String> blocking(Firewall firewall, Remote peer) throws Exception {
        return firewall.blocking(traffic(peer)).stream()
                .filter(rule -> !rule.answers() && !rule.admitsSomePorts())
                .map(rule ->
                        rule.way() + (rule.passesReplies() ? " except replies" : "") + " by " + rule.owner() + " in "
                                + rule.chain()
                                + rule.destination().map(to -> " to " + to).orElse(""))
                .toList();
    }

    /**
     * The recordings of {@code lab/scenarios/firewalls}. {@code *-default} have the programs' default rules. In {@code
     * *-allowed} the mesh was allowed, and in {@code *-blocked} some of it was blocked again, each with the program's own
     * command.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    iptables-default  | GOSSIP_IN except replies by IPTABLES in ip filter INPUT;\
                     FROM_PEER except replies by IPTABLES in ip filter INPUT;\
                     TO_SUBNET except replies by IPTABLES in ip filter FORWARD;\
                     FROM_SUBNET except replies by IPTABLES in ip filter FORWARD
                    iptables-allowed  | ''
                    iptables-blocked  | GOSSIP_IN by IPTABLES in ip filter INPUT;\
                     FROM_PEER by IPTABLES in ip filter INPUT;\
                     FROM_SUBNET by IPTABLES in ip filter FORWARD
                    ufw-default       | GOSSIP_IN except replies by UFW in ip filter INPUT;\
                     FROM_PEER except replies by UFW in ip filter INPUT;\
                     TO_SUBNET except replies by UFW in ip filter FORWARD;\
                     FROM_SUBNET except replies by UFW in ip filter FORWARD
                    ufw-allowed       | ''
                    ufw-blocked       | GOSSIP_IN except replies by UFW in ip filter ufw-user-input;\
                     FROM_PEER except replies by UFW in ip filter ufw-user-input;\
                     TO_SUBNET except replies by UFW in ip filter FORWARD
                    firewalld-default | GOSSIP_IN except replies by FIREWALLD in inet firewalld filter_IN_public;\
                     FROM_PEER except replies by FIREWALLD in inet firewalld filter_IN_public;\
                     TO_SUBNET except replies by FIREWALLD in inet firewalld filter_FWD_public;\
                     FROM_SUBNET except replies by FIREWALLD in inet firewalld filter_FWD_public
                    firewalld-allowed | ''
                    firewalld-blocked | GOSSIP_IN except replies by FIREWALLD in inet firewalld filter_IN_public;\
                     FROM_PEER except replies by FIREWALLD in inet firewalld filter_IN_public;\
                     TO_SUBNET except replies by FIREWALLD in inet firewalld filter_FWD_public
                    docker27-default  | TO_SUBNET except replies by DOCKER in ip filter FORWARD;\
                     SUBNET_SOURCE by DOCKER in ip nat POSTROUTING
                    docker27-allowed  | ''
                    docker28-default  | TO_SUBNET except replies by DOCKER in ip filter DOCKER;\
                     SUBNET_SOURCE by DOCKER in ip nat POSTROUTING;\
                     TO_SUBNET by IPTABLES in ip raw PREROUTING to 10.42.1.2
                    docker28-allowed  | ''
                    """)
    void dropsOfOrdinaryFirewallsAreFound(String recording, String expected) throws Exception {
        assertThat(String.join("; ", blocking(FirewallRecording.load(recording + ".gz"), false)))
                .isEqualTo(expected);
    }

    /** The rules are in {@code forms.nft}. */
    @Test
    void everyFormOfRuleIsUnderstood() throws Exception {
        assertThat(blocking(FirewallRecording.load("forms.gz"), false))
                .containsExactly(
                        "TO_SUBNET by NFTABLES in ip drop1 prerouting to 10.42.1.2",
                        "GOSSIP_IN by NFTABLES in ip drop1 input",
                        "FROM_PEER by NFTABLES in ip drop1 bad",
                        "TO_SUBNET by NFTABLES in ip drop1 forward",
                        "TO_PEER by NFTABLES in ip drop1 output",
                        "GOSSIP_IN except replies by NFTABLES in inet drop2 input",
                        "FROM_PEER except replies by NFTABLES in inet drop2 input",
                        "TO_SUBNET except replies by NFTABLES in inet drop2 forward",
                        "FROM_SUBNET except replies by NFTABLES in inet drop2 forward");
    }

    @Test
    void chainsWithoutAStateDropTheAnswersOfTcp() throws Exception {
        assertThat(ofForms(BlockingRule::answers))
                .containsExactly("ip accept1 input", "inet accept2 input", "ip accept4 output");
    }

    @Test
    void forwardChainThatAdmitsSomePortsIsFound() throws Exception {
        assertThat(ofForms(BlockingRule::admitsSomePorts)).containsOnly("ip accept5 forward");
    }

    private static List<String> ofForms(Predicate<BlockingRule> which) throws Exception {
        Remote peer = new Remote(PEER, Prefix.parse("10.42.2.0/24"), TUNNEL, List.of(), List.of());
        return FirewallRecording.load("forms.gz").blocking(traffic(peer)).stream()
                .filter(which)
                .map(BlockingRule::chain)
                .toList();
    }

    @Test
    void arrivingPacketsAreNotReportedAsDropped() throws Exception {
        assertThat(blocking(FirewallRecording.load("iptables-blocked.gz"), true))
                .containsExactly(
                        "GOSSIP_IN by IPTABLES in ip filter INPUT", "FROM_SUBNET by IPTABLES in ip filter FORWARD");
    }

    @Test
    @Tag("netns")
    void ownGuardIsNotReported() throws Exception {
        Namespace.inside(() -> {
            Namespace.run("nft add table ip fw");
            Namespace.run("nft add chain ip fw out { type filter hook output priority 0 ; policy drop ; }");
            try (NftGuard guard = NftGuard.open("tunl0")) {
                guard.apply(new GuardChange.Rewrite(Tables.ofPeers(2)));
                assertThat(blocking(Firewall.read(), false))
                        .containsExactly("GOSSIP_OUT by NFTABLES in ip fw out", "TO_PEER by NFTABLES in ip fw out");
            }
        });
    }

    @Test
    void rulesForTheTunnelDoNotCoverOtherLinks() throws Exception {
        Remote overUdp = new Remote(PEER, Prefix.parse("10.42.2.0/24"), new Device("ol-u-b", 2), List.of(), List.of());
        assertThat(blocking(FirewallRecording.load("docker27-allowed.gz"), overUdp))
                .containsExactly("TO_SUBNET except replies by DOCKER in ip filter FORWARD");
        assertThat(blocking(FirewallRecording.load("iptables-blocked.gz"), overUdp))
                .noneMatch(rule -> rule.startsWith("FROM_PEER"));
    }

    @ParameterizedTest
    @Tag("netns")
    @CsvSource({"ip protocol 50, 50, 0", "udp dport 5117, 17, 5117", "ip protocol 47, 47, 0"})
    void outerPacketsOfEveryCarrierAreJudged(String match, int protocol, int port) throws Exception {
        Namespace.inside(() -> {
            Namespace.feed(
                    "nft -f -",
                    "add table ip f; add chain ip f i { type filter hook input priority 0; }; add rule ip f i " + match
                            + " drop");
            Remote peer = new Remote(
                    PEER,
                    Prefix.parse("10.42.2.0/24"),
                    TUNNEL,
                    List.of(Outer.IPIP, Outer.ESP, Outer.FOU, Outer.GRE),
                    List.of());
            assertThat(Firewall.read().blocking(traffic(peer)))
                    .extracting(BlockingRule::outer)
                    .containsExactly(new Outer(protocol, port));
        });
    }

    @Test
    @Tag("netns")
    void eachFamilyIsJudgedByItsOwnRules() throws Exception {
        Namespace.inside(() -> {
            Namespace.feed("nft -f -", """
                    add table ip four
                    add chain ip four out { type filter hook forward priority 0; policy drop; }
                    add table ip6 six
                    add chain ip6 six out { type filter hook forward priority 0; }
                    add rule ip6 six out ip6 saddr . ip6 daddr . tcp dport { fd00::1 . fd00::2 . 80 } accept
                    add rule ip6 six out ip6 daddr fd42:1::2 drop
                    add table inet both
                    add chain inet both out { type filter hook forward priority 0; }
                    add rule inet both out ip6 nexthdr tcp ip6 saddr fd42:1::/48 oifname "ol-*" drop
                    """);
            assertThat(blocking(Firewall.read(), IPV6_PEER))
                    .containsExactly(
                            "TO_SUBNET by NFTABLES in ip6 six out to fd42:1::2",
                            "FROM_SUBNET by NFTABLES in inet both out");
            assertThat(blocking(Firewall.read(), false))
                    .containsExactly("TO_SUBNET by NFTABLES in ip four out", "FROM_SUBNET by NFTABLES in ip four out");
        });
    }

    @Test
    @Tag("netns")
    void ownAddressTranslationOverridesOthers() throws Exception {
        Namespace.inside(() -> {
            Namespace.feed(
                    "nft -f -", "table ip fw { chain out { type nat hook postrouting priority 100; masquerade; }; }\n");
            assertThat(blocking(Firewall.read(), false)).containsExactly("SUBNET_SOURCE by NFTABLES in ip fw out");
            Namespace.feed(
                    "nft -f -",
                    "table inet onlink-nat { chain out { type nat hook postrouting priority 90; snat ip to ip saddr; }; }\n");
            assertThat(blocking(Firewall.read(), false)).isEmpty();
        });
    }

    /** The agent has little memory. */
    @Test
    @Tag("netns")
    void tableWithManyRulesIsNotRead() throws Exception {
        Namespace.inside(() -> {
            String chain =
                    "add table ip fw\nadd chain ip fw out { type filter hook output priority 0; policy drop; }\n";
            Namespace.feed("nft -f -", chain + "add rule ip fw out tcp dport 80 accept\n".repeat(9_999));
            assertThat(blocking(Firewall.read(), false)).isNotEmpty();
            assertThat(Firewall.read().unjudged()).isEmpty();
            Namespace.feed("nft -f -", "add rule ip fw out tcp dport 80 accept\n".repeat(2));
            assertThat(Firewall.read().unjudged())
                    .containsExactly("the firewall table ip fw has more than 10,000 rules, so it was not judged");
            assertThat(blocking(Firewall.read(), false)).isEmpty();
        });
    }
}
