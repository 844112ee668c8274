package io.onlink.feature.encryption.ipsec;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PairStatus.Kind;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One end of a key exchange, step by step. The test writes the messages of its peer b. */
class KeyRulesTest implements EspReconciler.Network {
    private static final Ipv4 A = Ipv4.parse("192.0.2.1");
    private static final Ipv4 B = Ipv4.parse("192.0.2.2");

    private final Random random = new Random(1);
    private final FakeEspKernel kernel = new FakeEspKernel();
    private Pair pair;
    private EspMessage sent;
    private PairStatus status;
    private long sequence;
    private long now;

    // What b says.
    private EspSettings settings;
    private Advertisement b = runWith(Feature.KEY_EXCHANGE, Feature.ENCRYPT);
    private EphemeralKey key = new EphemeralKey(random);
    private long epoch = 1;
    private int active;
    private int candidate;
    private boolean willing = true;
    private boolean tunnel;
    private boolean tested;
    private boolean committed;

    @Override
    public void send(Advertisement to, EspMessage message) {
        sent = message;
    }

    @Override
    public void test(Advertisement to) {}

    @Override
    public void dropped(Ipv4 from, Throwable fault) {}

    private Advertisement runWith(Feature... features) {
        return KeyedClaim.of("b 192.0.2.2", NodeKeyPair.generate(random))
                .run(random.nextLong(), 1)
                .features(Set.of(features))
                .signed();
    }

    private Installed installed() throws KernelException {
        return Installed.read(kernel, A).getOrDefault(B, Installed.NOTHING);
    }

    private void start(Set<Feature> setting) throws KernelException {
        settings = new EspSettings(A, setting, 40_000, List.of(), List.of());
        pair = new Pair(settings, B, installed(), random);
        passAfter(0, null);
    }

    private void passAfter(int seconds, EspMessage message) throws KernelException {
        now += TimeUnit.SECONDS.toNanos(seconds);
        Timers timers = new Timers(now, 0);
        PairMode mode = b == null ? PairMode.PLAIN : PairMode.of(settings.features(), b.features(), false);
        pair.observe(settings, new EspPeer(b, mode, false, false), installed(), message);
        pair.reconcile(kernel, timers);
        pair.send(this, ++sequence, timers);
        status = pair.conclude("");
    }

    private EspMessage message() {
        return message(key.publicKey(), sent.sequence());
    }

    private EspMessage message(String publicKey, long acknowledged) {
        return new EspMessage(
                ++sequence,
                acknowledged,
                false,
                new EspMessage.Side(epoch, publicKey, active, candidate, willing, tunnel, tested, committed, false));
    }

    /** Both ends get new keys, and the test packet of b arrives. */
    private void exchangeKeys() throws KernelException {
        epoch++;
        key = new EphemeralKey(random);
        tested = false;
        passAfter(0, message());
        candidate = key.agree(sent.side().publicKey()).orElseThrow().out().spi();
        kernel.states.replace(new EspState(B, A, candidate, tunnel), new EspState.Usage(1, 1));
    }

    private void useKeys() throws KernelException {
        tested = true;
        committed = true;
        active = candidate;
        passAfter(0, message());
    }

    private void startEncrypted(Set<Feature> setting) throws KernelException {
        start(setting);
        exchangeKeys();
        useKeys();
        passAfter(3, message());
    }

    private static EspPolicy.Selector ipip(Ipv4 from, Ipv4 to) {
        return new EspPolicy.Selector(true, from, to, Outer.IPIP.protocol(), 0, 0, 0);
    }

    private boolean sendsPlainText() {
        return kernel.send(ipip(A, B)).filter(packet -> packet.state() == null).isPresent();
    }

    private boolean acceptsPlainText() {
        return kernel.accepts(new FakeEspKernel.Packet(ipip(B, A), null, null));
    }

    @Test
    void recordedMessageDoesNotLetPlainTextIn() throws KernelException {
        start(TwoNodes.PREFER);
        EspMessage early = message();
        exchangeKeys();
        useKeys();
        passAfter(3, message());

        passAfter(1, early);
        assertThat(acceptsPlainText()).isFalse();

        committed = false;
        passAfter(1, message());
        assertThat(acceptsPlainText()).isTrue();
    }

    @Test
    void restartLetsNoPlainTextInOrOut() throws KernelException {
        startEncrypted(TwoNodes.PREFER);
        b = null;

        start(TwoNodes.PREFER);

        assertThat(acceptsPlainText()).isFalse();
        assertThat(sendsPlainText()).isFalse();
        assertThat(status.kind()).isEqualTo(Kind.ENCRYPTED);
    }

    @Test
    void blockForAPeerWithRequireOutlastsARestart() throws KernelException {
        b = runWith(Feature.KEY_EXCHANGE, Feature.ENCRYPT, Feature.ENCRYPT_REQUIRED);
        start(TwoNodes.PREFER);
        b = null;
        start(TwoNodes.PREFER);
        assertThat(sendsPlainText()).isFalse();

        b = runWith();
        passAfter(1, null);
        assertThat(sendsPlainText()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void downgradedPeerGetsPlainTextOnlyWithPrefer(boolean prefer) throws KernelException {
        startEncrypted(prefer ? TwoNodes.PREFER : TwoNodes.REQUIRE);

        b = runWith();
        passAfter(1, null);

        assertThat(List.of(sendsPlainText(), acceptsPlainText())).containsOnly(prefer);
        assertThat(kernel.states).isEmpty();
    }

    @Test
    void requireWithVtiKeepsThePlainTunnelBlocked() throws KernelException {
        b = runWith(Feature.KEY_EXCHANGE, Feature.ENCRYPT, Feature.VTI);
        tunnel = true;

        startEncrypted(Set.of(Feature.ENCRYPT, Feature.ENCRYPT_REQUIRED, Feature.VTI));

        assertThat(pair.activeSpi()).isNotZero();
        assertThat(sendsPlainText()).isFalse();
        assertThat(status.kind()).as("before the routes have moved").isEqualTo(Kind.NEGOTIATING);
    }

    @Test
    void statusSaysEncryptedOnlyWhileThatIsTrue() throws KernelException {
        start(TwoNodes.PREFER);
        assertThat(status.hasKeys()).isFalse();
        exchangeKeys();
        useKeys();
        assertThat(acceptsPlainText()).isTrue();
        assertThat(status.kind()).isEqualTo(Kind.NEGOTIATING);

        passAfter(3, message());
        assertThat(status.kind()).isEqualTo(Kind.ENCRYPTED);

        kernel.states.clear();
        passAfter(1, null);
        assertThat(status.kind()).isEqualTo(Kind.NEGOTIATING);
        assertThat(sendsPlainText()).isFalse();
    }

    @Test
    void pairIsNotEncryptedInOneDirectionOnly() throws KernelException {
        startEncrypted(TwoNodes.REQUIRE);
        assertThat(status.kind()).isEqualTo(Kind.ENCRYPTED);

        committed = false;
        passAfter(1, message());
        assertThat(status.kind()).isEqualTo(Kind.NEGOTIATING);
    }

    @Test
    void encryptionEndsOnlyAfterThePeerKnows() throws KernelException {
        startEncrypted(TwoNodes.PREFER);

        willing = false;
        passAfter(1, message());
        assertThat(sendsPlainText()).isFalse();

        passAfter(1, message());
        assertThat(sendsPlainText()).isTrue();
    }

    @Test
    void testOfAnotherKeyMovesNoTraffic() throws KernelException {
        start(TwoNodes.PREFER);
        exchangeKeys();

        candidate++;
        useKeys();
        assertThat(status.sendsEsp()).isFalse();

        candidate--;
        useKeys();
        assertThat(status.sendsEsp()).isTrue();
    }

    @Test
    void oldKeyStaysWhileThePeerMayUseIt() throws KernelException {
        startEncrypted(TwoNodes.PREFER);
        EspState old = new EspState(B, A, active, false);
        exchangeKeys();
        for (int i = 0; i < 3; i++) {
            passAfter(20, message());
        }
        assertThat(kernel.states).as("b sends with it").containsKey(old);

        useKeys();
        passAfter(20, null);
        assertThat(kernel.states).as("b has not answered").containsKey(old);

        passAfter(0, message());
        passAfter(20, null);
        assertThat(kernel.states).doesNotContainKey(old);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletedKeyIsReplaced(boolean sending) throws KernelException {
        startEncrypted(TwoNodes.PREFER);
        assertThat(sent.side().epoch()).isEqualTo(epoch);

        kernel.states.keySet().removeIf(state -> state.src().equals(A) == sending);
        passAfter(1, null);

        assertThat(sent.side().epoch()).isGreaterThan(epoch);
    }

    @Test
    void weakPublicKeyGivesNoKeys() throws KernelException {
        start(TwoNodes.PREFER);
        String ofSmallOrder = "01" + "00".repeat(31);

        passAfter(0, message(ofSmallOrder, 0));
        passAfter(1, null);
        assertThat(kernel.states).isEmpty();

        exchangeKeys();
        assertThat(kernel.states).hasSize(2);
    }

    @Test
    void peerCannotFillTheKernelWithKeys() throws KernelException {
        start(TwoNodes.PREFER);

        for (int i = 0; i < 40; i++) {
            exchangeKeys();
        }

        assertThat(kernel.states).hasSizeBetween(30, 33);
    }

    @Test
    void peerCannotUseUpTheEpochs() throws KernelException {
        start(TwoNodes.PREFER);
        assertThat(EspMessage.decode(message().encode())).isPresent();

        epoch = Long.MAX_VALUE;
        assertThat(EspMessage.decode(message().encode())).isEmpty();
    }
}
