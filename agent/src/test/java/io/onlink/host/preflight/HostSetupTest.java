package io.onlink.host.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.FakeKernel;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.LinkPlan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.extension.original.OriginalState;
import io.onlink.extension.underlay.NodeIp;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Links;
import io.onlink.linux.model.Table;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HostSetupTest {
    private static Link link(String name, String kind, boolean up) {
        return new Link(name, kind, 1480, up, List.of());
    }

    @Test
    void otherTunnelsMustBeUpAndIpip() {
        List<Link> links = List.of(
                link("eth0", "", true),
                link("tunl0", "ipip", true),
                link("office", "ipip", true),
                link("asleep", "ipip", false),
                link("gre1", "gre", true));
        Dump dump = new Dump(links, Table.EMPTY, Set.of(), false, true);
        assertThat(LinkPlan.otherTunnels(dump, "tunl0")).containsExactly("office");
    }

    /** Detects the node IP from the source addresses of the routes to peers, each given as PEER SOURCE. */
    private static String mostFrequent(String... ways) {
        Map<Ipv4, Ipv4> sources = new LinkedHashMap<>();
        for (String way : ways) {
            String[] ends = way.split(" ", -1);
            sources.put(Ipv4.parse(ends[0]), Ipv4.parse(ends[1]));
        }
        return NodeIp.mostFrequent(sources)
                .map(way -> way.getKey() + " " + way.getValue())
                .orElse("none");
    }

    @Test
    void theNodeIpIsThatOfMostRoutes() {
        assertThat(mostFrequent("172.17.0.5 172.17.0.1", "172.31.7.2 172.31.7.9", "172.31.7.3 172.31.7.9"))
                .isEqualTo("172.31.7.2 172.31.7.9");
        assertThat(mostFrequent("172.17.0.1 172.17.0.1", "172.31.7.2 172.31.7.9"))
                .isEqualTo("172.31.7.2 172.31.7.9");
        assertThat(mostFrequent("172.31.7.9 172.31.7.9")).isEqualTo("none");
        assertThat(mostFrequent()).isEqualTo("none");
    }

    /** A single address is no network, unless it is the node IP. */
    @ParameterizedTest
    @CsvSource({
        "172.31.7.9/24 10.42.1.200/32, ''",
        "172.31.7.9/32 10.42.1.200/32, ''",
        "172.31.7.9/24 10.42.1.200/24, 10.42.1.0/24",
        "172.31.7.9/24 10.42.0.7/16, 10.42.0.0/16",
        "10.42.1.9/32, 10.42.1.9/32",
    })
    void subnetMustNotOverlapUnderlayNetworks(String addresses, String network) {
        List<Link.Address> there =
                Stream.of(addresses.split(" ", -1)).map(FakeKernel::address).toList();
        Link underlay = new Link("eth0", "", 1500, true, there);
        List<Prefix> subnets = List.of(Prefix.parse("10.42.1.0/24"));
        ThrowingCallable check =
                () -> HostSetup.checkSubnets(subnets, there.get(0).local(), underlay);
        if (network.isEmpty()) {
            assertThatCode(check).doesNotThrowAnyException();
        } else {
            assertThatThrownBy(check)
                    .hasMessage("subnet: 10.42.1.0/24 overlaps the underlay network " + network
                            + " on eth0; choose a subnet outside it, and offer that network with the setting lan");
        }
    }

    @Test
    void alternativeNameOfALinkIsRejected() throws Exception {
        FakeKernel kernel = new FakeKernel("172.31.7.9/24", true);
        kernel.alternativeName("eth0", "lan0");
        HostSetup.checkName("bridge", "", kernel);
        HostSetup.checkName("bridge", "mybr0", kernel);
        HostSetup.checkName("bridge", "eth0", kernel);
        assertThatThrownBy(() -> HostSetup.checkName("bridge", "lan0", kernel))
                .hasMessage("bridge: lan0 is an alternative name of the link eth0; choose another name");
    }

    private static final Ipv4 NOW = Ipv4.parse("172.31.7.9");
    private static final Link STALE = new Link(
            "onl0", "ipip", 1480, true, List.of(), Ipv4.parse("172.31.7.1"), Ipv4.ANY, List.of(), Link.Tunnel.NONE);

    @TempDir
    private Path directory;

    /** A stale tunnel with interface index 7. */
    private StaleTunnel tunnel(Link link, boolean made, String route) throws KernelException {
        OriginalState before = OriginalState.in(directory);
        if (made) {
            before.noteMade("onl0", 7);
        }
        Links links = new Links() {
            @Override
            public OptionalInt index(String name) {
                return OptionalInt.of(7);
            }

            @Override
            public Optional<String> realName(String name) {
                return Optional.of(name);
            }

            @Override
            public Optional<String> foreignUse(String name, Set<Ip> ours) {
                return route.isEmpty() ? Optional.empty() : Optional.of(route);
            }
        };
        return StaleTunnel.of(link, links, before);
    }

    private static Link stale(String address, Link.Maker maker) {
        Link.Address there = new Link.Address(Ipv4.parse(address), 32, maker);
        return new Link(
                "onl0", "ipip", 1480, true, List.of(there), STALE.local(), Ipv4.ANY, List.of(), Link.Tunnel.NONE);
    }

    private void refused(Link stale, String route, String message) throws KernelException {
        FakeKernel kernel = new FakeKernel("172.31.7.9/24", true, "onl0");
        StaleTunnel former = tunnel(stale, true, route);
        assertThatThrownBy(() -> HostSetup.deleteStale(kernel, NOW, former))
                .isInstanceOfSatisfying(
                        ExitException.class,
                        refusal -> assertThat(refusal.status()).isEqualTo(69))
                .hasMessage("tunnel: onl0 has the node IP 172.31.7.1 instead of 172.31.7.9; " + message);
        assertThat(kernel.written()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            value = Link.Maker.class,
            names = {"OTHER", "UNKNOWN"})
    void aTunnelWithAForeignAddressIsKept(Link.Maker maker) throws KernelException {
        refused(
                stale("10.42.77.0", maker),
                "",
                "it has the address 10.42.77.0/32, which does not belong to Onlink and would be deleted with it; to keep"
                        + " both, run `ip link set onl0 type ipip local 172.31.7.9`; otherwise delete that address");
    }

    @Test
    void aTunnelWithAForeignRouteIsKept() throws KernelException {
        refused(
                stale("10.42.1.0", Link.Maker.US),
                "route 10.99.0.0/24 (protocol 4, table 254)",
                "it carries the route 10.99.0.0/24 (protocol 4, table 254), which does not belong to Onlink and would be"
                        + " deleted with it; to keep both, run `ip link set onl0 type ipip local 172.31.7.9`; otherwise"
                        + " delete that first");
    }

    @Test
    void ownAddressesAreDeletedWithTheTunnel() throws Exception {
        FakeKernel kernel = new FakeKernel("172.31.7.9/24", true, "onl0");
        HostSetup.deleteStale(kernel, NOW, tunnel(stale("10.42.1.0", Link.Maker.US), true, ""));
        assertThat(kernel.written()).containsExactly("ip link del onl0");
    }

    @Test
    void aNewNodeIpReplacesTheTunnel() throws Exception {
        FakeKernel kernel = new FakeKernel("172.31.7.9/24", true, "onl0");
        kernel.apply(List.of(new Change.CreateLink("onl0", "ipip", STALE.local()), new Change.SetUp("onl0")));
        kernel.written();
        HostSetup.deleteStale(kernel, NOW, tunnel(STALE, true, ""));
        TunnelSettings links = new TunnelSettings("onl0", List.of(Prefix.parse("10.42.1.0/24")), NOW, 0, "", false);
        assertThat(new Reconciler(kernel, links, Reconciler.MAX_PLAIN_PEERS, List.of())
                        .reconcile(dump -> PeerView.EMPTY, dst -> false)
                        .tunnelUp())
                .isTrue();
        assertThat(kernel.written())
                .containsExactly(
                        "ip link del onl0",
                        "ip link add onl0 type ipip local 172.31.7.9",
                        "ip link set onl0 mtu 1480",
                        "ip address add 10.42.1.0/32 dev onl0",
                        "ip link set onl0 up");
    }

    @Test
    void foreignTunnelWithAnotherNodeIpIsRefused() throws KernelException {
        FakeKernel kernel = new FakeKernel("172.31.7.9/24", true, "onl0");
        assertThatThrownBy(() -> HostSetup.deleteStale(kernel, NOW, tunnel(STALE, false, "")))
                .isInstanceOfSatisfying(
                        ExitException.class,
                        refusal -> assertThat(refusal.status()).isEqualTo(69))
                .hasMessage("tunnel: onl0 has the node IP 172.31.7.1 instead of 172.31.7.9; delete it with"
                        + " `ip link del onl0`, then the agent creates its own");
        assertThat(kernel.written()).isEmpty();
    }

    /** Prepares a host where the link onl0 has the node IP. Returns the changes. */
    private List<String> start(String tunnel, boolean ours) throws Exception {
        FakeKernel kernel = new FakeKernel("172.31.7.9/24", true, tunnel);
        kernel.apply(List.of(new Change.CreateLink("onl0", "ipip", NOW), new Change.SetUp("onl0")));
        kernel.written();
        List<String> flags = List.of("--subnet", "10.42.1.0/24", "--node-ip", "172.31.7.9", "--tunnel", tunnel);
        Namespace.inside(() -> {
            Namespace.run("ip link add onl0 type bridge");
            try (LinuxKernel linux = LinuxKernel.open(tunnel)) {
                OriginalState before = OriginalState.in(directory);
                if (ours) {
                    before.noteMade("onl0", linux.index("onl0").orElseThrow());
                }
                HostSetup host = new HostSetup(FreshHost.reader().read(flags, Map.of()), kernel, linux, before);
                TunnelSettings links = host.links(NOW, List.of(Prefix.parse("10.42.1.0/24")));
                host.setUp(new Reconciler(kernel, links, Reconciler.MAX_PLAIN_PEERS, List.of()), links);
            }
        });
        return kernel.written();
    }

    @Test
    @Tag("netns")
    void aRenamedTunnelReplacesTheOldOne() throws Exception {
        assertThat(start("onl1", true))
                .containsSubsequence(
                        "ip link del onl0", "ip link add onl1 type ipip local 172.31.7.9", "ip link set onl1 up");
        assertThat(start("tunl0", true))
                .containsSubsequence("ip link del onl0", "ip link add tunl0 type ipip", "ip link set tunl0 up");
    }

    @Test
    @Tag("netns")
    void foreignTunnelWithOurNodeIpIsKept() throws Exception {
        assertThatThrownBy(() -> start("onl1", false))
                .isInstanceOfSatisfying(
                        ExitException.class,
                        refusal -> assertThat(refusal.status()).isEqualTo(69))
                .hasMessage(
                        "tunnel: onl0 has the node IP 172.31.7.9 too, and the kernel allows only one such ipip link;"
                                + " delete it with `ip link del onl0`, or set tunnel to onl0");
        assertThat(start("tunl0", false)).doesNotContain("ip link del onl0").contains("ip link set tunl0 up");
    }

    @Test
    void oldTunnelWithAForeignAddressIsKept() throws Exception {
        Link.Address foreign = new Link.Address(Ipv4.parse("10.42.77.0"), 32, Link.Maker.OTHER);
        Link duplicate =
                new Link("onl0", "ipip", 1480, true, List.of(foreign), NOW, Ipv4.ANY, List.of(), Link.Tunnel.NONE);
        TunnelSettings links = new TunnelSettings("onl1", List.of(Prefix.parse("10.42.1.0/24")), NOW, 0, "", false);
        FakeKernel kernel = new FakeKernel("172.31.7.9/24", true, "onl1");
        assertThatThrownBy(() -> HostSetup.deleteDuplicate(kernel, links, tunnel(duplicate, true, ""), true))
                .hasMessage(
                        "tunnel: onl0 has the node IP 172.31.7.9 too, and the kernel allows only one such ipip link;"
                                + " it has the address 10.42.77.0/32, which does not belong to Onlink and would be deleted with"
                                + " it; to keep both, set tunnel to onl0; otherwise delete that address");
        assertThat(kernel.written()).isEmpty();
    }

    @Test
    @Tag("netns")
    void nodeIpReturnsOnlyToAFormerCard() throws Exception {
        Namespace.inside(() -> {
            Namespace.run("ip link add eth0 up type veth peer name mgmt");
            Namespace.run("ip link set mgmt up");
            Namespace.run("ip address add 172.31.2.3/24 dev eth0");
            Namespace.run("ip address add 192.168.9.2/24 dev mgmt");
            Namespace.run("ip route add default via 192.168.9.1 metric 500");
            Config config = FreshHost.reader()
                    .read(List.of("--subnet=10.42.1.0/24", "--seed=172.31.1.2", "--config=/dev/null"), Map.of());
            FactsFile facts = new FactsFile(StateDirectory.of(directory));
            try (LinuxKernel linux = LinuxKernel.open("tunl0")) {
                HostSetup host = new HostSetup(config, linux, linux, OriginalState.in(directory));
                TunnelSettings links = host.links(host.nodeIp(config.seeds()), config.subnets());
                host.rememberCard(new FactsFile(StateDirectory.of(directory.resolve("other"))), linux.dump(), links);
                Namespace.run("ip route add default via 172.31.2.1");
                assertThat(host.otherNodeIp(linux.dump(), links, true)).isEmpty();

                host.rememberCard(facts, linux.dump(), host.links(Ipv4.parse("172.31.2.3"), config.subnets()));
                host.rememberCard(new FactsFile(StateDirectory.of(directory)), linux.dump(), links);
                assertThat(host.otherNodeIp(linux.dump(), links, true)).contains(Ipv4.parse("172.31.2.3"));

                TunnelSettings returned = host.links(Ipv4.parse("172.31.2.3"), config.subnets());
                host.rememberCard(new FactsFile(StateDirectory.of(directory)), linux.dump(), returned);
                Namespace.run("ip route del default via 172.31.2.1");
                assertThat(host.otherNodeIp(linux.dump(), returned, true)).isEmpty();
            }
        });
    }
}
