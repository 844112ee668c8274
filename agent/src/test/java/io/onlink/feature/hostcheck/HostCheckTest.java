package io.onlink.feature.hostcheck;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.Problem;
import io.onlink.feature.hostcheck.firewall.BlockingRule;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Owner;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Place;
import io.onlink.feature.hostcheck.firewall.BlockingRule.Way;
import io.onlink.linux.model.Outer;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostCheckTest {
    private static final Ipv4 PEER = Ipv4.parse("172.16.168.113");

    private List<String> notForwarding = List.of();
    private Map<Ipv4, String> detours = Map.of();
    private Map<Ipv4, HostFacts.WrongSource> sources = Map.of();
    private Map<Prefix, Shadows.Shadow> shadowed = Map.of();
    private Set<Ipv4> fixed = Set.of();
    private String bridge = "";
    private boolean detectsNodeIp;
    private int tracked = 94;

    private List<Problem> problems(BlockingRule... rules) {
        return HostCheck.problems(new HostFacts(
                "tunl0",
                "eth0",
                Ipv4.parse("172.16.165.33"),
                "br0",
                bridge,
                notForwarding,
                detours,
                sources,
                shadowed,
                List.of(Prefix.parse("10.42.0.0/16")),
                List.of(rules),
                List.of(),
                Set.of(Outer.IPIP, Outer.ESP),
                tracked,
                fixed,
                detectsNodeIp));
    }

    private List<String> texts(BlockingRule... rules) {
        return problems(rules).stream()
                .map(problem -> problem.code().label() + ": " + problem)
                .toList();
    }

    @Test
    void healthyHostHasNoProblems() {
        assertThat(texts()).isEmpty();
    }

    /** sysctl(8) wants a slash for the dot in the name of a link. */
    @ParameterizedTest
    @CsvSource({
        "conf/tunl0/forwarding, net.ipv4.conf.tunl0.forwarding",
        "conf/br0.7/forwarding, net.ipv4.conf.br0/7.forwarding"
    })
    void disabledForwardingIsReported(String path, String name) {
        notForwarding = List.of(path);
        assertThat(texts())
                .containsExactly("forwarding: " + name
                        + " is 0, so packets between the mesh and this node's subnet are dropped; run: sysctl -w "
                        + name + "=1");
    }

    @Test
    void strictFilterIsReportedForAsymmetricRoutes() {
        detours = Map.of(PEER, "eth1");
        assertThat(texts())
                .containsExactly(
                        "rp_filter: rp_filter is strict on eth0 (1, the higher value of net.ipv4.conf.all and"
                                + " net.ipv4.conf.eth0), but the route to the peer 172.16.168.113 leads through eth1: its packets"
                                + " that arrive on eth0 are dropped; to make it loose: sysctl -w net.ipv4.conf.eth0.rp_filter=2");
    }

    private static BlockingRule rule(Owner owner, String base, String chain, long handle, Way way) {
        return rule(owner, base, chain, handle, way, false);
    }

    private static BlockingRule rule(
            Owner owner, String base, String chain, long handle, Way way, boolean passesReplies) {
        Outer outer = way == Way.GOSSIP_IN ? new Outer(17, 5114) : Outer.IPIP;
        return rule(owner, base, chain, handle, way, "tunl0", outer, Optional.empty(), passesReplies);
    }

    private static BlockingRule rule(
            Owner owner,
            String base,
            String chain,
            long handle,
            Way way,
            String link,
            Outer outer,
            Optional<Ip> destination,
            boolean passesReplies) {
        int hook = way == Way.SUBNET_SOURCE
                ? NftUapi.NF_INET_POST_ROUTING
                : way.isForwarded() ? NftUapi.NF_INET_FORWARD : NftUapi.NF_INET_LOCAL_IN;
        Place place = new Place(hook, handle, (int) handle, handle == 0);
        Prefix own = Prefix.parse("10.42.1.0/24");
        return new BlockingRule(
                owner, base, chain, handle, place, way, link, outer, false, own, destination, passesReplies, false);
    }

    @Test
    void forwardAdviceCoversTheBridge() {
        bridge = "br0";
        assertThat(problems(rule(Owner.IPTABLES, "ip filter FORWARD", "ip filter FORWARD", 0, Way.TO_SUBNET)))
                .singleElement()
                .satisfies(problem -> {
                    assertThat(problem.advice()).startsWith("run 'onlink set forward-rules=true'");
                    assertThat(problem.command())
                            .endsWith("iptables -A FORWARD -i br0 -j ACCEPT;"
                                    + " iptables -A FORWARD -o br0 -m conntrack"
                                    + " --ctstate RELATED,ESTABLISHED -j ACCEPT;"
                                    + " iptables -A FORWARD -o br0 -m conntrack --ctstate DNAT -j ACCEPT");
                });
    }

    /** Each program has a command of its own, because it overwrites or rejects rules of others. */
    @Test
    void droppingFirewallIsReportedWithRemedy() {
        assertThat(texts(
                        rule(Owner.UFW, "ip filter INPUT", "ip filter INPUT", 0, Way.FROM_PEER),
                        rule(
                                Owner.FIREWALLD,
                                "inet firewalld filter_INPUT",
                                "inet firewalld filter_IN_public",
                                7,
                                Way.FROM_PEER),
                        rule(Owner.DOCKER, "ip filter FORWARD", "ip filter DOCKER", 4, Way.TO_SUBNET),
                        rule(Owner.DOCKER, "ip filter FORWARD", "ip filter FORWARD", 0, Way.FROM_SUBNET),
                        rule(Owner.NFTABLES, "inet fw out", "inet fw out", 0, Way.TO_PEER)))
                .containsExactly(
                        "firewall_input: the policy of the firewall chain ip filter INPUT drops IP protocol 4 (IPIP) from peers;"
                                + " to allow this: onlink doctor --open-firewall",
                        "firewall_input: a rule of the firewall chain inet firewalld filter_IN_public"
                                + " ('nft -a list chain"
                                + " inet firewalld filter_IN_public', handle 7)"
                                + " drops IP protocol 4 (IPIP) from peers;"
                                + " to allow this: onlink doctor --open-firewall",
                        "firewall_forward: a rule of the firewall chain ip filter DOCKER ('nft -a list chain ip filter"
                                + " DOCKER', handle 4) drops packets from tunl0 to this node's subnet; to allow this: for link in tunl0 ol-+; do"
                                + " iptables -I DOCKER-USER -i $link -j ACCEPT; iptables -I DOCKER-USER -o $link -j ACCEPT; done",
                        "firewall_input: the policy of the firewall chain inet fw out drops IP protocol 4 (IPIP) to peers;"
                                + " to allow this: nft insert rule inet fw out ip protocol 4 accept");
    }

    @Test
    void droppedCarrierThatNoPeerUsesIsANote() {
        BlockingRule rule = rule(
                Owner.UFW,
                "ip filter INPUT",
                "ip filter ufw-user-input",
                3,
                Way.FROM_PEER,
                "eth0",
                Outer.FOU,
                Optional.empty(),
                true);
        assertThat(problems(rule))
                .singleElement()
                .returns(true, Problem::isNote)
                .returns("", Problem::command)
                .returns(
                        "unless that is intended, exempt these packets from the chain"
                                + " ip filter ufw-user-input, with ufw",
                        Problem::advice);
    }

    /** Probes and gossip in both directions keep the connections open, and packets with another source arrive. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            FROM_PEER | the policy of the firewall chain ip filter INPUT accepts IP protocol 4 (IPIP) from a peer only while this host\
             sends to it; to accept it always: iptables -I INPUT -p 4 -j ACCEPT
            GOSSIP_IN | new hosts cannot join through this one: port 5114 is open only for hosts that this one contacts;\
             to open it: iptables -I INPUT -p tcp --dport 5114 -j ACCEPT; iptables -I INPUT -p udp --dport 5114 -j ACCEPT
            SUBNET_SOURCE | peers do not see the addresses of this node's workloads: the policy of the firewall chain ip\
             filter INPUT replaces them; to keep them:\
             for link in tunl0 ol-+; do iptables -A INPUT -o $link -j ACCEPT; done
            """)
    void harmlessRulesAreOnlyNoted(Way way, String text) {
        BlockingRule rule = rule(Owner.IPTABLES, "ip filter INPUT", "ip filter INPUT", 0, way, true);
        assertThat(problems(rule)).singleElement().matches(Problem::isNote).hasToString(text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            DOCKER   | ip6 filter FORWARD | ol-gre6 | for link in tunl0 ol-+; do ip6tables -I DOCKER-USER -i $link -j ACCEPT;
            UFW      | ip filter FORWARD  | ol-u-b  | to allow this: onlink doctor --open-firewall
            NFTABLES | inet fw forward    | ol-u-b  | in tunl0 'ol-*'; do nft add rule inet fw forward iifname
            FIREWALLD | inet firewalld filter_FORWARD | tunl0 | to allow this: onlink doctor --open-firewall
            UFW      | ip filter FORWARD  | eth0    | accept packets between the mesh's subnets on eth0, or
            """)
    void adviceFitsTheLinkOfTheRoute(Owner owner, String base, String link, String advice) {
        BlockingRule rule = rule(owner, base, base, 0, Way.TO_SUBNET, link, new Outer(6, 0), Optional.empty(), false);
        assertThat(texts(rule)).singleElement().asString().contains("drops packets from " + link, advice);
    }

    @Test
    void dockerSettingIsNamedForDirectAccess() {
        BlockingRule rule = rule(
                Owner.IPTABLES,
                "ip raw PREROUTING",
                "ip raw PREROUTING",
                2,
                Way.TO_SUBNET,
                "tunl0",
                new Outer(6, 0),
                Optional.of(Ipv4.parse("10.42.1.2")),
                false);
        assertThat(texts(rule))
                .singleElement()
                .asString()
                .contains("drops packets from tunl0 to 10.42.1.2;", "\"allow-direct-routing\": true");
    }

    @Test
    void wrongSourceAddressIsReported() {
        sources = Map.of(PEER, wrongSource("dev eth0"));
        fixed = Set.of(Ipv4.parse("192.0.2.7"));
        assertThat(texts())
                .singleElement()
                .asString()
                .startsWith(
                        "source: packets from tunl0 to the peer 172.16.168.113 have the source 192.0.2.7, not the node IP: the peer's packet guard drops them; set the node IP as src of the route to 172.16.168.113");
    }

    /** The address may come from DHCP, and the agent would not start without it. */
    @Test
    void detectedNodeIpIsNotToBeFixed() {
        sources = Map.of(PEER, wrongSource("dev eth0"));
        fixed = Set.of(Ipv4.parse("192.0.2.7"));
        detectsNodeIp = true;
        assertThat(texts())
                .singleElement()
                .asString()
                .contains("restart the agent")
                .doesNotContain("onlink set");
    }

    @Test
    void fullConnectionTrackingIsReported() {
        tracked = 95;
        assertThat(texts())
                .containsExactly("conntrack: the connection tracking table is at least 95% full; when it is full, new"
                        + " connections are dropped; to double it: sysctl -w net.netfilter.nf_conntrack_max="
                        + "$((2 * $(sysctl -n net.netfilter.nf_conntrack_max)))");
    }

    @Test
    void routeWithPriorityOverOursIsReported() {
        shadowed = Map.of(
                Prefix.parse("10.42.2.0/24"),
                new Shadows.Shadow(false, new LinuxKernel.Exit("eth0", false, Optional.empty()), false));
        assertThat(texts())
                .containsExactly(
                        "shadowed: packets to the peer's subnet 10.42.2.0/24 leave through eth0, not through tunl0:"
                                + " another route or rule has priority; see 'ip rule' and 'ip route get 10.42.2.0'");
    }

    @Test
    void noteAboutAPeersSubnetDoesNotHideTheErrorOfTheOwnOne() {
        LinuxKernel.Exit exit = new LinuxKernel.Exit("eth0", true, Optional.empty());
        shadowed = Map.of(
                Prefix.parse("10.42.0.0/24"), new Shadows.Shadow(false, exit, true),
                Prefix.parse("10.42.1.0/24"), new Shadows.Shadow(true, exit, true));
        assertThat(problems()).singleElement().matches(one -> !one.isNote());
    }

    private static HostFacts.WrongSource wrongSource(String way) {
        return new HostFacts.WrongSource(Ipv4.parse("192.0.2.7"), way, way.isEmpty());
    }

    @Test
    void oneCommandMendsAllPeersBehindAGateway() {
        HostFacts.WrongSource wrong = wrongSource("via 172.16.165.1 dev eth0");
        sources = Map.of(
                PEER, wrong, Ipv4.parse("172.16.168.114"), wrong, Ipv4.parse("172.16.169.1"), wrongSource("dev eth0"));
        assertThat(problems())
                .map(Problem::command)
                .containsExactly("for peer in 172.16.168.113 172.16.168.114; do"
                        + " ip route replace $peer via 172.16.165.1 dev eth0 src 172.16.165.33; done");
    }

    @Test
    void noCommandLeadsTheTunnelThroughAnotherCard() {
        sources = Map.of(PEER, wrongSource(""));
        assertThat(problems())
                .singleElement()
                .returns("", Problem::command)
                .asString()
                .contains("through eth0");
    }
}
