package io.onlink.feature.workload;

import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.extension.original.OriginalState;
import io.onlink.feature.workload.NetworkSetup.Stage;
import io.onlink.host.restore.Cleanup;
import io.onlink.linux.Namespace;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.rtnetlink.ForwardingSwitch;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("netns")
class NetworkSetupTest {
    @TempDir
    private Path directory;

    private Path cni;
    private Path conflist;

    @BeforeEach
    void nameFiles() {
        cni = directory.resolve("net.d");
        conflist = cni.resolve("10-onlink.conflist");
    }

    /** One run of an agent. */
    private NetworkSetup.Result apply(Stage stage, int mtu, String... flags) throws Exception {
        List<String> all = new ArrayList<>(List.of(flags));
        all.addAll(List.of(
                "--node-name=a",
                "--subnet=10.42.1.0/24",
                "--overlay-cidr=10.42.0.0/16",
                "--bridge=mybr0",
                "--run-dir=" + directory,
                "--state-dir=" + directory));
        Config config =
                FreshHost.reader().read(all, Map.of("ONLINK_CONFIG", "/dev/null", "ONLINK_CNI", cni.toString()));
        TunnelSettings links =
                new TunnelSettings("tunl0", config.subnets(), Ipv4.parse("172.16.0.1"), 0, "mybr0", true);
        try (NetworkSetup setup = new NetworkSetup(
                        config, links, NftTable.EMPTY, OriginalState.in(directory.resolve("notes")), () -> {});
                LinuxKernel kernel = LinuxKernel.open("tunl0")) {
            return setup.apply(
                    Network.of(config, config.subnets(), mtu), kernel.dump().links(), stage);
        }
    }

    @Test
    void chainedPluginStays() throws Exception {
        Namespace.inside(() -> {
            apply(Stage.READY, 1446);
            String chained = Files.readString(conflist)
                    .replace("true}}\n", "true}},\n\t{\"type\": \"istio-cni\", \"log\": null}\n");
            Files.writeString(conflist, chained);
            assertThat(apply(Stage.READY, 1446).problems()).isEmpty();
            assertThat(conflist).hasContent(chained);
            apply(Stage.READY, 1346);
            assertThat(conflist).content().contains("\"mtu\":1346", "{\"type\":\"istio-cni\",\"log\":null}]");
        });
    }

    @Test
    void copyOfOurFileCountsWhileItIsCurrent() throws Exception {
        Namespace.inside(() -> {
            apply(Stage.READY, 1446);
            Path copy = Files.copy(conflist, cni.resolve("02-istio-cni.conflist"));
            assertThat(apply(Stage.READY, 1446).problems()).isEmpty();
            Files.writeString(copy, Files.readString(copy).replace("10.42.1.", "10.42.9."));
            assertThat(apply(Stage.READY, 1446).problems())
                    .singleElement()
                    .asString()
                    .contains("other addresses than this node's");
        });
    }

    @ParameterizedTest
    @CsvSource({"10.42.1.1/24, 0", "192.0.2.7/24, 1", "10.42.200.5/24, 1"})
    void onlyAnUplinkBridgeHearsRouters(String address, String acceptRa) throws Exception {
        Namespace.inside(() -> {
            run("ip link add mybr0 type bridge");
            run("ip address add " + address + " dev mybr0");
            apply(Stage.READY, 1446);
            assertThat(run("sysctl -n net.ipv6.conf.mybr0.accept_ra")).isEqualTo(acceptRa);
        });
    }

    @Test
    void laterUplinkHearsItsRouter() throws Exception {
        Namespace.inside(() -> {
            run("ip link add eth7 link far type macvlan");
            apply(Stage.READY, 1446);
            assertThat(run("sysctl -n net.ipv6.conf.eth7.accept_ra")).isEqualTo("1");
            OriginalState.in(directory.resolve("notes")).noteSysctl(ForwardingSwitch.of(Family.IPV6), 0);
            apply(Stage.READY, 1446);
            assertThat(run("sysctl -n net.ipv6.conf.eth7.accept_ra net.ipv6.conf.far.accept_ra"))
                    .isEqualTo("2\n1");
        });
    }

    @Test
    void loopbackIsRoutedForPodmanOnly() throws Exception {
        Namespace.inside(() -> {
            run("ip link add mybr0 type bridge");
            apply(Stage.READY, 1446, "--masquerade=true");
            assertThat(run("sysctl -n net.ipv4.conf.mybr0.route_localnet"))
                    .isEqualTo(Files.exists(ContainerRuntime.PODMAN_FILE) ? "1" : "0");
            run("nft add table inet netavark");
            apply(Stage.READY, 1346, "--masquerade=true");
            assertThat(run("sysctl -n net.ipv4.conf.mybr0.route_localnet")).isEqualTo("1");
            assertThat(run("nft list chain inet onlink-nat from_bridge"))
                    .contains("iifname \"mybr0\" ip daddr 127.0.0.0/8 drop");
            assertThat(directory.resolve("podman.json")).content().contains("\"mtu\": \"1346\"");
            apply(Stage.READY, 1346);
            assertThat(run("sysctl -n net.ipv4.conf.mybr0.route_localnet")).isEqualTo("0");
        });
    }

    @ParameterizedTest
    @CsvSource({"onlink, mybr0=0, false", "onlink, mybr0=1, true", "onlink, all=1, true", "other, mybr0=0, true"})
    void loopbackNeedsNoChainBesideTheGuard(String table, String sysctl, boolean chain) throws Exception {
        Namespace.inside(() -> {
            run("ip link add mybr0 type bridge");
            run("nft add table ip " + table);
            run("sysctl -w net.ipv4.conf." + sysctl.replace("=", ".route_localnet="));
            apply(Stage.READY, 1446, "--masquerade=true");
            assertThat(run("nft list table inet onlink-nat").contains("chain from_bridge"))
                    .isEqualTo(chain);
        });
    }

    @Test
    void forwardRulesCoverDirectRoutes() throws Exception {
        Namespace.inside(() -> {
            run("ip address add 172.16.0.1/24 dev far");
            run("iptables-nft -P FORWARD DROP");
            apply(Stage.READY, 1446, "--forward-rules=true", "--overlay-unreachable=true", "--direct=auto");
            assertThat(run("iptables-nft -S ONLINK-FORWARD").lines().filter(rule -> rule.contains(" far ")))
                    .hasSize(1)
                    .allMatch("-A ONLINK-FORWARD -s 10.42.0.0/16 -d 10.42.0.0/16 -i far -j ACCEPT"::equals);
        });
    }

    @Test
    void connectionsFromTheMeshGetAnMssThatFits() throws Exception {
        Namespace.inside(() -> {
            apply(Stage.READY, 1446, "--masquerade=true");
            assertThat(run("nft list table inet onlink-nat"))
                    .contains("!= 0x0 goto clamp_to_route", "dnat goto clamp_to_smallest")
                    .containsPattern("iifname \"tunl0\" .* maxseg size set rt mtu")
                    .contains("fib saddr type local tcp option maxseg size set 1220");
        });
    }

    @Test
    void conflistFollowsReadinessAndConflicts() throws Exception {
        Namespace.inside(() -> {
            assertThat(apply(Stage.WAITING, 1446).conflist()).isFalse();
            assertThat(conflist).doesNotExist();
            assertThat(apply(Stage.READY, 1446).conflist()).isTrue();
            assertThat(conflist).exists();
            assertThat(apply(Stage.CONFLICT, 1446).conflist()).isFalse();
            assertThat(cni).isEmptyDirectory();
        });
    }

    @Test
    void filesAreReplacedOnlyWhenTheyChange() throws Exception {
        Namespace.inside(() -> {
            apply(Stage.READY, 1446);
            Path first = Files.createLink(directory.resolve("first"), conflist);
            apply(Stage.WAITING, 1446);
            assertThat(Files.isSameFile(first, conflist)).isTrue();
            apply(Stage.WAITING, 1346);
            assertThat(first).content().contains("1446");
            assertThat(conflist).content().contains("1346");
            assertThat(directory.resolve("subnet.env")).content().contains("MESH_MTU=1346");
        });
    }

    @Test
    void removedSettingsLeaveNothingBehind() throws Exception {
        Namespace.inside(() -> {
            assertThat(apply(Stage.READY, 1446, "--masquerade=true").masquerading())
                    .isTrue();
            apply(Stage.READY, 1446, "--cni=none");
            assertThat(cni).isEmptyDirectory();
            assertThat(run("nft list tables")).isEmpty();
        });
    }

    @Test
    void existingBridgeKeepsItsAddressWhenContainersEnd() throws Exception {
        Namespace.inside(() -> {
            run("ip link add mybr0 type bridge");
            run("ip link set far address 02:00:00:00:00:01 master mybr0");
            assertThat(apply(Stage.READY, 1446).problems()).isEmpty();
            run("ip link delete far");
            assertThat(run("ip link show mybr0")).contains("02:00:00:00:00:01");
        });
    }

    @Test
    void cleanupRemovesFilesAndRules() throws Exception {
        Namespace.inside(() -> {
            apply(Stage.READY, 1446, "--masquerade=true");
            assertThat(Cleanup.workloads(new AgentLocation(directory, directory, "tunl0")))
                    .isZero();
            assertThat(cni).isEmptyDirectory();
            assertThat(directory.toFile().list()).containsExactlyInAnyOrder("net.d", "podman.json");
            assertThat(run("nft list tables")).isEmpty();
        });
    }

    @Test
    void leftoversAreReportedAndKept() throws Exception {
        List<String> others =
                List.of("00-multus.conf", "10-calico.conflist", "10-flannel.conflist", "calico-kubeconfig");
        for (String name : others) {
            Files.createFile(Files.createDirectories(cni).resolve(name));
        }
        Namespace.inside(() -> assertThat(apply(Stage.READY, 1446).problems())
                .satisfiesExactly(
                        first -> assertThat(first.text()).contains("10-calico.conflist sorts before"),
                        second -> assertThat(second.text()).contains("10-flannel.conflist sorts before")));
        assertThat(cni.toFile().list()).containsAll(others);
    }

    @Test
    void unwritableDirectoryIsReportedAndCanBeCorrected() throws Exception {
        Files.createFile(cni);
        Namespace.inside(() -> {
            NetworkSetup.Result result = apply(Stage.READY, 1446);
            assertThat(result.conflist()).isFalse();
            assertThat(result.problems().get(0).text()).startsWith("cannot write " + conflist);
            assertThat(apply(Stage.READY, 1446, "--cni=" + directory).problems())
                    .isEmpty();
        });
    }
}
