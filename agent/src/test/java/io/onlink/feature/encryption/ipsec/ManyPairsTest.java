package io.onlink.feature.encryption.ipsec;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.linux.model.KernelException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The passes of one node with 1,000 peers that do not answer. */
class ManyPairsTest implements EspReconciler.Network {
    private static final Set<Feature> REQUIRE = Set.of(Feature.KEY_EXCHANGE, Feature.ENCRYPT, Feature.ENCRYPT_REQUIRED);
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private final FakeEspKernel kernel = new FakeEspKernel();
    private final EspReconciler reconciler = new EspReconciler(
            new EspSettings(Ipv4.parse("192.0.2.1"), REQUIRE, 1, List.of(), List.of()), kernel, this, new Random(1));
    private final Map<Ipv4, EspPeer> peers = IntStream.range(0, 1000)
            .mapToObj(i -> new Advertisement(
                    new NodeName("h" + i),
                    new Run(i + 1, 1, 5114, "test", Optional.empty()),
                    new Claim(new Ipv4(0xac140001 + i), List.of(), 1, GrantToken.NONE, true, Reservations.NONE),
                    new Capabilities(REQUIRE, Attachment.NONE)))
            .collect(Collectors.toMap(Advertisement::nodeIp, run -> new EspPeer(run, PairMode.REQUIRE, false, false)));
    private final List<Ipv4> told = new ArrayList<>();

    private EspReconciler.Result pass(long millis) throws KernelException {
        return reconciler.reconcile(peers, Map.of(), millis * MILLI);
    }

    @Test
    void firstPassBlocksAllPeersAndTellsAFew() throws KernelException {
        assertThat(pass(0).nextPass()).isZero();

        assertThat(kernel.policies).hasSize(9000);
        assertThat(told).hasSize(EspReconciler.MAX_MESSAGES);
    }

    @Test
    void laterPassesTellTheOthersWithoutADump() throws KernelException {
        for (int i = 0; i < 16; i++) {
            pass(20L * i);
        }

        assertThat(told).hasSize(1000).doesNotHaveDuplicates();
        assertThat(kernel.dumps).isEqualTo(1);
    }

    @Test
    void peerThatBeginsToRequireIsBlockedAtOnce() throws KernelException {
        Ipv4 self = Ipv4.parse("192.0.2.1");
        Ipv4 late = Ipv4.parse("192.0.2.2");
        EspSettings prefer = new EspSettings(self, Set.of(Feature.ENCRYPT), 1, List.of(), List.of());
        EspReconciler busy = new EspReconciler(prefer, kernel, this, new Random(1));
        Map<Ipv4, EspPeer> all = new HashMap<>(Map.of(late, EspPeer.SILENT));
        busy.reconcile(Map.copyOf(all), Map.of(), 0);
        all.putAll(peers);
        busy.reconcile(Map.copyOf(all), Map.of(), MILLI);

        all.put(late, new EspPeer(null, PairMode.REQUIRE, false, false));
        busy.reconcile(all, Map.of(), 2 * MILLI);

        assertThat(kernel.send(new EspPolicy.Selector(true, self, late, 4, 0, 0, 0)))
                .isEmpty();
    }

    @Test
    void flushIsRepairedInOnePass() throws KernelException {
        pass(0);
        kernel.flush();
        reconciler.changedByOthers();
        pass(20);

        assertThat(kernel.policies).hasSize(9000);
    }

    @Test
    void unnoticedFlushIsRepairedAfterThirtySeconds() throws KernelException {
        pass(0);
        kernel.flush();
        pass(30_000);

        assertThat(kernel.policies).hasSize(9000);
    }

    @Override
    public void send(Advertisement to, EspMessage message) {
        told.add(to.nodeIp());
    }

    @Override
    public void test(Advertisement to) {
        throw new AssertionError("there is no key to test");
    }

    @Override
    public void dropped(Ipv4 from, Throwable fault) {
        throw new AssertionError(fault);
    }
}
