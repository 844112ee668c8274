package io.onlink.subsystem;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.ipsec.EspPeer;
import io.onlink.mesh.Advertisement;
import io.onlink.mesh.MembershipSnapshot;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.mesh.PeerView;
import io.onlink.probe.Path;
import io.onlink.probe.PathVerdict;
import io.onlink.route.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RoutedPeersTest {
    private static final Peer B =
            new Peer(new NodeName("b"), Ipv4.parse("192.0.2.2"), List.of(Prefix.parse("10.42.2.0/24")));
    private static final Ipv4 ELSEWHERE = Ipv4.parse("192.0.2.3");
    private static final PeerView VIEW = new PeerView(List.of(B), List.of());

    private final List<Path> paths = new ArrayList<>();
    private final RoutedPeers peers = new RoutedPeers("tunl0", () -> paths);

    private static Advertisement run(long generation, Ipv4 nodeIp) {
        return new Advertisement(B.name(), generation, generation, nodeIp, 5114, B.subnets(), 1, "test");
    }

    @Test
    void gatewaysOfAdoptedRoutesArePeersToo() {
        peers.routes(VIEW, List.of(Route.plain(Prefix.parse("10.42.3.0/24"), ELSEWHERE)));
        assertThat(peers.current()).isEqualTo(Map.of(B.nodeIp(), EspPeer.SILENT, ELSEWHERE, EspPeer.SILENT));
    }

    @Test
    void newestRunAtTheRoutedAddressGetsKeys() {
        peers.routes(VIEW, List.of());
        peers.gossip(new MembershipSnapshot(
                List.of(run(1, B.nodeIp()), run(2, B.nodeIp()), run(3, ELSEWHERE)), Set.of(), List.of(), true));
        assertThat(peers.current().get(B.nodeIp()).agent()).isEqualTo(run(2, B.nodeIp()));
    }

    @Test
    void pathIsDownOnlyAfterProbesFail() {
        peers.routes(VIEW, List.of());
        Path failing = new Path(B.name(), Ipv4.parse("10.42.2.0"), PathVerdict.ONE_WAY, "", false, 0, 1, 0);
        paths.add(failing.unknown("starting"));
        assertThat(peers.current().get(B.nodeIp()).pathDown()).isFalse();
        paths.add(failing);
        assertThat(peers.current().get(B.nodeIp()).pathDown()).isTrue();
    }
}
