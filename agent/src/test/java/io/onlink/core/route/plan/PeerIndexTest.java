package io.onlink.core.route.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.Hops;
import io.onlink.core.route.ReconcileResult;
import io.onlink.feature.path.probe.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PeerIndexTest {
    private static final Peer B =
            new Peer(new NodeName("b"), Ipv4.parse("192.0.2.2"), List.of(Prefix.parse("10.42.2.0/24")));
    private static final List<Hop> HOPS = List.of(Hops.ipip(B));

    private static Advertisement run(long number, String nodeIp) {
        return Advertisements.of(B.name(), number, number, Ipv4.parse(nodeIp), 5114, B.subnets(), 1, "test");
    }

    @Test
    void agentIsNewestRunAtTheNodeIp() {
        PeerIndex index = new PeerIndex(HOPS, List.of(run(2, "192.0.2.2"), run(1, "192.0.2.2"), run(3, "192.0.2.9")));

        assertThat(index.named(B.name()).flatMap(PeerEntry::agent)).contains(run(2, "192.0.2.2"));
        assertThat(index.ofRun(2).map(PeerEntry::peer)).contains(B);
        assertThat(index.ofRun(1)).isEmpty();
        assertThat(index.ofRun(3)).isEmpty();
    }

    @Test
    void silentPeerKeepsItsTunnelAddress() {
        PeerIndex index = new PeerIndex(HOPS, List.of());

        assertThat(index.atTunnel(Ipv4.parse("10.42.2.0"))).contains(new PeerEntry(HOPS, Optional.empty()));
        assertThat(index.atTunnel(Ipv4.parse("10.42.2.1"))).isEmpty();
    }

    @Test
    void onlyAChangeMakesANewIndex() {
        List<Advertisement> alive = List.of(run(1, "192.0.2.2"));
        PeerIndex index = new PeerIndex(HOPS, alive);

        assertThat(index.updated(new ArrayList<>(HOPS), List.of(run(1, "192.0.2.2"))))
                .isSameAs(index);
        assertThat(index.updated(HOPS, List.of()).agentOf(B)).isEmpty();
        assertThat(index.updated(List.of(), alive).all()).isEmpty();
    }

    @Test
    void probesIgnoreAnotherHostWithThatName() {
        ReconcileResult result = Hops.result(new PeerView(List.of(B), List.of()), List.of(), List.of(), true);
        PeerIndex index = new PeerIndex(result.hops(), List.of(run(1, "192.0.2.9")));

        assertThat(Target.after(result, index, PathFacts.NONE, Family.IPV4))
                .extracting(Target::alive)
                .containsExactly(false);
    }
}
