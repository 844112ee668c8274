package io.onlink.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.firewall.BlockingRule;
import io.onlink.linux.firewall.BlockingRule.Owner;
import io.onlink.linux.firewall.BlockingRule.Way;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostCheckTest {
    private static final Map<String, Integer> ON = Map.of("tunl0", 1, "mybr0", 1);
    private static final Map<Ipv4, String> DETOUR = Map.of(Ipv4.parse("172.16.168.113"), "eth1");

    private static List<String> texts(Map<String, Integer> forwarding, int filter, BlockingRule... rules) {
        return texts(new HostFacts(
                "tunl0", "eth0", forwarding, filter, DETOUR, Map.of(), Map.of(), List.of(rules), false, 0, Set.of()));
    }

    private static List<String> texts(HostFacts facts) {
        return HostCheck.problems(facts).stream()
                .map(problem -> problem.kind().label() + ": " + problem.text())
                .toList();
    }

    @Test
    void healthyHostHasNoProblems() {
        assertThat(texts(ON, 0)).isEmpty();
    }

    @Test
    void disabledForwardingIsReported() {
        assertThat(texts(Map.of("tunl0", 0, "mybr0", 1), 0))
                .containsExactly("forwarding: net.ipv4.conf.tunl0.forwarding is 0: packets that arrive on tunl0 are not"
                        + " forwarded; set it to 1, or ip-forward to true");
    }

    /** sysctl(8) wants a slash for the dot in the name of a link. */
    @Test
    void sysctlNameOfVlanLinkIsCorrect() {
        assertThat(texts(Map.of("br0.7", 0), 0))
                .singleElement()
                .asString()
                .startsWith("forwarding: net.ipv4.conf.br0/7.forwarding is 0: packets that arrive on br0.7 ");
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "0, 1, 1", "1, 0, 1", "1, 2, 2", "2, 1, 2", "2, 0, 2"})
    void looseFilterOverridesStrictFilter(int all, int own, int effective) {
        assertThat(HostCheck.effectiveFilter(all, own)).isEqualTo(effective);
    }

    @Test
    void strictFilterIsReportedForAsymmetricRoutes() {
        assertThat(texts(ON, 2)).isEmpty();
        assertThat(texts(ON, 1))
                .containsExactly("rp_filter: rp_filter is strict on eth0 (1, the higher value of net.ipv4.conf.all and"
                        + " net.ipv4.conf.eth0), but the route to the peer 172.16.168.113 leads through eth1: its packets"
                        + " that arrive on eth0 are dropped; set net.ipv4.conf.eth0.rp_filter to 2");
        assertThat(HostCheck.problems(new HostFacts(
                        "tunl0", "eth0", ON, 1, Map.of(), Map.of(), Map.of(), List.of(), false, 94, Set.of())))
                .isEmpty();
    }

    private static BlockingRule rule(Owner owner, String base, String chain, long handle, Way way) {
        return rule(owner, base, chain, handle, way, false);
    }

    private static BlockingRule rule(
            Owner owner, String base, String chain, long handle, Way way, boolean passesReplies) {
        return new BlockingRule(
                owner, base, chain, handle, way, "tunl0", way.isGossip() ? 5114 : 0, Optional.empty(), passesReplies);
    }

    /** Each program has a command of its own, because it overwrites or rejects rules of others. */
    @Test
    void droppingFirewallIsReportedWithRemedy() {
        assertThat(texts(
                        ON,
                        0,
                        rule(Owner.UFW, "ip filter INPUT", "ip filter INPUT", 0, Way.FROM_PEER),
                        rule(
                                Owner.FIREWALLD,
                                "inet firewalld filter_INPUT",
                                "inet firewalld filter_INPUT",
                                7,
                                Way.FROM_PEER),
                        rule(Owner.DOCKER, "ip filter FORWARD", "ip filter DOCKER", 4, Way.TO_SUBNET),
                        rule(Owner.DOCKER, "ip filter FORWARD", "ip filter FORWARD", 0, Way.FROM_SUBNET),
                        rule(Owner.NFTABLES, "inet fw out", "inet fw out", 0, Way.TO_PEER)))
                .containsExactly(
                        "firewall_input: the policy of the firewall chain ip filter INPUT drops IPIP (protocol 4) from"
                                + " peers; to allow this: ufw allow from PEER, for each peer",
                        "firewall_input: a rule of the firewall chain inet firewalld filter_INPUT ('nft -a list chain"
                                + " inet firewalld filter_INPUT', handle 7) drops IPIP (protocol 4) from peers; to"
                                + " allow this: firewall-cmd --permanent --add-protocol=ipencap; firewall-cmd --reload",
                        "firewall_forward: a rule of the firewall chain ip filter DOCKER ('nft -a list chain ip filter"
                                + " DOCKER', handle 4) drops packets from tunl0 to this node's subnet; to allow this:"
                                + " iptables -I DOCKER-USER -i tunl0 -j ACCEPT; iptables -I DOCKER-USER -o tunl0 -j"
                                + " ACCEPT  # repeat for ol-+",
                        "firewall_input: the policy of the firewall chain inet fw out drops IPIP (protocol 4) to peers;"
                                + " to allow this: nft insert rule inet fw out ip protocol 4 accept");
    }

    /** Probes and gossip in both directions keep the connections open, and packets with another source arrive. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FROM_PEER | the policy of the firewall chain ip filter INPUT accepts IPIP from a peer only while this host\
             sends to it; to accept it always: iptables -I INPUT -p 4 -j ACCEPT
            GOSSIP_IN | new hosts cannot join through this one: port 5114 is open only for hosts that this one contacts;\
             to open it: iptables -I INPUT -p tcp --dport 5114 -j ACCEPT; iptables -I INPUT -p udp --dport 5114 -j ACCEPT
            SUBNET_SOURCE | peers do not see the addresses of this node's workloads: the policy of the firewall chain ip\
             filter INPUT replaces them; to keep them: iptables -I INPUT -o tunl0 -j ACCEPT
            """)
    void harmlessRulesAreOnlyNoted(Way way, String text) {
        BlockingRule rule = rule(Owner.IPTABLES, "ip filter INPUT", "ip filter INPUT", 0, way, true);
        assertThat(HostCheck.problems(new HostFacts(
                        "tunl0", "eth0", ON, 0, Map.of(), Map.of(), Map.of(), List.of(rule), false, 0, Set.of())))
                .singleElement()
                .matches(HostProblem::isNote)
                .extracting(HostProblem::text)
                .isEqualTo(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DOCKER   | ip6 filter FORWARD | ol-gre6 | ip6tables -I DOCKER-USER -i ol-+ -j ACCEPT;
            UFW      | ip filter FORWARD  | ol-u-b  | ufw route allow in on ol-+;
            NFTABLES | inet fw forward    | ol-u-b  | nft insert rule inet fw forward iifname 'ol-*' accept;
            UFW      | ip filter FORWARD  | eth0    | accept packets between the mesh's subnets on eth0, or set direct to off
            """)
    void adviceFitsTheLinkOfTheRoute(Owner owner, String base, String link, String advice) {
        BlockingRule rule = new BlockingRule(owner, base, base, 0, Way.TO_SUBNET, link, 0, Optional.empty(), false);
        assertThat(texts(ON, 0, rule))
                .singleElement()
                .asString()
                .contains("drops packets from " + link, "to allow this: " + advice);
    }

    @Test
    void dockerSettingIsNamedForDirectAccess() {
        BlockingRule rule = new BlockingRule(
                Owner.IPTABLES,
                "ip raw PREROUTING",
                "ip raw PREROUTING",
                2,
                Way.TO_SUBNET,
                "tunl0",
                0,
                Optional.of(Ipv4.parse("10.42.1.2")),
                false);
        assertThat(texts(ON, 0, rule))
                .singleElement()
                .asString()
                .contains("drops packets from tunl0 to 10.42.1.2;", "\"allow-direct-routing\": true");
    }

    @Test
    void legacyIptablesIsReported() {
        assertThat(HostCheck.problems(new HostFacts(
                        "tunl0", "eth0", ON, 0, Map.of(), Map.of(), Map.of(), List.of(), true, 0, Set.of())))
                .extracting(HostProblem::kind)
                .containsExactly(HostProblem.Kind.FIREWALL_FORWARD);
    }

    /** An address that keepalived moves between hosts cannot be the node IP. */
    @ParameterizedTest
    @CsvSource({"192.0.2.7, 'set node-ip to 192.0.2.7, or set'", "192.0.2.8, set"})
    void wrongSourceAddressIsReported(String fixed, String advice) {
        Map<Ipv4, Ipv4> sources = Map.of(Ipv4.parse("172.16.168.113"), Ipv4.parse("192.0.2.7"));
        assertThat(texts(new HostFacts(
                        "tunl0",
                        "eth0",
                        ON,
                        0,
                        Map.of(),
                        sources,
                        Map.of(),
                        List.of(),
                        false,
                        0,
                        Set.of(Ipv4.parse(fixed)))))
                .containsExactly(
                        "source: packets from tunl0 to the peer 172.16.168.113 have the source 192.0.2.7, not the"
                                + " node IP: the peer's packet guard drops them; " + advice
                                + " the node IP as src of the route to 172.16.168.113");
    }

    @Test
    void fullConnectionTrackingIsReported() {
        assertThat(texts(new HostFacts(
                        "tunl0", "eth0", ON, 0, Map.of(), Map.of(), Map.of(), List.of(), false, 95, Set.of())))
                .containsExactly("conntrack: the connection tracking table is at least 95% full; when it is full, new"
                        + " connections are dropped; raise net.netfilter.nf_conntrack_max");
    }

    @Test
    void routeWithPriorityOverOursIsReported() {
        Map<Prefix, String> shadowed = Map.of(Prefix.parse("10.42.2.0/24"), "eth0");
        assertThat(texts(new HostFacts(
                        "tunl0", "eth0", ON, 0, Map.of(), Map.of(), shadowed, List.of(), false, 0, Set.of())))
                .containsExactly(
                        "shadowed: packets to the peer's subnet 10.42.2.0/24 leave through eth0, not through tunl0:"
                                + " another route or rule has priority; see 'ip rule' and 'ip route get 10.42.2.0'");
    }
}
