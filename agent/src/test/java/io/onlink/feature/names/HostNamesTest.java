package io.onlink.feature.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostNamesTest {
    private static final Peer A = host("a", true, "10.42.1.0/24");

    private static Peer host(String name, boolean bridge, String... subnets) {
        return new Peer(
                new NodeName(name),
                Ipv4.parse("192.0.2.1"),
                Stream.of(subnets).map(Prefix::parse).toList(),
                0,
                bridge ? Set.of(Feature.BRIDGE) : Set.of());
    }

    @Test
    void eachHostGetsAnAddressOfItsOwnSubnet() {
        List<Peer> peers = List.of(
                host("B", true, "10.42.2.0/24", "fd42:2::/64"),
                host("bank.example", false, "10.42.3.0/24"),
                host("d", true, "10.42.4.7/32"));

        assertThat(HostNames.lines(A, peers, List::of))
                .containsExactly(
                        "10.42.1.1 a.onlink",
                        "10.42.2.1 b.onlink",
                        "10.42.3.0 bank.example.onlink",
                        "10.42.4.7 d.onlink");
    }

    @Test
    void probesChooseAmongSeveralSubnets() {
        Peer b = host("b", true, "10.42.2.0/24", "10.42.9.0/24");
        PathStatus path =
                new PathStatus(b.name(), Ipv4.parse("10.42.9.0"), PathVerdict.OK, "", true, 1, 0, 1480, "ipip");

        assertThat(HostNames.lines(A, List.of(b), () -> List.of(path))).endsWith("10.42.9.1 b.onlink");
    }

    @Test
    void otherCaseDoesNotTakeOverAName() {
        assertThat(HostNames.lines(
                        A, List.of(host("DB", true, "10.42.2.0/24"), host("db", true, "10.42.3.0/24")), List::of))
                .containsExactly("10.42.1.1 a.onlink");
    }

    @Test
    void hostThatBootsAloneAddsNamesAndRemovesNone(@TempDir Path directory) throws Exception {
        Config config = FreshHost.reader()
                .read(List.of("--subnet=10.42.1.0/24", "--names=true", "--run-dir=" + directory), Map.of());
        HostsFile system = new HostsFile(Files.createFile(directory.resolve("etc-hosts")));
        system.write(List.of("10.42.7.1 a.onlink", "10.42.3.1 c.onlink"));
        PeerView cached = new PeerView(List.of(host("b", true, "10.42.2.0/24")), List.of());

        try (HostNames names = new HostNames(config, A, system, List::of)) {
            names.afterPass(pass(cached, false));
            assertThat(await().until(names::wanted, Optional::isPresent).orElseThrow())
                    .containsExactly("10.42.1.1 a.onlink", "10.42.2.1 b.onlink", "10.42.3.1 c.onlink");
            names.afterPass(pass(cached, true));
            await().untilAsserted(() ->
                    assertThat(names.wanted()).contains(List.of("10.42.1.1 a.onlink", "10.42.2.1 b.onlink")));
        }
    }

    private static PassReport pass(PeerView view, boolean complete) {
        return Reports.of(
                new Status(true, complete, 0, 0, 0, view, () -> 0, List.of(), 0, true, Map.of()),
                new PassReport.News(
                        List.of(), List.of(), List.of(), Set.of(), OptionalLong.empty(), Map.of(), List.of()));
    }
}
