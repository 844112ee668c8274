package io.onlink.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.agent.Status;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.ipsec.PairStatus;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.mesh.PeerState;
import io.onlink.mesh.PeerView;
import io.onlink.probe.Path;
import io.onlink.probe.PathVerdict;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The format is documented in docs/operations.md: fields may be added, but not changed. */
class StatusJsonTest {
    private static final NodeName B = new NodeName("b");

    @Test
    void pathShowsCarrierAndEncryption() {
        NodeName peer = new NodeName("b");
        Path path =
                new Path(peer, Prefix.parse("fd42:2::/64").firstHost(), PathVerdict.OK, "ok", true, 0, 0, 0, "gre+esp");
        PairStatus pair = new PairStatus(PairStatus.Kind.ENCRYPTED, "", 60, true, true);
        assertThat(StatusJson.paths(List.of(path), Map.of(peer, pair)))
                .contains("fd42:2::1", "gre+esp", "\"encrypted\"", "1970-01-01T00:01:00Z");
    }

    @Test
    void statusHasPeersAndAllLines() {
        Peer peer = new Peer(B, Ipv4.parse("172.16.165.244"), List.of(Prefix.parse("10.42.2.0/24")));
        PeerView view = new PeerView(List.of(peer), List.of());
        Status status = new Status(true, true, 1, 1, 0, view, 0, "", "", 0, true, Map.of(B, PeerState.REACHABLE));
        assertThat(StatusJson.status(true, status, "tunnel    up\nhost      a \"b\"  c\n", Map.of()))
                .isEqualTo("{\"ready\":true,"
                        + "\"peers\":[{\"name\":\"b\",\"node_ip\":\"172.16.165.244\",\"subnets\":[\"10.42.2.0/24\"],\"silent\":true}],"
                        + "\"lines\":[{\"label\":\"tunnel\",\"text\":\"up\"},"
                        + "{\"label\":\"host\",\"text\":\"a \\\"b\\\"  c\"}]}\n");
    }

    @Test
    void unmeasuredValuesOfAPathAreLeftOut() {
        Path path = new Path(B, Ipv4.parse("10.42.2.0"), PathVerdict.OK, "ok", true, 412_345, 0.03, 1480);
        assertThat(StatusJson.paths(List.of(path, path.unknown("no socket")), Map.of()))
                .isEqualTo("""
                        [{"peer":"b","address":"10.42.2.0","verdict":"ok","text":"ok","loss":0.03,"rtt_ms":0.412,"mtu":1480},
                        {"peer":"b","address":"10.42.2.0","verdict":"not_probed","text":"not measured: no socket"}]
                        """);
        assertThat(StatusJson.paths(List.of(), Map.of())).isEqualTo("[]\n");
    }
}
