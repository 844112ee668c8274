package io.onlink.host.workload;

import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.config.AgentLocation;
import io.onlink.config.Config;
import io.onlink.config.ConfigReader;
import io.onlink.host.restore.Cleanup;
import io.onlink.host.workload.NetworkSetup.Stage;
import io.onlink.linux.Namespace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
                new ConfigReader().read(all, Map.of("ONLINK_CONFIG", "/dev/null", "ONLINK_CNI", cni.toString()));
        try (NetworkSetup setup = new NetworkSetup(config)) {
            return setup.apply(Network.of(config, config.subnets(), mtu), stage);
        }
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
            assertThat(directory.toFile().list()).containsExactly("net.d");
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
