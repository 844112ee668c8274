package io.onlink.core.route.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.FakeKernel;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkPlanTest {
    private static final Link ETH0 = link("eth0", "", 1500, true, "172.16.165.33/24");
    private static final Link TUNNEL = link("tunl0", "ipip", 1480, true, "10.42.1.0/32");

    private static Link link(String name, String kind, int mtu, boolean up, String... addresses) {
        return new Link(
                name,
                kind,
                mtu,
                up,
                Arrays.stream(addresses).map(FakeKernel::address).toList());
    }

    private static TunnelSettings want(int mtu, String bridge) {
        return new TunnelSettings(
                "tunl0", List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.16.165.33"), mtu, bridge, true);
    }

    private static List<String> changes(TunnelSettings want, boolean forwarding, Link... links) {
        Dump dump = new Dump(List.of(links), Table.EMPTY, Set.of(), true, forwarding);
        return LinkPlan.between(dump, want).stream().map(Change::toString).toList();
    }

    @Test
    void configuredHostNeedsNoChange() {
        Link bridge = link("mybr0", "bridge", 1500, true, "10.42.1.1/24");
        assertThat(changes(want(0, "mybr0"), true, ETH0, TUNNEL, bridge)).isEmpty();
    }

    @Test
    void bridgeTakesNoAddressOfAnotherNetwork() {
        Link lan = link("eth1", "", 1500, true, "10.42.1.10/24");
        assertThat(changes(want(0, "mybr0"), true, ETH0, TUNNEL, lan))
                .containsExactly("ip link add mybr0 type bridge", "ip link set mybr0 up");
        assertThat(changes(
                        want(0, "mybr0"), true, ETH0, TUNNEL, lan, link("mybr0", "bridge", 1500, true, "10.42.1.1/24")))
                .isEmpty();
    }

    @Test
    void tunnelIsConfiguredBeforeItIsUp() {
        assertThat(changes(want(0, ""), true, ETH0))
                .containsExactly(
                        "ip link add tunl0 type ipip",
                        "ip link set tunl0 mtu 1480",
                        "ip address add 10.42.1.0/32 dev tunl0",
                        "ip link set tunl0 up");
    }

    @Test
    void existingTunl0KeepsForeignAddresses() {
        Link fallback = link("tunl0", "ipip", 1480, false, "192.0.2.9/32");
        assertThat(changes(want(0, ""), true, ETH0, fallback))
                .containsExactly("ip address add 10.42.1.0/32 dev tunl0", "ip link set tunl0 up");
    }

    @Test
    void addressOfOldSubnetIsRemoved() {
        Link.Address old = Link.Address.ours(Ipv4.parse("10.42.9.0"), 32);
        Link tunnel = new Link("tunl0", "ipip", 1480, true, List.of(old, FakeKernel.address("192.0.2.9/32")));
        assertThat(changes(want(0, ""), true, ETH0, tunnel))
                .containsExactly("ip address add 10.42.1.0/32 dev tunl0", "ip address del 10.42.9.0/32 dev tunl0");
    }

    private static TunnelSettings named(String tunnel, String bridge) {
        return new TunnelSettings(
                tunnel, List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.16.165.33"), 0, bridge, true);
    }

    @Test
    void namedTunnelGetsNodeIpAsLocalAddress() {
        assertThat(changes(named("onl0", ""), true, ETH0))
                .startsWith("ip link add onl0 type ipip local 172.16.165.33", "ip link set onl0 mtu 1480");
    }

    @ParameterizedTest
    @CsvSource({
        "tunl0, ipip, 0.0.0.0, 0.0.0.0, ''",
        "onl0, ipip, 0.0.0.0, 0.0.0.0, ''",
        "onl0, ipip, 172.16.165.33, 0.0.0.0, ''",
        "tunl0, veth, 0.0.0.0, 0.0.0.0, ''",
        "tunl0, tun, 0.0.0.0, 0.0.0.0, ''",
        "tunl0, dummy, 0.0.0.0, 0.0.0.0, ''",
        "tunl0, vxlan, 0.0.0.0, 0.0.0.0, 'of kind vxlan, not an ipip link'",
        "far, veth, 0.0.0.0, 0.0.0.0, 'of kind veth, not an ipip link'",
        "eth1, '', 0.0.0.0, 0.0.0.0, 'a hardware interface, not an ipip link'",
        "onl0, ipip, 0.0.0.0, 192.0.2.1, 'an ipip link to 192.0.2.1 only'",
        "onl0, ipip, 192.0.2.7, 0.0.0.0, ''",
    })
    void existingTunnelMustAcceptAllPeers(String name, String kind, String local, String remote, String reason) {
        Link link = new Link(
                name, kind, 1480, true, List.of(), Ipv4.parse(local), Ipv4.parse(remote), List.of(), Link.Tunnel.NONE);
        Dump dump = new Dump(List.of(ETH0, link), Table.EMPTY, Set.of(), true, true);
        String message =
                "tunnel: " + name + " is " + reason + "; choose another name (default tunl0) or delete the link";
        assertThat(LinkPlan.unusable(dump, named(name, "")).orElse("")).isEqualTo(reason.isEmpty() ? "" : message);
    }

    @ParameterizedTest
    @CsvSource({
        "onl0, ipip, 192.0.2.7, true",
        "onl0, ipip, 172.16.165.33, false",
        "onl0, ipip, 0.0.0.0, false",
        "onl1, ipip, 192.0.2.7, false",
        "onl0, gre, 192.0.2.7, false",
    })
    void tunnelOfOldNodeIpIsStale(String name, String kind, String local, boolean stale) {
        Link link =
                new Link(name, kind, 1480, true, List.of(), Ipv4.parse(local), Ipv4.ANY, List.of(), Link.Tunnel.NONE);
        Dump dump = new Dump(List.of(ETH0, link), Table.EMPTY, Set.of(), true, true);
        assertThat(LinkPlan.stale(dump, named("onl0", "")).isPresent()).isEqualTo(stale);
    }

    @ParameterizedTest
    @CsvSource({
        "tunl0, onl0, ipip, 172.16.165.33, 0.0.0.0, true",
        "onl1, onl0, ipip, 172.16.165.33, 0.0.0.0, true",
        "onl0, onl0, ipip, 172.16.165.33, 0.0.0.0, false",
        "onl1, onl0, ipip, 172.16.165.33, 192.0.2.1, false",
        "onl1, onl0, ipip, 192.0.2.7, 0.0.0.0, false",
        "onl1, tunl0, ipip, 0.0.0.0, 0.0.0.0, false",
        "onl1, onl0, gre, 172.16.165.33, 0.0.0.0, false",
    })
    void secondTunnelOfNodeIpConflicts(
            String tunnel, String name, String kind, String local, String remote, boolean conflicting) {
        Link link = new Link(
                name, kind, 1480, true, List.of(), Ipv4.parse(local), Ipv4.parse(remote), List.of(), Link.Tunnel.NONE);
        Dump dump = new Dump(List.of(ETH0, link), Table.EMPTY, Set.of(), true, true);
        assertThat(LinkPlan.conflicting(dump, named(tunnel, "")).isPresent()).isEqualTo(conflicting);
    }

    @ParameterizedTest
    @CsvSource({
        "tunl0, tunl0, 0.0.0.0, false",
        "tunl0, onl0, 0.0.0.0, false",
        "onl0, tunl0, 0.0.0.0, true",
        "onl0, onl0, 192.0.2.7, true",
        "onl0, onl0, 0.0.0.0, false",
    })
    void newNamedTunnelNeedsNodeIp(String tunnel, String name, String local, boolean needed) {
        Link link =
                new Link(name, "ipip", 1480, true, List.of(), Ipv4.parse(local), Ipv4.ANY, List.of(), Link.Tunnel.NONE);
        Dump dump = new Dump(List.of(ETH0, link), Table.EMPTY, Set.of(), true, true);
        assertThat(LinkPlan.needsNodeIp(dump, named(tunnel, ""))).isEqualTo(needed);
    }

    @ParameterizedTest
    @CsvSource({
        "eth0, 192.0.2.1/24 192.0.2.9/32, 192.0.2.1/24",
        "eth0, 192.0.2.9/32 192.0.2.1/24, 192.0.2.1/24",
        "eth0, 192.0.2.1/24 192.0.2.9/24, 192.0.2.1/24",
        "eth0, 192.0.2.1/24 198.51.100.1/24, 192.0.2.1/24 198.51.100.1/24",
        "eth0, 192.0.2.1/32, 192.0.2.1/32",
        "lo, 127.0.0.1/8 192.0.2.1/32, 127.0.0.1/8 192.0.2.1/32",
    })
    void addressesOfKeepalivedAreNotFixed(String name, String addresses, String fixed) {
        assertThat(link(name, "", 1500, true, addresses.split(" ", -1)).fixedAddresses())
                .extracting(Link.Address::toString)
                .containsExactly(fixed.split(" ", -1));
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.9, 192.0.2.1", "192.0.2.1, 192.0.2.1", "198.51.100.1, 198.51.100.1"})
    void mainAddressReplacesThatOfKeepalived(String address, String fixed) {
        Link eth0 = link("eth0", "", 1500, true, "192.0.2.9/32", "192.0.2.1/24");
        Dump dump = new Dump(List.of(ETH0, eth0), Table.EMPTY, Set.of(), true, true);
        assertThat(LinkPlan.fixedAddress(dump, Ipv4.parse(address))).isEqualTo(Ipv4.parse(fixed));
    }

    @Test
    void existingBridgeMustBeBridge() {
        Link bridge = link("mybr0", "bridge", 1500, true);
        Dump dump = new Dump(List.of(ETH0, TUNNEL, bridge), Table.EMPTY, Set.of(), true, true);
        assertThat(LinkPlan.unusable(dump, named("tunl0", "mybr0"))).isEmpty();
        assertThat(LinkPlan.unusable(dump, named("tunl0", "eth0")))
                .contains("bridge: eth0 is a hardware interface, not a bridge; choose another name or delete the link");
    }

    @Test
    void tunnelAddressMustBeSlash32() {
        Link tunnel = link("tunl0", "ipip", 1480, true, "10.42.1.0/24");
        assertThat(changes(want(0, ""), true, ETH0, tunnel)).containsExactly("ip address add 10.42.1.0/32 dev tunl0");
    }

    @Test
    void bridgeIsConfiguredOnlyIfRequested() {
        Link bridge = link("mybr0", "bridge", 9000, false);
        assertThat(changes(want(0, "mybr0"), true, ETH0, TUNNEL, bridge))
                .containsExactly("ip address add 10.42.1.1/24 dev mybr0", "ip link set mybr0 up");
        assertThat(changes(want(0, ""), true, ETH0, TUNNEL, bridge)).isEmpty();
    }

    @Test
    void forwardingIsEnabledOnlyIfRequested() {
        assertThat(changes(want(0, ""), false, ETH0, TUNNEL)).containsExactly("sysctl -w net.ipv4.ip_forward=2");
        TunnelSettings without = new TunnelSettings(
                "tunl0", List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.16.165.33"), 0, "", false);
        assertThat(changes(without, false, ETH0, TUNNEL)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1500, 1480", "9000, 8980", "576, 556", "80, 68", "65535, 65515", "65536, 65515"})
    void tunnelMtuIsUnderlayMtuMinusHeader(int underlay, int tunnel) {
        Link eth0 = link("eth0", "", underlay, true, "172.16.165.33/24");
        Dump dump = new Dump(List.of(eth0), Table.EMPTY, Set.of(), true, true);
        assertThat(LinkPlan.mtu(dump, want(0, ""))).isEqualTo(tunnel);
        assertThat(LinkPlan.mtu(dump, want(1400, ""))).isEqualTo(1400);
    }

    @ParameterizedTest
    @CsvSource({"lo, ''", "lo7, dummy"})
    void nodeIpOnLoopbackUsesSmallestMtu(String name, String kind) {
        Link node = link(name, kind, 65_536, true, "172.16.165.33/32");
        Link[] links = {
            node,
            link("eth0", "", 9000, true, "192.0.2.1/31"),
            link("eth1", "", 1500, true, "192.0.2.3/31"),
            link("eth2", "", 1400, false, "192.0.2.5/31"),
            link("tap0", "tun", 1300, true),
            link("mybr0", "bridge", 1280, true, "10.42.1.1/24"),
            TUNNEL
        };
        assertThat(changes(want(0, "mybr0"), true, links)).isEmpty();
        assertThat(changes(want(0, ""), true, node, TUNNEL)).containsExactly("ip link set tunl0 mtu 65515");
    }

    @Test
    void missingUnderlayKeepsTunnelMtu() {
        Link other = link("eth0", "", 9000, true, "172.16.165.34/24");
        assertThat(changes(want(0, ""), true, other, TUNNEL)).isEmpty();
    }

    @Test
    void underlayIsTheLinkWithNodeIp() {
        Link tunnel = link("tunl0", "ipip", 1480, true, "172.16.165.33/32", "10.42.1.0/32");
        List<Link> links = new ArrayList<>(List.of(tunnel, ETH0));
        Dump dump = new Dump(links, Table.EMPTY, Set.of(), true, true);
        assertThat(LinkPlan.underlay(dump, want(0, ""))).contains(ETH0);
        links.remove(ETH0);
        assertThat(LinkPlan.underlay(new Dump(links, Table.EMPTY, Set.of(), true, true), want(0, "")))
                .isEmpty();
    }
}
