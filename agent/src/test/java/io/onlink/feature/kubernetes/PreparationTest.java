package io.onlink.feature.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.AtomicFiles;
import io.onlink.core.state.NodeStateFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PreparationTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final Map<String, String> variables = new HashMap<>();
    private Path directory;
    private FakeApi api;

    @BeforeEach
    void cluster(@TempDir Path temporary) throws Exception {
        directory = temporary;
        api = new FakeApi(temporary);
        api.add("a", "192.0.2.11", "10.244.1.0/24");
        api.add("b", "192.0.2.12", "10.244.2.0/24");
    }

    @AfterEach
    void stop() {
        api.close();
    }

    private boolean prepare(String node) throws Exception {
        Map<String, String> all = new HashMap<>(variables);
        all.put("ONLINK_NODE_NAME", node);
        all.put("ONLINK_STATE_DIR", directory.resolve(node).toString());
        all.put("ONLINK_KEY_FILE", directory.resolve("key").toString());
        all.put("ONLINK_RUN_DIR", directory.toString());
        printed.reset();
        return new Preparation(
                        all, api.client(System::nanoTime), new PrintStream(printed, true, StandardCharsets.UTF_8))
                .attempt();
    }

    private String printed() {
        return printed.toString(StandardCharsets.UTF_8);
    }

    /** As the agent reads them. */
    private String settings(String node) throws Exception {
        assertThat(prepare(node)).as(printed()).isTrue();
        Config config = FreshHost.reader()
                .read(
                        List.of(
                                "--node-name=" + node,
                                "--config=" + directory.resolve(node).resolve(Preparation.FILE)),
                        Map.of());
        return config.text(Setting.SUBNET) + " in " + config.text(Setting.OVERLAY_CIDR);
    }

    private void mountKey() throws IOException {
        Files.writeString(directory.resolve("key"), "any");
    }

    private void ranBefore(String node, String subnet) {
        new NodeStateFile(directory.resolve(node), new NodeName(node)).keep(3, 1, List.of(Prefix.parse(subnet)));
    }

    @Test
    void newClusterGetsOneKeyAndItsPodCidrs() throws Exception {
        assertThat(settings("a")).isEqualTo("10.244.1.0/24 in 10.244.0.0/16");
        String key = api.key;
        assertThat(settings("b")).isEqualTo("10.244.2.0/24 in 10.244.0.0/16");

        assertThat(MeshKey.parse(key.strip())).isNotNull();
        assertThat(api.key).isEqualTo(key);
        assertThat(api.nodes.get("b").label).isEqualTo("pod-cidrs");
    }

    @Test
    void podCidrsOfNodesWithoutAddressCount() throws Exception {
        api.add("c", "192.0.2.13");
        api.removeAddresses();

        assertThat(prepare("c")).isFalse();
        assertThat(api.subnets).isEqualTo("pod-cidrs");
    }

    @Test
    void newPodRestoresTheKeyOfThePodBefore() throws Exception {
        String key = MeshKey.newText(new SecureRandom()) + "\n";
        AtomicFiles.replace(directory.resolve("cluster.key"), StandardCharsets.UTF_8.encode(key));
        api.nodes.get("a").label = "pod-cidrs";

        assertThat(settings("a")).isEqualTo("10.244.1.0/24 in 10.244.0.0/16");
        assertThat(api.key).isEqualTo(key);
    }

    @Test
    void slowerAgentKeepsTheKeyOfTheFaster() throws Exception {
        api.fault = request -> {
            if (request.startsWith("PATCH namespaces")) {
                api.store("of b", "auto");
            }
            return Optional.empty();
        };

        assertThat(prepare("a")).isFalse();
        assertThat(settings("a")).startsWith("auto");
        assertThat(api.key).isEqualTo("of b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"label", "state", "seeds"})
    void noKeyIsCreatedWhereAMeshExisted(String trace) throws Exception {
        switch (trace) {
            case "label" ->
                IntStream.range(10, 60).forEach(i -> api.add("n" + i, "192.0.2." + i).label = i == 59 ? "auto" : "");
            case "state" -> ranBefore("a", "10.244.7.0/24");
            default -> variables.put("ONLINK_SEED", "192.0.2.12");
        }

        assertThat(prepare("a")).isFalse();
        assertThat(api.key).isEmpty();
        assertThat(printed())
                .contains("there is no mesh key, but a mesh has existed", "create secret generic onlink-key");
    }

    @Test
    void upgradedClusterKeepsAutoAlsoOnNewNodes() throws Exception {
        mountKey();
        ranBefore("a", "10.244.7.0/24");

        assertThat(settings("a")).isEqualTo("auto in 10.244.0.0/16");
        assertThat(settings("b")).isEqualTo("auto in 10.244.0.0/16");
        assertThat(api.key).isEmpty();
    }

    @Test
    void upgradeWithAnotherPodNetworkIsRefused() throws Exception {
        mountKey();
        ranBefore("a", "10.42.7.0/24");

        assertThat(prepare("a")).isFalse();
        assertThat(printed())
                .startsWith(
                        "the subnet 10.42.7.0/24 is outside the pod network 10.244.0.0/16; set ONLINK_OVERLAY_CIDR");
        variables.put("ONLINK_OVERLAY_CIDR", "10.42.0.0/16");
        assertThat(settings("a")).isEqualTo("auto in 10.42.0.0/16");
    }

    @Test
    void lostSecretAndLabelsKeepPodCidrs() throws Exception {
        assertThat(prepare("a")).isTrue();
        ranBefore("a", "10.244.1.0/24");
        api.nodes.get("a").label = "";
        api.store("", "");
        mountKey();

        assertThat(settings("a")).isEqualTo("10.244.1.0/24 in 10.244.0.0/16");
    }

    @Test
    void clusterWithoutPodCidrsUsesAuto() throws Exception {
        api.add("a", "192.0.2.11");
        api.add("b", "192.0.2.12");

        assertThat(settings("a")).isEqualTo("auto in 10.244.0.0/16");
    }

    @Test
    void newNodeWaitsForItsPodCidrs() throws Exception {
        api.add("a", "192.0.2.11");

        assertThat(prepare("a")).isFalse();
        assertThat(printed()).contains("waiting for spec.podCIDRs of the Node a");
    }

    @Test
    void kubeadmGivesThePodNetworkOfBothFamilies() throws Exception {
        api.add("a", "192.0.2.11", "fd00:77:0:1::/64", "10.77.1.0/24");
        api.kubeadm =
                "networking:\n  dnsDomain: cluster.local\n  podSubnet: 10.77.0.0/16,fd00:77::/56\n  serviceSubnet: 10.96.0.0/12\n";

        assertThat(settings("a")).isEqualTo("10.77.1.0/24,fd00:77:0:1::/64 in 10.77.0.0/16,fd00:77::/56");
    }

    @Test
    void onlyTheSamePodStartsWithoutTheApi() throws Exception {
        assertThat(prepare("a")).isTrue();
        mountKey();
        api.close();

        assertThat(settings("a")).isEqualTo("10.244.1.0/24 in 10.244.0.0/16");
        assertThat(printed()).endsWith("does not answer; using the settings of the last start\n");
        variables.put("POD_UID", "another");
        assertThat(prepare("a")).isFalse();
    }

    @Test
    void reusedMachineFollowsTheCluster() throws Exception {
        ranBefore("b", "10.244.7.0/24");
        assertThat(prepare("b")).isFalse();
        assertThat(prepare("a")).isTrue();

        assertThat(settings("b")).isEqualTo("10.244.2.0/24 in 10.244.0.0/16");
    }

    @ParameterizedTest
    @CsvSource({"10.244.7.0/26, ''", "10.244.7.0/24, ' podSubnet: 10.244.0.0/16,fd00::/48'"})
    void upgradeThatWouldRenumberIsRefused(String subnet, String kubeadm) throws Exception {
        mountKey();
        ranBefore("a", subnet);
        api.kubeadm = kubeadm;

        assertThat(prepare("a")).isFalse();
        assertThat(printed()).startsWith("this node would not keep its subnet " + subnet);
    }

    @Test
    void givenPodNetworkNeedsNoRoomForAuto() throws Exception {
        api.add("a", "192.0.2.11", "10.42.0.0/24", "2001:db8:42::/64");
        variables.put("ONLINK_OVERLAY_CIDR", "10.42.0.0/16,2001:db8:42::/56");

        assertThat(settings("a")).isEqualTo("10.42.0.0/24,2001:db8:42::/64 in 10.42.0.0/16,2001:db8:42::/56");
    }

    @Test
    void onlyASettingRenumbersANode() throws Exception {
        mountKey();
        ranBefore("a", "10.244.7.0/26");
        variables.putAll(Map.of("ONLINK_SUBNET", "auto/26", "ONLINK_OVERLAY_CIDR", "10.50.0.0/16"));
        assertThat(prepare("a")).isTrue();

        variables.remove("ONLINK_SUBNET");
        assertThat(prepare("a")).isFalse();
    }
}
