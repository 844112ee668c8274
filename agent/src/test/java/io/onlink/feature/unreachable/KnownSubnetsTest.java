package io.onlink.feature.unreachable;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.SharedNat;
import io.onlink.core.mesh.claim.Lan;
import io.onlink.core.mesh.claim.PeerView;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KnownSubnetsTest {
    private static final Prefix LAN = Prefix.parse("192.168.75.0/30");
    private final KnownSubnets known = new KnownSubnets(List.of());

    private static Peer gateway(String name, String nodeIp, String... routes) {
        return new Peer(
                new NodeName(name),
                Ipv4.parse(nodeIp),
                List.of(Prefix.parse("10.42." + (name.charAt(0) - 'a') + ".0/24")),
                0,
                Set.of(),
                0,
                Stream.of(routes).map(Prefix::parse).toList(),
                SharedNat.NONE,
                false,
                PairMode.PLAIN);
    }

    private List<String> update(Peer... peers) {
        PeerView view = new PeerView(
                List.of(peers),
                List.of(),
                Stream.of(peers)
                        .filter(peer -> !peer.lanRoutes().isEmpty())
                        .map(peer -> new Lan(LAN, List.of(peer.name()), Lan.Use.ROUTED))
                        .toList());
        NavigableSet<Ip> underlay = new TreeSet<>();
        view.peers().forEach(peer -> underlay.add(peer.nodeIp()));
        return known.update(view, Set.of(), underlay).stream()
                .filter(LAN::contains)
                .map(Prefix::toString)
                .toList();
    }

    @Test
    void lanStaysKnownWhileItsGatewayHasNoLink() {
        update(gateway("b", "192.0.2.2", "192.168.75.0/30"));
        assertThat(update(gateway("b", "192.0.2.2"))).containsExactly("192.168.75.0/30");
    }

    @Test
    void lostGatewaysInTheLanCanReturn() {
        update(gateway("b", "192.168.75.1", "192.168.75.0/32", "192.168.75.3/32"), gateway("c", "192.168.75.2"));
        update(gateway("c", "192.168.75.2", "192.168.75.0/31", "192.168.75.3/32"));
        assertThat(update()).containsExactlyInAnyOrder("192.168.75.0/32", "192.168.75.3/32");
    }
}
