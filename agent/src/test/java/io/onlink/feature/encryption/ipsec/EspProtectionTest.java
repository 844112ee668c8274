package io.onlink.feature.encryption.ipsec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Peers;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.Hops;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.Trial;
import io.onlink.feature.encryption.OwnEncryption;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.Route;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EspProtectionTest {
    private static final Peer B =
            new Peer(new NodeName("b"), Ipv4.parse("192.0.2.2"), List.of(Prefix.parse("10.42.2.0/24")));
    private static final Ipv4 SELF = Ipv4.parse("192.0.2.1");
    private static final Ipv4 ELSEWHERE = Ipv4.parse("192.0.2.3");
    private static final PeerView VIEW = new PeerView(List.of(B), List.of());

    private final FakeEspKernel kernel = new FakeEspKernel();
    private final EspProtection protection = prefer(result -> {});

    private EspProtection prefer(EspProtection.Listener listener) {
        return with(Set.of(Feature.ENCRYPT), listener);
    }

    private EspProtection with(Set<Feature> own, EspProtection.Listener listener) {
        EspSettings settings = new EspSettings(SELF, own, 1, List.of(), List.of());
        return new EspProtection(
                new EspReconciler(settings, kernel, null, new Random(1)), () -> settings, () -> 0, listener);
    }

    private boolean plainTextIsBlocked() {
        var toB = new EspPolicy.Selector(true, SELF, B.nodeIp(), Outer.IPIP.protocol(), 0, 0, 0);
        return kernel.send(toB).isEmpty();
    }

    private static Plan planWith(Feature ofB) {
        return Hops.plan(new PeerView(
                List.of(Peers.seenWith(
                        Config.Encrypt.PREFER, new Peer(B.name(), B.nodeIp(), B.subnets(), 0, Set.of(ofB)))),
                List.of()));
    }

    private static Advertisement run(long generation, Ipv4 nodeIp) {
        return Advertisements.of(B.name(), generation, generation, nodeIp, 5114, B.subnets(), 1, "test");
    }

    @Test
    void gatewaysOfAdoptedRoutesArePeersToo() throws KernelException {
        protection.widen(Hops.plan(VIEW).keeping(List.of(Route.plain(Prefix.parse("10.42.3.0/24"), ELSEWHERE))));
        assertThat(protection.peers()).isEqualTo(Map.of(B.nodeIp(), EspPeer.SILENT, ELSEWHERE, EspPeer.SILENT));
    }

    @Test
    void newestRunAtTheRoutedAddressGetsKeysAlsoAfterAFailedPass() throws KernelException {
        protection.widen(Hops.plan(VIEW));
        protection.observe(
                null,
                new PeerIndex(List.of(), List.of(run(1, B.nodeIp()), run(2, B.nodeIp()), run(3, ELSEWHERE))),
                PathFacts.NONE,
                false);
        assertThat(protection.peers().get(B.nodeIp()).agent()).isEqualTo(run(2, B.nodeIp()));
    }

    @ParameterizedTest
    @CsvSource({"ENCRYPT_REQUIRED, true", "ENCRYPT, false"})
    void preferBlocksPlainTextBeforeTheRouteExists(Feature theirs, boolean blocked) throws KernelException {
        prefer(result -> {}).widen(planWith(theirs));

        assertThat(plainTextIsBlocked()).isEqualTo(blocked);
    }

    @Test
    void blockOutlastsTheClaimOfAPeerThatWasNeverHeard() throws KernelException {
        EspProtection prefer = prefer(result -> {});
        prefer.widen(planWith(Feature.ENCRYPT_REQUIRED));

        prefer.widen(Plan.EMPTY.keeping(List.of(Route.plain(B.subnets().get(0), B.nodeIp()))));
        prefer.pass();

        assertThat(plainTextIsBlocked()).isTrue();
    }

    @Test
    void blockEndsWhenThePeerIsHeardWithoutRequire() throws KernelException {
        EspProtection prefer = prefer(result -> {});
        prefer.widen(planWith(Feature.ENCRYPT_REQUIRED));

        prefer.widen(Hops.plan(VIEW));
        prefer.observe(null, new PeerIndex(List.of(), List.of(run(1, B.nodeIp()))), PathFacts.NONE, false);
        prefer.pass();

        assertThat(plainTextIsBlocked()).isFalse();
    }

    @Test
    void failedPassStopsTheRouteOfARequiredPair() {
        EspProtection failing = prefer(result -> {
            throw new KernelException("cannot turn the offload off", "");
        });

        assertThatThrownBy(() -> failing.widen(planWith(Feature.ENCRYPT_REQUIRED)))
                .isInstanceOf(KernelException.class);
    }

    @Test
    void adoptedRouteIsBlockedOnlyIfItsGatewayIsPublic() throws KernelException {
        Ipv4 far = Ipv4.parse("198.51.100.3");
        EspProtection auto = with(OwnEncryption.wish(Config.Encrypt.AUTO), result -> {});

        auto.widen(Hops.plan(VIEW).keeping(List.of(Route.plain(Prefix.parse("10.42.3.0/24"), far))));

        assertThat(auto.peers()).containsOnlyKeys(far);
        assertThat(plainTextIsBlocked()).isFalse();
        assertThat(kernel.send(new EspPolicy.Selector(true, SELF, far, Outer.IPIP.protocol(), 0, 0, 0)))
                .isEmpty();
    }

    @Test
    void plainPairCostsNoPolicyAndNoMessage() throws KernelException {
        EspProtection auto = with(OwnEncryption.wish(Config.Encrypt.AUTO), result -> {});
        auto.widen(Hops.plan(VIEW));
        auto.observe(null, new PeerIndex(List.of(), List.of(run(1, B.nodeIp()))), PathFacts.NONE, false);

        assertThat(auto.pass().pairs()).isEmpty();
        assertThat(kernel.policies).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"UNKNOWN, false", "PASSES, false", "FAILS, true"})
    void pathIsDownOnlyAfterProbesFail(Trial probes, boolean down) throws KernelException {
        protection.widen(Hops.plan(VIEW));
        protection.observe(
                null,
                new PeerIndex(List.of(), List.of()),
                new PathFacts() {
                    @Override
                    public Trial inUse(NodeName peer, Family family) {
                        return probes;
                    }
                },
                false);
        assertThat(protection.peers().get(B.nodeIp()).pathDown()).isEqualTo(down);
    }
}
