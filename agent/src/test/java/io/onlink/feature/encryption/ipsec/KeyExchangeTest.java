package io.onlink.feature.encryption.ipsec;

import static io.onlink.feature.encryption.ipsec.TwoNodes.OFF;
import static io.onlink.feature.encryption.ipsec.TwoNodes.PREFER;
import static io.onlink.feature.encryption.ipsec.TwoNodes.REQUIRE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.core.mesh.Feature;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PairStatus.Kind;
import io.onlink.feature.encryption.ipsec.TwoNodes.Host;
import io.onlink.linux.model.Outer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The key exchange between two simulated nodes. {@code -Dipsec.seeds=N} tries more seeds. */
class KeyExchangeTest {
    private TwoNodes mesh;
    private Host a;
    private Host b;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("ipsec.seeds", 8));
    }

    private void start(long seed, Set<Feature> atA, Set<Feature> atB) {
        mesh = new TwoNodes(seed);
        a = mesh.a;
        b = mesh.b;
        a.start(atA);
        b.start(atB);
        mesh.settle();
    }

    /** Random faults at random times, on a bad network. Both agents run afterwards. */
    private void disturb(List<Set<Feature>> settings, boolean reboots) {
        mesh.messageFaults = 0.3;
        mesh.kernelFaults = 0.03;
        for (int i = 0; i < 30; i++) {
            Host host = mesh.random.nextBoolean() ? a : b;
            if (reboots && mesh.random.nextInt(4) == 0) {
                host.flush();
            }
            switch (i < 20 ? mesh.random.nextInt(6) : 1 + mesh.random.nextInt(5)) {
                case 0 -> host.kill();
                case 1, 2 -> host.rekey();
                default -> host.start(settings.get(mesh.random.nextInt(settings.size())));
            }
            if (i == 20) {
                a.start(settings.get(0));
                b.start(settings.get(0));
            }
            mesh.run(mesh.random.nextDouble() * (mesh.random.nextBoolean() ? 2 : 15));
        }
        mesh.messageFaults = 0;
        mesh.kernelFaults = 0;
        mesh.run(30);
    }

    private void assertEncryptedAndIdle() {
        mesh.settle();
        mesh.run(40);
        assertThat(List.of(a.status().kind(), b.status().kind())).containsOnly(Kind.ENCRYPTED);
        assertThat(List.of(mesh.lost, mesh.readable, mesh.messages)).containsOnly(0);
        assertThat(List.of(a.kernel.states.size(), b.kernel.states.size())).containsOnly(2);
    }

    private void assertKernelsEmpty() {
        assertThat(List.of(a.kernel.states, a.kernel.policies, b.kernel.states, b.kernel.policies))
                .allMatch(Map::isEmpty);
    }

    @Test
    void faultDropsOnlyThatKeyMessage() {
        start(1, REQUIRE, REQUIRE);
        List<Throwable> faults = new ArrayList<>();
        mesh.dropped = faults::add;
        mesh.alter = message -> new EspMessage(
                message.sequence(),
                0,
                true,
                new EspMessage.Side(message.side().epoch() + 1, "no key", 0, 0, true, false, false, true, true));
        a.rekey();
        mesh.run(5);
        assertThat(faults).isNotEmpty();
        mesh.alter = message -> message;
        mesh.run(30);
        assertThat(mesh.lost + mesh.readable).isZero();
        assertEncryptedAndIdle();
    }

    @Test
    void brokenKeyGenerationEndsTheAgent() {
        start(1, REQUIRE, REQUIRE);
        mesh.dropped = fault -> {};
        mesh.newKey = () -> {
            throw new NoClassDefFoundError("thrown by the test");
        };
        a.rekey();
        assertThatThrownBy(() -> mesh.run(5)).hasMessage("thrown by the test");
    }

    @Test
    void faultThatOutlastsTheMessageEndsTheAgent() {
        start(1, REQUIRE, REQUIRE);
        mesh.dropped = fault -> {};
        b.kill();
        a.flush();
        a.kernel.refuses = () -> {
            throw new IllegalStateException("thrown by the test");
        };
        assertThatThrownBy(() -> mesh.run(5)).hasMessage("thrown by the test");
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void turningOnAndOffLosesNothing(long seed) {
        start(seed, OFF, OFF);
        disturb(List.of(PREFER, PREFER, OFF), false);
        a.start(OFF);
        mesh.run(60);
        assertThat(mesh.lost).isZero();
        assertKernelsEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void restartsAndRekeysLoseAndRevealNothing(long seed) {
        start(seed, PREFER, PREFER);
        disturb(List.of(PREFER, REQUIRE), false);
        assertThat(mesh.lost).isZero();
        assertThat(mesh.readable).isZero();
        assertEncryptedAndIdle();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void pairRecoversFromRebootsAndFlushes(long seed) {
        start(seed, PREFER, REQUIRE);
        disturb(List.of(PREFER, REQUIRE), true);
        assertEncryptedAndIdle();
    }

    @Test
    void goingFromRequireToOffLosesNothing() {
        start(1, REQUIRE, REQUIRE);
        a.start(TwoNodes.AUTO);
        mesh.run(60);
        assertThat(a.status().kind()).isEqualTo(Kind.ENCRYPTED);
        assertThat(mesh.readable).isZero();

        b.start(TwoNodes.AUTO);
        mesh.run(60);
        assertThat(mesh.lost).isZero();
        assertKernelsEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneRunningHostGoesToRequireAndBackWithoutLoss(long seed) {
        start(seed, TwoNodes.AUTO, TwoNodes.AUTO);
        mesh.messageFaults = 0.3;

        a.change(TwoNodes.TRYING);
        for (int tenths = 0; tenths < 600 && a.status().kind() != Kind.ENCRYPTED; tenths++) {
            mesh.run(0.1);
        }
        a.change(TwoNodes.STRICT);
        mesh.readable = 0;
        mesh.run(30);
        assertThat(mesh.readable).isZero();

        a.change(TwoNodes.AUTO);
        mesh.run(120);
        assertThat(mesh.lost).isZero();
        assertKernelsEmpty();
    }

    @Test
    void plainPairAnswersAPeerThatStillHasKeys() {
        start(1, TwoNodes.STRICT, TwoNodes.AUTO);
        b.kill();
        b.flush();
        mesh.run(5);
        a.change(TwoNodes.AUTO);

        b.start(TwoNodes.AUTO);
        mesh.settle();
        mesh.run(10);

        assertThat(List.of(mesh.lost, mesh.messages)).containsOnly(0);
        assertKernelsEmpty();
    }

    @Test
    void keysAreReplacedAfterAnHour() {
        start(1, PREFER, PREFER);
        mesh.run(3500);
        assertThat(a.result.keyChanges()).isEqualTo(1);
        mesh.run(100);
        assertThat(a.result.keyChanges()).isEqualTo(2);
        assertThat(mesh.lost).isZero();
    }

    @Test
    void keysAreReplacedAfterTheirVolume() {
        start(1, PREFER, PREFER);
        a.kernel.states.replaceAll((state, usage) -> new EspState.Usage(Pair.KEY_BYTES, 1));
        mesh.run(40);
        assertThat(a.result.keyChanges()).isEqualTo(2);
    }

    @Test
    void blockedPairStaysPlainAndNamesTheDirection() {
        start(1, PREFER, OFF);
        assertThat(a.status().kind()).isEqualTo(Kind.PEER_OFF);
        a.espDropped = true;
        b.start(PREFER);
        mesh.run(60);
        assertThat(List.of(a.status().text(), b.status().text()))
                .allMatch(text -> text.contains("ESP does not pass from 192.0.2.1 to 192.0.2.2"));
        a.espDropped = false;
        mesh.run(30);
        assertThat(mesh.lost).isZero();
        assertEncryptedAndIdle();
    }

    @Test
    void preferFallsBackWhenEspStopsPassing() {
        start(1, PREFER, PREFER);
        a.espDropped = true;
        mesh.settle();
        mesh.run(60);
        assertThat(mesh.lost).isZero();
        assertThat(a.status().kind()).isEqualTo(Kind.BLOCKED);
    }

    @Test
    void requireNeverFallsBack() {
        start(1, PREFER, REQUIRE);
        a.espDropped = true;
        mesh.run(120);
        assertThat(mesh.readable).isZero();
        assertThat(b.status().text()).contains("blocked: ESP does not pass", "no traffic");
    }

    /** Such a host has WireGuard in place of ESP. */
    @Test
    void requireWithoutEspSendsNothingReadable() {
        for (Set<Feature> other : List.of(OFF, PREFER, REQUIRE)) {
            start(1, Set.of(Feature.ENCRYPT_REQUIRED), other);
            for (Outer outer : Outer.ALL) {
                assertThat(a.kernel.send(
                                new EspPolicy.Selector(true, a.nodeIp, b.nodeIp, outer.protocol(), 1, outer.port(), 0)))
                        .isEmpty();
            }
        }
    }

    @Test
    void preferWithoutEspBlocksOnlyPeersThatRequire() {
        for (Set<Feature> other : List.of(OFF, PREFER, REQUIRE)) {
            start(1, Set.of(Feature.KEY_EXCHANGE), other);
            for (Outer outer : Outer.ALL) {
                var toB = new EspPolicy.Selector(true, a.nodeIp, b.nodeIp, outer.protocol(), 1, outer.port(), 0);
                assertThat(a.kernel.send(toB).isEmpty())
                        .as("blocked for %s", other)
                        .isEqualTo(other.equals(REQUIRE));
            }
        }
    }

    @Test
    void nothingReadableGoesToAPeerThatRequires() {
        start(1, OFF, REQUIRE);
        a.espDropped = true;
        a.start(PREFER);
        mesh.settle();
        b.kill();
        mesh.run(5);
        a.start(PREFER);
        mesh.run(5);
        assertThat(mesh.readable).isZero();
    }

    @Test
    void silentPeerKeepsItsState() {
        start(1, PREFER, OFF);
        b.kill();
        mesh.run(5);
        assertThat(a.status().kind()).isEqualTo(Kind.PEER_OFF);
    }

    @Test
    void outageOfAllTrafficCausesNoFallback() {
        start(1, PREFER, PREFER);
        a.espDropped = true;
        b.kill();
        mesh.run(120);
        assertThat(mesh.readable).isZero();
    }

    @Test
    void requireHasNoTrafficWithOldAgents() {
        start(1, REQUIRE, OFF);
        assertThat(a.status().kind()).isEqualTo(Kind.REFUSED);
        for (Outer outer : Outer.ALL) {
            assertThat(a.kernel.send(
                            new EspPolicy.Selector(true, a.nodeIp, b.nodeIp, outer.protocol(), 1, outer.port(), 0)))
                    .isEmpty();
            var fromB = new EspPolicy.Selector(true, b.nodeIp, a.nodeIp, outer.protocol(), 1, outer.port(), 0);
            assertThat(a.kernel.receive(b.kernel.send(fromB).orElseThrow())).isFalse();
        }
    }

    @Test
    void removedPeerIsForgottenAndCanReturn() {
        start(1, PREFER, PREFER);
        a.routed = false;
        mesh.run(610);
        assertThat(a.kernel.states).isEmpty();
        assertThat(a.kernel.policies).isEmpty();
        a.routed = true;
        assertEncryptedAndIdle();
    }

    @Test
    void vtiPairIsEncryptedOnceRoutesHaveMoved() {
        Set<Feature> vti = Set.of(Feature.ENCRYPT, Feature.VTI);
        start(1, vti, vti);
        mesh.run(5);
        assertThat(mesh.lost).isZero();
        assertThat(a.kernel.states.keySet()).hasSize(2).allMatch(EspState::tunnel);
        assertThat(a.kernel.policies.keySet()).hasSize(3).allMatch(packets -> packets.mark() == b.nodeIp.bits());
        assertThat(a.status().text()).contains("not encrypted", "vti link");
        a.onVti = true;
        b.onVti = true;
        mesh.run(5);
        assertThat(a.status().kind()).isEqualTo(Kind.ENCRYPTED);
    }

    @Test
    void pairEndsTransportModeWithoutLossBeforeItMovesToVti() {
        Set<Feature> vti = Set.of(Feature.ENCRYPT, Feature.VTI);
        for (int seed = 0; seed < 20; seed++) {
            start(seed, vti, TwoNodes.AUTO);
            mesh.settle();
            assertThat(a.status().keys()).isEqualTo(PairStatus.Keys.TRANSPORT);
            b.start(vti);
            for (int tick = 0; tick < 200; tick++) {
                mesh.run(0.1);
                if (a.status().keys() == PairStatus.Keys.TUNNEL) {
                    assertThat(b.status().sendsEsp()).as("seed %d", seed).isFalse();
                }
            }
            assertThat(a.status().keys()).isEqualTo(PairStatus.Keys.TUNNEL);
            assertThat(mesh.lost).as("seed %d", seed).isZero();
        }
    }

    @Test
    void statusShowsTheKernelsError() {
        start(1, OFF, OFF);
        mesh.kernelFaults = 1;
        a.start(REQUIRE);
        mesh.run(1);
        assertThat(a.status().text()).isEqualTo("not encrypted: out of memory");
    }
}
