package io.onlink.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.onlink.base.build.Version;
import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.feature.kubernetes.Preparation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Checks deploy/kubernetes against the model of the Kubernetes API and against the agent's settings. */
class KubernetesTest {
    private static final Path BASE = Path.of("..", "deploy", "kubernetes");
    private static final ObjectMapper STRICT = new ObjectMapper().setAnnotationIntrospector(new NoUnknownFields());

    /** Values that the cluster provides, by field or key. */
    private static final Map<String, String> CLUSTER =
            Map.of("spec.nodeName", "node-1", "status.podIP", "192.0.2.11", "seeds", "192.0.2.11,192.0.2.12");

    private static DaemonSet daemonSet;
    private static PodSpec pod;
    private static Container agent;

    /** The model would collect unknown fields in a map. */
    private static final class NoUnknownFields extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public Boolean hasAnySetter(Annotated member) {
            return false;
        }
    }

    @BeforeAll
    static void parse() throws IOException {
        daemonSet = STRICT.treeToValue(yaml("daemonset.yaml"), DaemonSet.class);
        pod = daemonSet.getSpec().getTemplate().getSpec();
        agent = pod.getContainers().get(0);
    }

    private static JsonNode yaml(String file) throws IOException {
        return STRICT.valueToTree(
                new Load(LoadSettings.builder().build()).loadFromString(Files.readString(BASE.resolve(file))));
    }

    private static Map<String, String> environment() throws IOException {
        Map<String, String> variables = new HashMap<>();
        for (JsonNode literal : yaml("kustomization.yaml").at("/configMapGenerator/0/literals")) {
            String[] parts = literal.asText().split("=", 2);
            variables.put(parts[0], parts[1]);
        }
        for (EnvVar variable : agent.getEnv()) {
            var source = variable.getValueFrom();
            String value = source == null
                    ? variable.getValue().replace("$(ONLINK_NODE_IP)", variables.get("ONLINK_NODE_IP"))
                    : CLUSTER.get(
                            source.getFieldRef() == null
                                    ? source.getConfigMapKeyRef().getKey()
                                    : source.getFieldRef().getFieldPath());
            variables.put(variable.getName(), value);
        }
        // In place of the file that the init container writes.
        variables.putAll(
                Map.of("ONLINK_CONFIG", "/dev/null", "ONLINK_SUBNET", "auto", "ONLINK_OVERLAY_CIDR", "10.244.0.0/16"));
        return variables;
    }

    @Test
    void misspeltFieldIsRejected() throws IOException {
        String wrong = yaml("daemonset.yaml").toString().replace("readOnlyRootFilesystem", "readOnlyRoot");
        assertThatThrownBy(() -> STRICT.readValue(wrong, DaemonSet.class))
                .hasMessageContaining("Unrecognized field \"readOnlyRoot\"");
    }

    @Test
    void flagsVariablesMountsAndPortFitTheSettings() throws Exception {
        List<String> arguments = agent.getArgs();
        assertThat(arguments).startsWith("agent");
        assertThat(environment().keySet()).allMatch(name -> name.startsWith("ONLINK_"));
        Config config = FreshHost.reader().read(arguments.subList(1, arguments.size()), environment());
        assertThat(agent.getEnv())
                .map(EnvVar::getValue)
                .contains(config.stateDir().resolve(Preparation.FILE).toString());
        assertThat(config.kubernetes()).isTrue();
        assertThat(config.masquerade()).isTrue();
        assertThat(config.forwardRules()).isTrue();
        assertThat(config.httpForMembers()).isTrue();
        assertThat(config.http().orElseThrow())
                .hasToString("node-ip:" + agent.getPorts().get(0).getContainerPort());
        assertThat(agent.getVolumeMounts())
                .map(mount -> Path.of(mount.getMountPath()))
                .contains(
                        config.keyFile().getParent(),
                        config.runDir(),
                        config.stateDir(),
                        config.cni().orElseThrow());
        assertThat(Stream.concat(Stream.of(agent), pod.getInitContainers().stream())
                        .flatMap(container -> container.getVolumeMounts().stream())
                        .map(VolumeMount::getName)
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(
                        pod.getVolumes().stream().map(Volume::getName).toList());
    }

    @Test
    void onlyAPodMayLackItsAddress() throws Exception {
        Map<String, String> variables = environment();
        variables.replaceAll((name, value) -> value.replaceFirst("^192.0.2.11(?!,)", ""));
        Config config = FreshHost.reader().read(List.of(), variables);
        assertThat(config.nodeIp()).isEmpty();

        assertThatThrownBy(() -> FreshHost.reader().read(List.of("--kubernetes=false"), variables))
                .hasMessageContaining("has an empty value");
    }

    @Test
    void podHasOnlyNetAdmin() {
        var security = agent.getSecurityContext();
        assertThat(security.getCapabilities().getDrop()).containsExactly("ALL");
        assertThat(security.getCapabilities().getAdd()).containsExactly("NET_ADMIN");
        assertThat(security.getPrivileged()).isNull();
        assertThat(security.getReadOnlyRootFilesystem()).isTrue();
    }

    @Test
    void imageHasThisVersion() throws IOException {
        JsonNode image = yaml("kustomization.yaml").at("/images/0");
        assertThat(image.get("name").asText()).isEqualTo(agent.getImage());
        assertThat(image.get("newTag").asText()).isEqualTo(Version.read().version());
    }

    @Test
    void monitoringHasPodsAlertsAndDashboards() throws Exception {
        Process script = new ProcessBuilder(BASE.resolve("monitoring").toString()).start();
        List<JsonNode> objects = new ArrayList<>();
        new Load(LoadSettings.builder().build())
                .loadAllFromInputStream(script.getInputStream())
                .forEach(object -> objects.add(STRICT.valueToTree(object)));
        assertThat(script.waitFor()).isZero();

        JsonNode monitor = objects.get(0).get("spec");
        assertThat(STRICT.convertValue(monitor.at("/selector/matchLabels"), Object.class))
                .isEqualTo(daemonSet.getSpec().getTemplate().getMetadata().getLabels());
        assertThat(monitor.at("/podMetricsEndpoints/0/port").asText())
                .isEqualTo(agent.getPorts().get(0).getName());
        assertThat(objects.get(1).get("spec")).isEqualTo(yaml("../../grafana/alerts/onlink.rules.yml"));
        assertThat(objects.subList(2, objects.size()))
                .flatMap(object ->
                        STRICT.convertValue(object, ConfigMap.class).getData().keySet())
                .containsExactlyInAnyOrder(
                        BASE.resolve("../../grafana/dashboards").toFile().list());
    }
}
