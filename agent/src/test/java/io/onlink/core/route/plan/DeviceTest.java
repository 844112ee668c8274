package io.onlink.core.route.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Table;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeviceTest {
    @Test
    void peersWithOneHashGetALinkEach() {
        List<Peer> peers = Stream.of("node-283-prod", "node-1601-prod", "web")
                .map(name -> new Peer(new NodeName(name), new Ipv4(0xc0000200 + name.length()), List.of()))
                .toList();
        PeerLinks links = new PeerLinks(peers, new Dump(List.of(), Table.EMPTY, Set.of(), false, false));
        assertThat(peers)
                .extracting(peer -> links.name('i', peer))
                .containsExactly("ol-i_c000020d", "ol-i_c000020e", "ol-i-web");
    }

    @Test
    void shortNodeNameIsKept() {
        assertThat(PeerLinks.usualName('g', new NodeName("web-server"))).isEqualTo("ol-g-web-server");
    }

    @Test
    void longNodeNamesGetDistinctShortNames() {
        assertThat(IntStream.range(0, 10_000)
                        .mapToObj(i -> PeerLinks.usualName('g', new NodeName("worker" + i + ".example.net"))))
                .doesNotHaveDuplicates()
                .allMatch(name -> name.matches("ol-g-[a-z0-9]{4}-[a-z0-9]{5}"));
    }
}
