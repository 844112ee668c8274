package io.onlink.feature.access;

import static io.onlink.feature.access.Policies.config;
import static io.onlink.feature.access.Policies.pass;
import static io.onlink.feature.access.Policies.peer;
import static io.onlink.feature.access.Policies.plan;
import static io.onlink.feature.access.Policies.policy;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.Patience;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.state.NodeStateFile;
import io.onlink.feature.boot.EarlyAccess;
import io.onlink.linux.Namespace;
import io.onlink.linux.model.Route;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("netns")
class AccessReconcilerTest {
    private static final Peer WEB = peer("web-1", 2, "10.42.2.0/24");
    private static final Peer GUEST = peer("guest", 5, "10.42.2.0/24");
    private static final String FLOW = "10.42.2.9 10.42.1.2 tcp/5432";
    private static final String RULE = "allow=web-*:all";

    private final AtomicInteger repairs = new AtomicInteger();

    private AccessReconciler running(Peer... peers) throws Exception {
        AccessReconciler access = new AccessReconciler(policy(RULE), repairs::incrementAndGet);
        access.start();
        pass(access, plan(List.of(peers)));
        return access;
    }

    private static Route route(String prefix, Peer to) {
        return Route.plain(Prefix.parse(prefix), to.nodeIp());
    }

    @Test
    void subnetIsDeniedWhileTheGuardAdmitsBothOwners() throws Exception {
        Namespace.inside(() -> {
            try (AccessReconciler access = running(WEB);
                    Outside outside = new Outside("mesh0")) {
                assertThat(outside.passes(FLOW)).isTrue();
                access.widen(plan(List.of(GUEST)));
                assertThat(outside.passes(FLOW)).isFalse();
                access.widen(plan(List.of(WEB)));
                assertThat(outside.passes(FLOW)).isFalse();
                access.narrow(plan(List.of(WEB)));
                assertThat(outside.passes(FLOW)).isTrue();
                access.widen(plan(List.of(peer("web-1", 99, "10.42.2.0/24")), route("10.42.2.0/24", WEB)));
                assertThat(outside.passes(FLOW))
                        .as("after a move to another node IP")
                        .isTrue();
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"10.42.2.0/24, false", "10.42.0.0/20, false", "10.42.2.128/25, false", "10.42.3.0/24, true"})
    void leftoverRouteToAnotherHostKeepsASubnetOut(String leftover, boolean passes) throws Exception {
        Namespace.inside(() -> {
            try (AccessReconciler access = running(WEB);
                    Outside outside = new Outside("mesh0")) {
                // A reconciliation (pass) skips its work only if Plan.peers() equals that of the previous Plan. Each
                // call of plan() creates new SharedIpip objects, which make those lists unequal, so all Plans derive
                // from this one.
                Plan clean = plan(List.of(WEB));
                pass(access, clean);
                pass(access, clean.keeping(List.of(route(leftover, GUEST))));
                assertThat(outside.passes(FLOW)).isEqualTo(passes);
                pass(access, clean);
                assertThat(outside.passes(FLOW)).isTrue();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void restartKeepsTheSetsUntilThePeersAreKnown(boolean sameOwner) throws Exception {
        Namespace.inside(() -> {
            Policies.install(config("lan=none allow=web-1:all"), List.of(WEB));
            try (AccessReconciler access = new AccessReconciler(policy(RULE), () -> {});
                    Outside outside = new Outside("mesh0")) {
                pass(access, plan(List.of(), route("10.42.2.0/24", WEB)));
                assertThat(outside.passes(FLOW)).isTrue();
                assertThat(outside.passes("10.42.2.9 192.168.75.20 tcp/22"))
                        .as("a new LAN")
                        .isFalse();
                access.start();
                access.widen(plan(List.of(WEB), route("10.42.2.0/24", sameOwner ? WEB : GUEST)));
                assertThat(outside.passes(FLOW)).isEqualTo(sameOwner);
            }
        });
    }

    /**
     * After a restart with a LAN removed from the settings, the agent's filter for tunnel traffic still admits packets
     * to that LAN until the first reconciliation ends. Until then the separate nftables table onlink-access, which
     * enforces the access policy, must block these packets. Repeated restarts must not duplicate a rule in that table.
     */
    @Test
    void restartKeepsARemovedLanClosedAndRepeatsNoRule() throws Exception {
        Namespace.inside(() -> {
            running(WEB).close();
            String before = run("nft list chain inet onlink-access arriving");
            try (AccessReconciler access = new AccessReconciler(policy(RULE + " lan=none"), () -> {});
                    Outside outside = new Outside("mesh0")) {
                access.ensure(plan(List.of(), route("10.42.2.0/24", WEB)));
                assertThat(outside.passes("10.42.2.9 192.168.75.20 tcp/22")).isFalse();
                assertThat(run("nft list chain inet onlink-access arriving")).isEqualTo(before);
                access.start();
                pass(access, plan(List.of(WEB)));
                assertThat(run("nft list chain inet onlink-access arriving")).doesNotContain("192.168.75");
            }
        });
    }

    @Test
    void bootForgetsTheSetsOfASavedFirewall() throws Exception {
        Namespace.inside(() -> {
            try (AccessReconciler access = new AccessReconciler(policy(RULE), () -> {});
                    Outside outside = new Outside("mesh0")) {
                running(WEB).close();
                EarlyAccess.write(config(RULE));
                assertThat(outside.passes(FLOW)).isFalse();
                running(WEB).close();
                access.ensure(plan(List.of()));
                assertThat(outside.passes(FLOW)).isFalse();
            }
        });
    }

    /**
     * The agent stores its subnet on disk together with the host's name, but DHCP or cloud-init may set that name late
     * in the boot. Docker starts its containers in the stored subnet even while the name differs, so the firewall rules
     * that Onlink installs at boot must protect that subnet under any name.
     */
    @ParameterizedTest
    @ValueSource(strings = {"db-1", "localhost"})
    void bootProtectsTheStoredSubnetUnderAnyName(String name, @TempDir Path state) throws Exception {
        new NodeStateFile(state, new NodeName("db-1")).keep(1, 1, List.of(Prefix.parse("10.42.1.0/24")));
        Namespace.inside(() -> {
            try (Outside neighbour = new Outside("eth0")) {
                EarlyAccess.write(config("subnet=auto node-name=" + name + " state-dir=" + state));
                assertThat(neighbour.passes("192.0.2.9 10.42.1.2 tcp/5432")).isFalse();
            }
        });
    }

    @Test
    void searchForASubnetRestoresOnlyAMissingTable() throws Exception {
        Namespace.inside(() -> {
            assertThat(EarlyAccess.restore(config("access=off"))).isFalse();
            assertThat(EarlyAccess.restore(config(RULE))).isTrue();
            assertThat(EarlyAccess.restore(config(RULE))).isFalse();
        });
    }

    @Test
    void mistakeInAnyOtherSettingLeavesTheHostClosedAtBoot() throws Exception {
        Set<Setting> needed = Set.of(Setting.CONFIG, Setting.ACCESS, Setting.TUNNEL, Setting.STATE_DIR);
        Map<String, String> right = Map.of(
                "ONLINK_CONFIG",
                "/dev/null",
                "ONLINK_ACCESS",
                "enforce",
                "ONLINK_SUBNET",
                "10.42.1.0/24",
                "ONLINK_OVERLAY_CIDR",
                "10.42.0.0/16",
                "ONLINK_BRIDGE",
                "mybr0");
        Namespace.inside(() -> {
            for (Setting setting : Setting.values()) {
                if (!needed.contains(setting)) {
                    EarlyAccess.write(ConfigReader.atBoot(List.of(setting.flag() + "=a/:?"), right));
                    assertThat(run("nft list chain inet onlink-access arriving"))
                            .as(setting.key())
                            .contains("goto to-subnet4");
                    assertThat(AccessTable.remove()).isTrue();
                }
            }
        });
    }

    @Test
    void bootUnitLeavesARunningMeshAlone() throws Exception {
        Namespace.inside(() -> {
            try (Outside outside = new Outside("mesh0")) {
                running(WEB).close();
                run("ip route add 10.42.2.0/24 via 192.0.2.2 dev mesh0 onlink proto 114");
                EarlyAccess.write(config(RULE));
                assertThat(outside.passes(FLOW)).isTrue();
            }
        });
    }

    @Test
    void startWithRoutesButNoTableClosesTheHost() throws Exception {
        Namespace.inside(() -> {
            try (AccessReconciler access = new AccessReconciler(policy(RULE), () -> {});
                    Outside outside = new Outside("mesh0")) {
                access.ensure(plan(List.of(), route("10.42.2.0/24", GUEST)));
                assertThat(outside.passes(FLOW)).isFalse();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "flush ruleset",
                "flush table inet onlink-access",
                "insert rule inet onlink-access arriving accept",
                "add element inet onlink-access from4-24-web-/ { 10.42.5.0 }",
                "add table inet onlink-access { flags dormant; }"
            })
    void changeByAnotherProgramIsRepairedAndReported(String change) throws Exception {
        Namespace.inside(() -> {
            try (AccessReconciler access = running(WEB);
                    Outside outside = new Outside("mesh0")) {
                assertThat(outside.passes("10.42.5.2 10.42.1.2 tcp/22")).isFalse();
                pass(access, plan(List.of(WEB)));
                assertThat(repairs).as("after a denial").hasValue(0);
                assertThat(access.repaired()).isFalse();
                run("nft " + change);
                access.ensure(plan(List.of(), route("10.42.2.0/24", WEB)));
                assertThat(repairs).hasValue(1);
                assertThat(access.repaired()).isTrue();
                assertThat(outside.passes("10.42.5.2 10.42.1.2 tcp/22")).isFalse();
                assertThat(outside.passes(FLOW)).isTrue();
            }
        });
    }

    private static List<Peer> many(int count) {
        return Stream.concat(
                        Stream.of(WEB),
                        IntStream.range(0, count)
                                .mapToObj(i -> new Peer(
                                        new NodeName("web-x" + i),
                                        new Ipv4(i),
                                        List.of(
                                                Prefix.parse("100.64.0.0/10").subnet(24, i),
                                                Prefix.parse("fd43::/48").subnet(64, i)))))
                .toList();
    }

    @Test
    void tableThatCannotBeWrittenEndsThePass() throws Exception {
        Namespace.inside(() -> {
            String rules = IntStream.rangeClosed(1, 12)
                    .mapToObj(stars -> "*".repeat(stars) + ":all")
                    .collect(Collectors.joining(","));
            try (AccessReconciler access = new AccessReconciler(policy("allow=" + rules), () -> {})) {
                access.start();
                assertThatThrownBy(() -> pass(access, plan(many(5000))))
                        .hasMessageContaining("use fewer different patterns");
                assertThat(access.isInPlace()).isFalse();
                pass(access, plan(List.of(WEB)));
                assertThat(access.isInPlace()).isTrue();
            }
        });
    }

    /**
     * This test uses 50,000 subnets, the limit that docs/internals/access.md states. The nftables table must be updated
     * in place, because replacing it would lose packets. A replaced table would have a new nftables handle.
     */
    @Test
    @Tag("slow")
    void fiftyThousandSubnetsChangeInPlace() throws Exception {
        Namespace.inside(() -> {
            try (AccessReconciler access =
                            new AccessReconciler(policy("allow=*:all,w*:all,we*:all,web*:all,web-*:all"), () -> {});
                    Outside outside = new Outside("mesh0")) {
                access.start();
                pass(access, plan(many(5000)));
                String before = run("nft --handle --terse list table inet onlink-access")
                        .lines()
                        .findFirst()
                        .orElseThrow();
                pass(access, plan(many(4999)));
                assertThat(run("nft --handle --terse list table inet onlink-access"))
                        .startsWith(before + "\n");
                assertThat(outside.passes(FLOW)).isTrue();
            }
        });
    }

    /** One thread sends packets while another updates nftables. They run in parallel if the machine has two CPUs. */
    @Test
    @Tag("slow")
    void joinsAndDeathsAmongManyPeersLoseNoPacket() throws Exception {
        Namespace.inside(() -> {
            try (AccessReconciler access = running(WEB);
                    Outside web = AccessPacketsTest.web();
                    DatagramSocket socket = web.there(DatagramSocket::new)) {
                AtomicBoolean done = new AtomicBoolean();
                FutureTask<Long> flood = new FutureTask<>(() -> {
                    DatagramPacket packet = new DatagramPacket(new byte[1], 1, new InetSocketAddress("10.42.1.0", 7));
                    long sent = 0;
                    for (; !done.get(); sent++) {
                        socket.send(packet);
                    }
                    return sent;
                });
                new Thread(flood).start();
                for (int round = 0; round < 12; round++) {
                    pass(access, plan(many(round % 4 == 3 ? 0 : 3000 + round % 2)));
                }
                done.set(true);
                assertThat(flood.get(Patience.SECONDS, TimeUnit.SECONDS)).isGreaterThan(100);
                assertThat(AccessTable.denied()).isZero();
                assertThat(repairs).hasValue(0);
            }
        });
    }

    @Test
    void offRemovesTheTableAndTcIsRefused() throws Exception {
        Namespace.inside(() -> {
            running(WEB).close();
            assertThatThrownBy(() -> AccessControl.of(config(RULE), Policies.SUBNETS, false, Statuses.history()))
                    .hasMessageContaining("needs the packet guard of nftables");
            assertThat(AccessControl.of(config("access=off"), Policies.SUBNETS, true, Statuses.history()))
                    .isEmpty();
            EarlyAccess.write(config("access=off"));
            AccessTable.probe(policy(RULE));
            assertThat(AccessTable.remove()).isFalse();
            assertThat(run("nft list tables")).isEmpty();
        });
    }
}
