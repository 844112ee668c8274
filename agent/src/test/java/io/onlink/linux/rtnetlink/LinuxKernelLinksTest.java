package io.onlink.linux.rtnetlink;

import static io.onlink.linux.Namespace.inside;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Route;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkSocket;
import io.onlink.linux.netlink.Uapi;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
class LinuxKernelLinksTest {
    /** Before Linux 5.18, the agent's address looks like this one. */
    @Test
    void unmarkedAddressOfOursIsNoForeignUse() throws Exception {
        Namespace.inside(() -> {
            Namespace.run("ip link add mybr0 type bridge");
            Namespace.run("ip address add fd42:1::1/64 dev mybr0");
            try (LinuxKernel kernel = LinuxKernel.open("tunl1")) {
                assertThat(kernel.foreignUse("mybr0", Set.of())).isPresent();
                assertThat(kernel.foreignUse("mybr0", Set.of(Ip.parse("fd42:1::1"))))
                        .isEmpty();
            }
        });
    }

    private static Route plain(String dst, String gateway) {
        return Route.plain(Prefix.parse(dst), Ipv4.parse(gateway));
    }

    private static Link.Address address(String text) {
        Prefix prefix = Prefix.parse(text);
        return new Link.Address(prefix.base().v4(), prefix.length(), Link.Maker.US);
    }

    @Test
    void linksAndAddressesAreReadAndSet() throws Exception {
        inside(() -> {
            run("ip link set tunl1 down");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(kernel.dump().link("tunl1")).hasValueSatisfying(link -> {
                    assertThat(link).isEqualTo(new Link("tunl1", "veth", 1500, false, link.addresses()));
                    assertThat(link.addresses()).hasToString("[10.42.1.0/32]");
                    assertThat(link.addresses().get(0).maker()).isNotEqualTo(Link.Maker.US);
                });
                assertThat(kernel.apply(List.of(
                                new Change.SetMtu("tunl1", 1480),
                                new Change.AddAddress("tunl1", address("10.42.2.0/32")),
                                new Change.AddAddress("tunl1", address("10.42.2.0/32")),
                                new Change.DeleteAddress("tunl1", address("10.42.1.0/32")),
                                new Change.SetUp("tunl1"))))
                        .isEmpty();
                assertThat(kernel.dump().link("tunl1"))
                        .contains(new Link(
                                "tunl1",
                                "veth",
                                1480,
                                true,
                                List.of(new Link.Address(Ipv4.parse("10.42.2.0"), 32, Link.Maker.US))));
                assertThat(kernel.dump().link("lo")).map(Link::kind).contains("");
                assertThat(run("ip -brief address show tunl1")).contains("UP").contains("10.42.2.0/32");
            }
        });
    }

    @Test
    void alternativeNameIsNotTheLink() throws Exception {
        inside(() -> {
            run("ip link property add dev tunl1 altname lan0");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(kernel.realName("lan0")).contains("tunl1");
                assertThat(kernel.realName("lan1")).isEmpty();
                assertThat(kernel.index("lan0")).isEmpty();
                assertThat(kernel.index("tunl1")).isPresent();
                assertThat(kernel.apply(List.of(new Change.CreateLink("lan0", "bridge", Ipv4.ANY))))
                        .hasSize(1);
            }
        });
    }

    /** No address here has IFA_PROTO, as on kernels before 5.18. */
    @Test
    void leaveKeepsForeignTunnelAddress() throws Exception {
        inside(() -> {
            TunnelSettings links = new TunnelSettings(
                    Namespace.TUNNEL, List.of(Prefix.parse("10.42.1.0/24")), Ipv4.parse("172.16.0.1"), 1480, "", false);
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(kernel.dump().link("tunl1").orElseThrow().addresses())
                        .extracting(Link.Address::maker)
                        .containsExactly(Link.Maker.OTHER);
                assertThat(new Reconciler(kernel, links, Reconciler.MAX_PLAIN_PEERS, List.of()).withdraw())
                        .isEmpty();
                assertThat(run("ip -brief address show tunl1")).contains("10.42.1.0/32");
            }
        });
    }

    @Test
    void addressNeededByForeignRouteIsKept() throws Exception {
        inside(() -> {
            run("ip link set tunl1 up");
            run("ip route add 10.99.0.0/24 via 172.16.0.9 dev tunl1 proto static onlink");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                List<Change> away = List.of(new Change.DeleteAddress("tunl1", address("10.42.1.0/32")));
                assertThat(kernel.apply(away))
                        .extracting(Failure::toString)
                        .containsExactly(
                                "ip address del 10.42.1.0/32 dev tunl1: EBUSY, the foreign route 10.99.0.0/24"
                                        + " (protocol 4, table 254) depends on it and would be deleted too; delete that route first");
                assertThat(run("ip route show dev tunl1")).startsWith("10.99.0.0/24 via 172.16.0.9 proto static");
                run("ip address add 10.42.2.0/32 dev tunl1");
                run("ip route add 10.98.0.0/24 via 172.16.0.9 dev tunl1 proto static src 10.42.1.0 onlink");
                assertThat(kernel.apply(away)).hasSize(1);
                run("ip route del 10.98.0.0/24");
                assertThat(kernel.apply(away)).isEmpty();
                assertThat(run("ip route show dev tunl1")).startsWith("10.99.0.0/24 via 172.16.0.9 proto static");
            }
        });
    }

    /** First shows that the kernel deletes the route together with the address. */
    @Test
    void addressUsedAsForeignSourceIsKept() throws Exception {
        inside(() -> {
            run("ip address add 172.17.0.1/24 dev far");
            run("ip nexthop add id 7 via 172.17.0.9 dev far");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                List<Change> away = List.of(new Change.DeleteAddress("tunl1", address("10.42.1.0/32")));
                for (String rest : List.of(
                        "via 172.17.0.9 dev far src 10.42.1.0",
                        "nhid 7 src 10.42.1.0",
                        "nexthop via 172.16.0.8 dev tunl1 onlink nexthop via 172.16.0.9 dev tunl1 onlink")) {
                    run("ip route add 10.98.0.0/24 " + rest);
                    run("ip address del 10.42.1.0/32 dev tunl1");
                    assertThat(run("ip route show 10.98.0.0/24")).as(rest).isEmpty();
                    run("ip address add 10.42.1.0/32 dev tunl1");
                    run("ip route add 10.98.0.0/24 " + rest);
                    assertThat(kernel.apply(away))
                            .as(rest)
                            .extracting(Failure::errno)
                            .containsExactly("EBUSY");
                    assertThat(kernel.foreignUse("tunl1", Set.of()))
                            .as(rest)
                            .hasValueSatisfying(text -> assertThat(text).startsWith("route 10.98.0.0/24 "));
                    run("ip route del 10.98.0.0/24");
                }
                run("ip route add 10.98.0.0/24 via 172.17.0.9 dev far src 10.42.1.0");
                run("ip address add 10.42.1.0/32 dev far");
                assertThat(kernel.foreignUse("tunl1", Set.of())).isEmpty();
                assertThat(kernel.apply(away)).isEmpty();
                assertThat(run("ip route show 10.98.0.0/24")).contains("src 10.42.1.0");
            }
        });
    }

    @Test
    void bridgeWithDefaultRouteSourceIsInUse() throws Exception {
        inside(() -> {
            run("ip address add 172.17.0.1/24 dev far");
            run("ip link add mybr0 type bridge");
            run("ip address add 10.42.1.1/24 dev mybr0");
            run("ip link set mybr0 up");
            run("ip route add default via 172.17.0.9 dev far src 10.42.1.1");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(kernel.foreignUse("mybr0", Set.of()))
                        .contains("route 0.0.0.0/0 src 10.42.1.1 (protocol 3, table 254)");
                assertThat(kernel.foreignUse("tunl1", Set.of())).isEmpty();
            }
        });
    }

    /**
     * Without the option NETLINK_GET_STRICT_CHK every kernel returns the routes of all links, like kernels before 4.20.
     */
    @Test
    void routesOfOtherLinksAreIgnored() throws Exception {
        inside(() -> {
            run("ip address add 172.17.0.1/24 dev far");
            run("ip -6 address add 2001:db8::1/64 dev far nodad");
            run("ip route add default nexthop via 172.17.0.8 dev far nexthop via 172.17.0.9 dev far");
            run("ip -6 route add default nexthop via 2001:db8::8 dev far nexthop via 2001:db8::9 dev far");
            try (NetlinkConnection connection = new NetlinkConnection(() -> {
                NetlinkSocket socket = NetlinkSocket.open(Uapi.NETLINK_ROUTE, 1 << 20);
                socket.connectToKernel();
                return socket;
            })) {
                LinkChanges links = new LinkChanges(connection);
                assertThat(links.foreignUse("tunl1", Set.of())).isEmpty();
                assertThat(links.foreignUse("far", Set.of())).contains("route 0.0.0.0/0 (protocol 3, table 254)");
                run("ip route del default");
                run("ip -6 address del 2001:db8::1/64 dev far");
                assertThat(links.foreignUse("far", Set.of())).contains("route 0:0:0:0:0:0:0:0/0 (protocol 3)");
            }
        });
    }

    @Test
    void addressWithForeignSecondaryIsKept() throws Exception {
        inside(() -> {
            run("sysctl -qw net.ipv4.conf.all.promote_secondaries=0");
            run("sysctl -qw net.ipv4.conf.tunl1.promote_secondaries=0");
            Link.Address ours = new Link.Address(Ipv4.parse("10.42.5.1"), 24, Link.Maker.US);
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(kernel.apply(List.of(new Change.AddAddress("tunl1", ours))))
                        .isEmpty();
                run("ip address add 10.42.5.7/24 dev tunl1");
                List<Change> away = List.of(new Change.DeleteAddress("tunl1", ours));
                assertThat(kernel.apply(away))
                        .extracting(Failure::toString)
                        .containsExactly(
                                "ip address del 10.42.5.1/24 dev tunl1: EBUSY, the foreign address 10.42.5.7/24"
                                        + " is secondary to it and would be deleted too; delete that address first, or set"
                                        + " net.ipv4.conf.tunl1.promote_secondaries to 1");
                run("sysctl -qw net.ipv4.conf.tunl1.promote_secondaries=1");
                assertThat(kernel.apply(away)).isEmpty();
                assertThat(run("ip -brief address show tunl1"))
                        .contains("10.42.5.7/24")
                        .doesNotContain("10.42.5.1/24");
            }
        });
    }

    @Test
    void foreignRoutesThroughLinkAreFound() throws Exception {
        inside(() -> {
            run("ip link set tunl1 up");
            run("ip link set far up");
            run("ip address add 172.17.0.1/24 dev far");
            run("ip route add 10.97.0.0/24 via 172.17.0.9 proto static");
            run("ip route add 10.96.0.0/24 proto static nexthop via 172.17.0.8 nexthop via 172.17.0.9");
            run("ip route add 10.42.2.0/24 via 172.16.0.2 dev tunl1 onlink proto 114");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(kernel.foreignUse("tunl1", Set.of())).isEmpty();
                run("ip nexthop add id 7 via 172.16.0.9 dev tunl1 onlink proto static");
                assertThat(kernel.foreignUse("tunl1", Set.of())).contains("nexthop object 7 (protocol 4)");
                for (String way : List.of(
                        "via 172.16.0.9 dev tunl1 onlink",
                        "via 172.16.0.9 dev tunl1 onlink table 99",
                        "nhid 7",
                        "nexthop via 172.16.0.9 dev tunl1 onlink nexthop via 172.17.0.9")) {
                    for (int compat = 0; compat < 2; compat++) {
                        run("sysctl -qw net.ipv4.nexthop_compat_mode=" + compat);
                        run("ip route add 10.99.0.0/24 proto static " + way);
                        assertThat(kernel.foreignUse("tunl1", Set.of()))
                                .as(way)
                                .hasValueSatisfying(
                                        text -> assertThat(text).startsWith("route 10.99.0.0/24 (protocol 4, table "));
                        run("ip route del 10.99.0.0/24 proto static" + (way.endsWith("table 99") ? " table 99" : ""));
                        assertThat(kernel.foreignUse("tunl1", Set.of()))
                                .hasValueSatisfying(text -> assertThat(text).startsWith("nexthop object 7 "));
                    }
                }
                assertThat(kernel.foreignUse("none0", Set.of())).isEmpty();
            }
        });
    }

    @Test
    void foreignIpv6AndStackedLinksAreFound() throws Exception {
        inside(() -> {
            run("ip link add mybr0 type bridge");
            run("ip link set mybr0 up");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(run("ip -6 address show dev mybr0")).contains("fe80::");
                assertThat(kernel.foreignUse("mybr0", Set.of())).isEmpty();
                // Docker leaves this address behind, so it is no sign of use.
                run("ip -6 address add fe80::1/64 dev mybr0");
                for (String[] use : new String[][] {
                    {"address", "2001:db8::1/64 dev mybr0", "address 2001:db8:0:0:0:0:0:1/64"},
                    {"address", "fe80::2/64 dev mybr0", "address fe80:0:0:0:0:0:0:2/64"},
                    {"route", "2001:db8:5::/48 via fe80::9 dev mybr0", "route 2001:db8:5:0:0:0:0:0/48 (protocol 3)"},
                    {
                        "route",
                        "default table 9 nexthop via fe80::8 dev mybr0 nexthop via fe80::9 dev mybr0",
                        "route 0:0:0:0:0:0:0:0/0 (protocol 3)"
                    },
                    {"link", "up0 link mybr0 type macvlan", "link up0"},
                    {"link", "port0 master mybr0 type veth", "link port0"},
                    {"link", "vx0 type vxlan id 5 dev mybr0 dstport 4789 group 239.1.1.1", "link vx0"}
                }) {
                    run("ip -6 " + use[0] + " add " + use[1]);
                    assertThat(kernel.foreignUse("mybr0", Set.of())).contains(use[2]);
                    assertThat(kernel.foreignUse("tunl1", Set.of())).isEmpty();
                    run("ip -6 " + use[0] + " del " + use[1].replaceAll(" (link|master|type) .*", ""));
                    assertThat(kernel.foreignUse("mybr0", Set.of())).isEmpty();
                }
            }
        });
    }

    @Test
    void missingLinkIsReported() throws Exception {
        inside(() -> {
            try (LinuxKernel kernel = LinuxKernel.open("none0")) {
                assertThat(kernel.apply(List.of(
                                new Change.AddRoute(plain("10.42.2.0/24", "172.16.0.2")),
                                new Change.AddAddress("none0", address("10.42.2.0/32")),
                                new Change.SetUp("none0"))))
                        .extracting(Failure::errno)
                        .containsOnly("ENODEV")
                        .hasSize(3);
            }
        });
    }

    @Test
    void missingKernelModuleIsNamed() throws Exception {
        inside(() -> {
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(kernel.apply(List.of(new Change.CreateLink("mesh0", "nosuchkind", Ipv4.ANY))))
                        .singleElement()
                        .hasToString(
                                "ip link add mesh0 type nosuchkind: EOPNOTSUPP, this kernel has no nosuchkind module; "
                                        + "run 'modprobe nosuchkind' or install the kernel's extra modules");
            }
        });
    }

    @Test
    void creatingAnExistingLinkSucceeds() throws Exception {
        inside(() -> {
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                Change create = new Change.CreateLink("mesh0", "bridge", Ipv4.ANY);
                assertThat(kernel.apply(List.of(create, create))).isEmpty();
                assertThat(kernel.dump().link("mesh0")).map(Link::kind).contains("bridge");
            }
        });
    }

    @Test
    void forwardingIsTurnedOn() throws Exception {
        inside(() -> {
            run("sysctl -qw net.ipv4.ip_forward=0");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(kernel.dump().forwarding()).isFalse();
                assertThat(kernel.apply(List.of(new Change.EnableForwarding(""))))
                        .isEmpty();
                assertThat(kernel.dump().forwarding()).isTrue();
            }
        });
    }

    @Test
    void findsTheSourceAddress() throws Exception {
        inside(() -> {
            run("ip address add 172.16.0.1/24 dev far");
            try (LinuxKernel kernel = LinuxKernel.open(Namespace.TUNNEL)) {
                assertThat(kernel.sourceFor(Ipv4.parse("172.16.0.77"))).contains(Ipv4.parse("172.16.0.1"));
                assertThat(kernel.sourceFor(Ipv4.parse("8.8.8.8"))).isEmpty();
            }
        });
    }

    @Test
    void countersBelongToTheNamespace() throws Exception {
        inside(() -> {
            run("ping -q -c 3 -i 0.01 127.0.0.1");
            assertThat(ProcFiles.counters().get("lo").transmitPackets()).isEqualTo(6);
            assertThat(ProcFiles.counters().get("lo").receiveBytes()).isEqualTo(6 * 84);
            assertThat(ProcFiles.counters()).doesNotContainKey("none0");
        });
    }
}
