package io.onlink.feature.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.transport.Topic;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.Hops;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerIndex;
import io.onlink.feature.encryption.ipsec.EphemeralKey;
import io.onlink.feature.encryption.ipsec.EspMessage;
import io.onlink.feature.encryption.ipsec.EspProtection;
import io.onlink.feature.encryption.ipsec.EspReconciler;
import io.onlink.feature.encryption.ipsec.EspSettings;
import io.onlink.feature.encryption.ipsec.FakeEspKernel;
import io.onlink.linux.model.KernelException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Host a gets key messages from the address of its peer b. It installs keys for one that it believes. */
public class EncryptionMessagesTest implements EspReconciler.Network {
    private static final long BOOT = 7;
    private static final Set<Feature> PREFER = Set.of(Feature.ENCRYPT, Feature.KEY_EXCHANGE);

    private final Random random = new Random(1);
    private final NodeKeyPair keyOfB = NodeKeyPair.generate(random);
    private final Advertisement b =
            KeyedClaim.of("b 192.0.2.2 10.42.2.0/24", keyOfB).features(PREFER).signed();
    private final EspMessage offer = new EspMessage(
            1,
            0,
            true,
            new EspMessage.Side(1, new EphemeralKey(random).publicKey(), 0, 0, true, false, false, false, false));
    private final EspSettings settings = new EspSettings(Ipv4.parse("192.0.2.1"), PREFER, 1, List.of(), List.of());
    private final EspProtection protection = new EspProtection(
            new EspReconciler(settings, new FakeEspKernel(), this, random), () -> settings, () -> 0, result -> {});
    private boolean woken;

    @BeforeEach
    void meetB() throws KernelException {
        protection.widen(Hops.plan(new PeerView(List.of(new Peer(b.name(), b.nodeIp(), b.subnets())), List.of())));
        protection.observe(null, new PeerIndex(List.of(), List.of(b)), PathFacts.NONE, false);
        protection.pass();
    }

    @Override
    public void send(Advertisement to, EspMessage message) {}

    @Override
    public void test(Advertisement to) {}

    @Override
    public void dropped(Ipv4 from, Throwable fault) {
        throw new AssertionError(fault);
    }

    private boolean receive(long boot, byte[] payload) {
        return EncryptionThread.receive(protection, BOOT, () -> woken = true, b.nodeIp(), boot, payload);
    }

    private boolean hasKeys() throws KernelException {
        return protection.pass().pairs().get(b.nodeIp()).hasKeys();
    }

    @Test
    void signedMessageGivesThePeerKeys() throws KernelException {
        assertThat(receive(b.boot(), offer.signed(keyOfB, b.boot(), BOOT))).isTrue();

        assertThat(woken).isTrue();
        assertThat(hasKeys()).isTrue();
    }

    @Test
    void messageWithoutThePeersSignatureGetsNoKeys() throws KernelException {
        byte[] unsigned = offer.encode();
        byte[] ofAnotherMember = offer.signed(NodeKeyPair.generate(random), b.boot(), BOOT);
        byte[] forAnotherRun = offer.signed(keyOfB, b.boot(), BOOT + 1);

        for (byte[] forged : List.of(unsigned, ofAnotherMember, forAnotherRun)) {
            boolean valid = receive(b.boot(), forged);

            assertThat(hasKeys()).isFalse();
            assertThat(valid).isFalse();
        }
    }

    @Test
    void messageOfAnUnknownRunIsDroppedQuietly() throws KernelException {
        long next = b.boot() + 1;

        assertThat(receive(next, offer.signed(keyOfB, next, BOOT))).isTrue();
        assertThat(receive(next, new byte[3])).as("malformed").isFalse();
        assertThat(hasKeys()).isFalse();
    }

    /** For {@code BadFramesTest}. */
    public Topic topic() throws Exception {
        meetB();
        return new Topic() {

            @Override
            public Contact sender() {
                return new Contact(b.nodeIp(), 5114, b.boot());
            }

            @Override
            public byte[] message(boolean forged) {
                return offer.signed(forged ? NodeKeyPair.generate(random) : keyOfB, b.boot(), BOOT);
            }

            @Override
            public boolean receive(Ipv4 from, long boot, byte[] payload) {
                return EncryptionThread.receive(protection, BOOT, () -> {}, from, boot, payload);
            }

            @Override
            public boolean hasActed() throws Exception {
                return hasKeys();
            }
        };
    }
}
