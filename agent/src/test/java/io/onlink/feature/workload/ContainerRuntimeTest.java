package io.onlink.feature.workload;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.onlink.Commands;
import io.onlink.base.inet.Prefix;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContainerRuntimeTest {
    private static final Network IPV4 = network("10.42.1.0/24");
    private static final Network IPV6 = network("fd42:1::/64");
    private static final Network BOTH = network("fd42:1::/64", "10.42.1.0/24", "10.42.0.0/24");

    static Network network(String... subnets) {
        List<Prefix> overlay = List.of(Prefix.parse("10.42.0.0/16"), Prefix.parse("fd42::/16"));
        return new Network(
                "mybr0", Arrays.stream(subnets).map(Prefix::parse).toList(), overlay, 1446, true, false, false, false);
    }

    @Test
    void environmentHasTheFirstSubnetOfEachFamily() {
        assertThat(BOTH.environment()).isEqualTo("""
                MESH_SUBNET=10.42.1.0/24
                MESH_GATEWAY=10.42.1.1
                MESH_OVERLAY=10.42.0.0/16
                MESH_IPV6_SUBNET=fd42:1::/64
                MESH_IPV6_GATEWAY=fd42:1::1
                MESH_IPV6_OVERLAY=fd42::/16
                MESH_BRIDGE=mybr0
                MESH_MTU=1446
                MESH_MASQUERADE=true
                """);
        assertThat(IPV6.environment()).startsWith("MESH_SUBNET=\nMESH_GATEWAY=\nMESH_OVERLAY=\n");
    }

    /** What the script asks of a Docker that has this version, and a network with these properties. */
    private static String calls(Network network, String version, String found) throws Exception {
        String fakes = "docker() { case $2 in --all) ;; --format) echo " + version + ";; inspect) [ -n '" + found
                + "' ] && echo '" + found + "';; *) echo docker $* >&3;; esac; }\n"
                + "iptables() { [ $1 != -C ] && echo iptables $* >&3; }; ip6tables() { [ $1 != -C ] && echo ip6tables $* >&3; }\nexec 3>&1 >/dev/null\n";
        return Commands.output(fakes + ContainerRuntime.DOCKER.text(network), "sh");
    }

    @Test
    void dockerAcceptsPeersAndDoesNotMasquerade() throws Exception {
        assertThat(calls(IPV4, "28.0.1", ""))
                .isEqualTo("docker network create --subnet 10.42.1.0/24 --gateway 10.42.1.1"
                        + " -o com.docker.network.bridge.name=mybr0 -o com.docker.network.driver.mtu=1446 -o com.docker.network.bridge.enable_ip_masquerade=false"
                        + " -o com.docker.network.bridge.gateway_mode_ipv4=nat-unprotected onlink\n");
        assertThat(calls(IPV6, "29.1.0", ""))
                .contains("--ipv4=false --ipv6", "gateway_mode_ipv6=")
                .doesNotContain("gateway_mode_ipv4");
    }

    @Test
    void dockerNetworkIsReplacedOnlyIfItDiffers() throws Exception {
        assertThat(calls(IPV4, "28.0.1", "10.42.1.0/24 mybr0 1446 nat-unprotected"))
                .isEmpty();
        assertThat(calls(IPV4, "26.1.5", "10.42.1.0/24 mybr0 1446 nat-unprotected"))
                .doesNotContain("docker");
        assertThat(calls(IPV4, "26.1.5", "10.42.1.0/24 mybr0 1446 ")).doesNotContain("docker");
        assertThat(calls(IPV4, "28.0.1", "10.42.1.0/24 mybr0 1446 "))
                .startsWith("docker network rm onlink\ndocker network create ");
    }

    @Test
    void dockerNetworkStaysWhileStoppedContainersUseIt() throws Exception {
        String script = """
                docker() {
                  case $2 in --format) echo 28;; inspect) echo old;; --all) echo db; echo web;; *) echo $* >&2;; esac
                }
                (%s) 2>&1
                echo $?
                """.formatted(ContainerRuntime.DOCKER.text(IPV4));
        assertThat(Commands.output(script, "sh"))
                .startsWith("onlink: cannot replace Docker's network while these containers use it: db web; remove")
                .endsWith("\n1\n");
    }

    @Test
    void olderDockerGetsFirewallRulesInstead() throws Exception {
        assertThat(calls(
                        new Network("mybr0", IPV4.subnets(), IPV4.overlay(), 1446, true, true, false, false),
                        "20.10.24+dfsg1",
                        ""))
                .doesNotContain("gateway_mode", "iptables -I");
        assertThat(calls(BOTH, "27.5.1", "")).doesNotContain("gateway_mode").startsWith("""
                iptables -I DOCKER-USER -s 10.42.0.0/16 -o mybr0 -j ACCEPT
                ip6tables -I FORWARD -s fd42::/16 -o mybr0 -j ACCEPT
                """);
    }

    @Test
    void conflistHasRangeAndRoutePerFamily() throws Exception {
        JsonNode file = new ObjectMapper().readTree(ContainerRuntime.CNI.text(BOTH));
        assertThat(file.findValuesAsText("type")).containsExactly("bridge", "host-local", "portmap");
        assertThat(file.at("/plugins/0/ipam/ranges/1/0/subnet").asText()).isEqualTo("fd42:1::/64");
        assertThat(file.findValuesAsText("dst")).containsExactly("0.0.0.0/0", "::/0");
        assertThat(file.at("/plugins/0/mtu").intValue()).isEqualTo(1446);
    }

    @Test
    void pluginGivesTheHostNoRouteToEarlyContainers() {
        assertThat(ContainerRuntime.CNI.text(BOTH)).doesNotContain("isGateway", "isDefaultGateway");
    }

    @Test
    void podmanGetsAValidFile() throws Exception {
        JsonNode file =
                new ObjectMapper().readTree(ContainerRuntime.PODMAN.text(BOTH).split("EOF'?\n", -1)[1]);
        assertThat(file.findValuesAsText("gateway")).containsExactly("10.42.1.1", "fd42:1::1");
        assertThat(file.get("id").asText()).matches("[0-9a-f]{64}");
    }

    @Test
    void unsuitableSettingsAreNamed() {
        Network withoutBridge = new Network("", IPV4.subnets(), IPV4.overlay(), 1446, true, false, false, false);
        Network withoutNat = new Network("mybr0", IPV4.subnets(), IPV4.overlay(), 1446, false, false, false, false);
        assertThat(ContainerRuntime.CNI.objection(withoutBridge).orElseThrow()).contains("onlink set bridge=mybr0");
        assertThat(ContainerRuntime.PODMAN.objection(withoutNat).orElseThrow()).contains("onlink set masquerade=true");
        assertThat(ContainerRuntime.DOCKER_27.objection(IPV6).orElseThrow()).contains("Docker 28");
        assertThat(ContainerRuntime.DOCKER.objection(withoutNat)).isEmpty();
    }

    @Test
    void containersLeaveTheUpperHalfToGuests() {
        Network network = new Network(
                "mybr0", List.of(Prefix.parse("10.42.1.0/24")), IPV4.overlay(), 1446, true, true, true, true);

        assertThat(ContainerRuntime.DOCKER.text(network)).contains("--ip-range 10.42.1.0/25");
        assertThat(ContainerRuntime.CNI.text(network)).contains("\"rangeEnd\": \"10.42.1.127\"");
        assertThat(ContainerRuntime.PODMAN.text(network))
                .contains("\"end_ip\": \"10.42.1.127\"", "\"network_dns_servers\": [\"169.254.114.53\"]");
    }
}
