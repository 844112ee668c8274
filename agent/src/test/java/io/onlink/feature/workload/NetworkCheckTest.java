package io.onlink.feature.workload;

import static io.onlink.feature.workload.ContainerRuntimeTest.network;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.status.Problem;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.BridgePort;
import io.onlink.observe.metrics.Scrapes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NetworkCheckTest {
    private static final Network NETWORK = network("10.42.1.0/24", "fd42:1::/64");

    private static NetworkCheck withContainer(Network network, int mtu, String... addresses) {
        BridgePort port = new BridgePort(
                "veth1", mtu, Arrays.stream(addresses).map(Ip::parse).toList());
        return new NetworkCheck(network, link("mybr0", "10.42.1.1", 30), List.of(port), List.of());
    }

    private static List<Link> link(String name, String address, int length) {
        return List.of(new Link(
                name, "bridge", 1500, true, List.of(new Link.Address(Ipv4.parse(address), length, Link.Maker.OTHER))));
    }

    private static String onlyProblem(NetworkCheck check) {
        assertThat(check.problems(false)).hasSize(1);
        Problem problem = check.problems(false).get(0);
        return (problem.isNote() ? "note: " : "") + problem.toString();
    }

    @Test
    void containersAreCountedAndLocated() {
        NetworkCheck check = withContainer(NETWORK, 1446, "10.42.1.2", "fd42:1::2");
        assertThat(check.problems(false)).isEmpty();
        assertThat(check.summary())
                .isEqualTo(
                        "mybr0: 1 port, 1 of 253 addresses in 10.42.1.0/24, 1 address in fd42:1::/64, workload MTU 1446");
        assertThat(check.locate(Ip.parse("fd42:1::2"))).hasValue("veth1 on mybr0, MTU 1446");
        assertThat(check.locate(Ip.parse("10.42.1.3"))).hasValue("no container on mybr0 has this address");
        assertThat(check.locate(Ip.parse("10.42.2.2"))).isEmpty();
    }

    @Test
    void addressOfAPreviousSubnetIsReported() {
        assertThat(onlyProblem(withContainer(NETWORK, 1446, "10.42.7.2")))
                .startsWith("peers cannot reach")
                .contains("10.42.7.2 at veth1");
    }

    @Test
    void runtimeWithThePreviousSubnetIsReported() {
        List<BridgePort> ports = withContainer(NETWORK, 1446, "10.42.7.2").ports();
        assertThat(new NetworkCheck(NETWORK, link("mybr0", "10.42.7.1", 24), ports, List.of()).problems(false))
                .hasSize(2)
                .allMatch(problem -> !problem.isNote() && problem.toString().contains("'onlink network --apply'"));
    }

    @Test
    void largerMtuIsANote() {
        assertThat(onlyProblem(withContainer(NETWORK, 1500)))
                .startsWith("note: the MTU for workloads is 1446, but veth1 has 1500");
    }

    @Test
    void fullPoolIsReported() {
        assertThat(onlyProblem(withContainer(network("10.42.1.0/30"), 1446, "10.42.1.2")))
                .startsWith("all addresses of 10.42.1.0/30")
                .endsWith("larger subnet");
    }

    @Test
    void fullPoolNamesAbandonedReservations(@TempDir Path directory) throws Exception {
        for (String name : List.of("10.42.1.2", "lock", "last_reserved_ip.0")) {
            Files.createFile(directory.resolve(name));
        }
        NetworkCheck check =
                new NetworkCheck(network("10.42.1.0/30"), List.of(), List.of(), CniFiles.reserved(directory));
        assertThat(onlyProblem(check)).contains("no container has 10.42.1.2: delete");
    }

    @Test
    void bridgeOfAnotherProgramIsANote() {
        assertThat(onlyProblem(new NetworkCheck(NETWORK, link("mybr0", "172.17.0.1", 16), List.of(), List.of())))
                .startsWith("note: another program uses mybr0 for 172.17.0.0/16");
    }

    @Test
    void lanInsideTheOverlayIsANote() {
        assertThat(onlyProblem(new NetworkCheck(NETWORK, link("eth0", "10.42.200.5", 24), List.of(), List.of())))
                .startsWith("note: overlay-cidr contains 10.42.200.0/24 of eth0");
    }

    @Test
    void subnetOnAnotherLinkIsAConflict() {
        assertThat(NetworkCheck.subnetInUse(NETWORK, link("cni0", "10.42.1.1", 24)))
                .isPresent();
        assertThat(NetworkCheck.subnetInUse(NETWORK, link("docker0", "10.42.0.1", 16)))
                .isPresent();
        assertThat(NetworkCheck.subnetInUse(NETWORK, link("mybr0", "10.42.1.1", 24)))
                .isEmpty();
        assertThat(NetworkCheck.subnetInUse(NETWORK, link("tunl0", "10.42.1.0", 32)))
                .isEmpty();
    }

    @Test
    void containerInAFormerOverlayIsReported() {
        assertThat(onlyProblem(withContainer(NETWORK, 1446, "10.99.7.2")))
                .startsWith("peers cannot reach")
                .contains("10.99.7.2 at veth1");
        assertThat(withContainer(NETWORK, 1446, "10.42.1.2", "10.99.7.2").problems(false))
                .isEmpty();
    }

    @Test
    void freeAddressesAreExported() {
        assertThat(Scrapes.lines(withContainer(NETWORK, 1446, "10.42.1.2", "fd42:1::2")::measure))
                .filteredOn(line -> line.startsWith("onlink_pool_"))
                .containsExactly(
                        "onlink_pool_free{kind=\"addresses\",range=\"10.42.1.0/24\"} 252.0",
                        "onlink_pool_size{kind=\"addresses\",range=\"10.42.1.0/24\"} 253.0");
    }

    @Test
    void adviceInAClusterIsForPods() {
        List<BridgePort> ports = withContainer(NETWORK, 1500, "10.42.7.2").ports();
        assertThat(new NetworkCheck(NETWORK, link("mybr0", "10.42.7.1", 24), ports, List.of()).problems(true))
                .hasSize(3)
                .allMatch(problem ->
                        problem.advice().contains("pods") && !problem.advice().contains("onlink network"));
    }
}
