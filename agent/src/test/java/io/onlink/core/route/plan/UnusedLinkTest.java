package io.onlink.core.route.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Peers;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.route.FakeKernel;
import io.onlink.core.route.Reconciler;
import io.onlink.feature.carrier.LocalHost;
import io.onlink.feature.carrier.Selection;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Neighbours;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Host a gives up its link to b. The kernel of b sends through that link until the agent of b notices it. */
class UnusedLinkTest implements PathFacts {
    private final FakeKernel kernel = new FakeKernel("192.0.2.1/24", false);
    private List<Peer> peers = List.of(
            new Peer(new NodeName("b"), Ipv4.parse("192.0.2.2"), List.of(Prefix.parse("10.42.2.0/24")), 0, Set.of()));
    private boolean silent;
    private Reconciler reconciler;

    @Override
    public boolean missesAgent(NodeName peer) {
        return silent;
    }

    private void startWithOldLink(String kind, String encrypt) throws Exception {
        Ipv4 nodeIp = Ipv4.parse("192.0.2.1");
        Device old = new Device("ol-x-b", kind, nodeIp, peers.get(0).nodeIp(), 0, 0, OuterHeader.DEFAULT);
        kernel.apply(List.of(new Change.WriteDevice(old, false)));
        Config config = FreshHost.reader()
                .read(List.of("--node-name=a", "--subnet=10.42.1.0/24", "--encrypt=" + encrypt), Map.of());
        peers = List.of(Peers.seenWith(config.encrypt(), peers.get(0)));
        TunnelSettings links = new TunnelSettings("tunl0", config.subnets(), nodeIp, 0, "", true);
        reconciler = new Reconciler(kernel, links, Integer.MAX_VALUE, List.of())
                .with(Selection.of(new LocalHost(config, links, false, Optional.empty(), Neighbours.NONE)));
        assertThat(existsAt(0)).isTrue();
    }

    private boolean existsAt(int second) throws KernelException {
        reconciler.reconcile(
                dump -> new PeerView(peers, List.of()),
                dst -> true,
                this,
                OptionalLong.of(TimeUnit.SECONDS.toNanos(second)));
        return kernel.state().link("ol-x-b").isPresent();
    }

    @Test
    void startingAgentTakesTimeToNoticeAStoppedPeer() throws Exception {
        startWithOldLink("gre", "off");
        assertThat(existsAt(29)).isTrue();
        assertThat(existsAt(30)).isFalse();
    }

    @Test
    void shortSilenceAtTheStartDoesNotShortenThatTime() throws Exception {
        silent = true;
        startWithOldLink("gre", "off");
        silent = false;
        assertThat(existsAt(2)).isTrue();
        assertThat(existsAt(29)).isTrue();
        assertThat(existsAt(30)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"returns", "dies"})
    void linkStaysWhileTheAgentOfThePeerIsStopped(String end) throws Exception {
        startWithOldLink("gre", "off");
        silent = true;
        assertThat(existsAt(3600)).isTrue();
        silent = end.equals("dies");
        peers = silent ? List.of() : peers;
        assertThat(existsAt(4000)).isTrue();
        assertThat(existsAt(4010)).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"EXPELLED", "REMOVED"})
    void linkOfAnExpelledHostGoesWithItsRoutes(Departure.Cause cause) throws Exception {
        silent = true;
        startWithOldLink("ipip", "require");
        reconciler.departed(Map.of(peers.get(0).name(), new Departure(cause, 0)));
        peers = List.of();
        assertThat(existsAt(18)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"sit, require, false", "sit, off, true", "gre, require, true"})
    void linkThatAcceptsPlainTextDoesNotWaitUnderRequire(String kind, String encrypt, boolean stays) throws Exception {
        silent = true;
        startWithOldLink(kind, encrypt);
        assertThat(existsAt(10)).isEqualTo(stays);
    }
}
