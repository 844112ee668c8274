package io.onlink.feature.rotation.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.onlink.base.crypto.KeyBox;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.key.Purpose;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.transport.Topic;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.core.mesh.member.NodeKeyCheck;
import io.onlink.core.mesh.member.Registers;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.state.StoredKeys;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Order.Step;
import io.onlink.proto.v1.Receipt;
import io.onlink.proto.v1.Signed;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * In these tests host b gets orders (signed requests, such as a step of a key rotation) from its peer a, including
 * orders that no honest host would send.
 */
public class RecipientTest {
    private static final String SUPERSEDED = "another rotation has begun meanwhile";

    private final ModelMesh mesh = new ModelMesh(1, 3, Optional.empty());
    private final ModelHost a = mesh.hosts.get(0);
    private final ModelHost b = mesh.hosts.get(1);
    private final ModelHost c = mesh.hosts.get(2);
    private final MeshKey old = mesh.firstKey.keys().get(0);
    private final MeshKey fresh = newKey();
    private MeshKey sealed = fresh;
    private ByteString box = ByteString.EMPTY;

    private MeshKey newKey() {
        return MeshKey.parse(MeshKey.newText(mesh.random));
    }

    private Order.Builder order(Step step) {
        return order(step, 5, a);
    }

    private Order.Builder order(Step step, long number, ModelHost coordinator) {
        return Order.newBuilder()
                .setStep(step)
                .setBallot(new Ballot(number, coordinator.keys.key(), old.fingerprint()).toString())
                .setKeyHash(OrderCodec.hash(fresh));
    }

    private Optional<Receipt> send(ModelHost from, Order.Builder order) {
        Signed.Builder signed =
                OrderCodec.sign(order.setSender(from.name.text()).build(), Purpose.ORDER, from.keys).toBuilder();
        if (order.getStepValue() == Step.INSTALL_VALUE) {
            signed.setSealedKey(
                    ByteString.copyFrom(KeyBox.seal(sealed, box.toByteArray()).orElseThrow()));
        }
        return b.handle(signed.build().toByteArray())
                .flatMap(frame -> OrderCodec.parse(Signed.parser(), frame))
                .flatMap(answer ->
                        OrderCodec.parse(Receipt.parser(), answer.getBody().toByteArray()));
    }

    /** Sends a signed request from host a to host b. Returns b's reason for refusing it, or "" if b obeys. */
    private String refusal(Order.Builder order) {
        return refusal(a, order);
    }

    private String refusal(ModelHost from, Order.Builder order) {
        Receipt receipt = send(from, order).orElseThrow();
        box = receipt.getBox().isEmpty() ? box : receipt.getBox();
        return receipt.getRefusal();
    }

    private void obeys(Step... steps) {
        for (Step step : steps) {
            assertThat(refusal(order(step))).as("refusal of %s", step).isEmpty();
        }
    }

    private void restart() {
        b.start();
        Registers.hear(b.register(), List.of(a.claim, c.claim));
    }

    @Test
    void memberCannotContinueTheRotationOfAnother() {
        obeys(Step.PROMISE);

        assertThat(refusal(c, order(Step.INSTALL))).isEqualTo("it cannot read the order");
        assertThat(b.keyring().keys()).containsExactly(old);

        obeys(Step.INSTALL);
        assertThat(b.keyring().keys()).containsExactly(old, fresh);
    }

    @Test
    void hostWithoutAcceptKeysRefusesARotation() {
        b.acceptsKeys = false;
        restart();
        assertThat(refusal(order(Step.PROMISE))).isEqualTo(Planning.NO_SETTING);
        assertThat(b.stored()).isEqualTo(StoredKeys.NONE);

        b.acceptsKeys = true;
        restart();
        obeys(Step.PROMISE);
    }

    @Test
    void oldKeyIsNotRetiredBeforeTheSwitch() {
        obeys(Step.PROMISE, Step.INSTALL);
        assertThat(refusal(order(Step.RETIRE))).isEqualTo(SUPERSEDED);
        assertThat(b.keyring().keys()).containsExactly(old, fresh);

        obeys(Step.USE);
        assertThat(b.keyring().keys()).containsExactly(fresh, old);

        restart();
        obeys(Step.RETIRE);
        assertThat(b.keyring().keys()).containsExactly(fresh);
    }

    @Test
    void repeatedOrdersChangeNothing() {
        obeys(Step.PROMISE);
        send(a, order(Step.PROMISE));

        obeys(Step.INSTALL, Step.INSTALL, Step.USE, Step.PROMISE, Step.INSTALL, Step.RETIRE, Step.USE);

        assertThat(b.keyring().keys()).containsExactly(fresh);
    }

    @Test
    void keySwappedOnTheWayIsRefused() {
        obeys(Step.PROMISE);
        sealed = newKey();

        assertThat(refusal(order(Step.INSTALL))).isNotEmpty();
        assertThat(b.keyring().keys()).containsExactly(old);
    }

    @Test
    void restartedHostNeedsTheKeySealedAgain() {
        obeys(Step.PROMISE);
        restart();
        assertThat(refusal(order(Step.INSTALL))).isEqualTo("its agent has restarted meanwhile");

        obeys(Step.PROMISE, Step.INSTALL);
    }

    @Test
    void hostNeverConfirmsAKeyThatItLacks() {
        obeys(Step.PROMISE, Step.INSTALL);

        for (Step step : List.of(Step.INSTALL, Step.USE)) {
            assertThat(refusal(order(step).setKeyHash(OrderCodec.hash(newKey()))))
                    .isEqualTo("its key file was changed meanwhile");
        }
    }

    @Test
    void onlyTheNewestRotationGoesOn() {
        obeys(Step.PROMISE);
        assertThat(refusal(c, order(Step.PROMISE, 4, c))).isEqualTo(SUPERSEDED);
        assertThat(refusal(c, order(Step.PROMISE, 6, c))).isEmpty();

        assertThat(refusal(order(Step.INSTALL))).isEqualTo(SUPERSEDED);
        assertThat(refusal(order(Step.PROMISE))).isEqualTo(SUPERSEDED);
    }

    @Test
    void oneOfTwoSimultaneousRotationsWins() {
        Ballot ofA = new Ballot(1, a.keys.key(), old.fingerprint());
        Ballot ofC = new Ballot(1, c.keys.key(), old.fingerprint());

        assertThat(ofA.isAfter(ofC)).isNotEqualTo(ofC.isAfter(ofA));
    }

    @Test
    void ballotForARetiredKeyIsRefused() {
        obeys(Step.PROMISE, Step.INSTALL, Step.USE, Step.RETIRE);

        assertThat(refusal(order(Step.PROMISE, 6, a))).isEqualTo(SUPERSEDED);
    }

    @Test
    void fullKeyringKeepsTheKeysInUse() {
        List<MeshKey> keys = Stream.concat(Stream.of(old), Stream.generate(this::newKey))
                .limit(Keyring.MAX_KEYS)
                .toList();
        b.file = Keyring.of(keys);
        obeys(Step.PROMISE);

        assertThat(refusal(order(Step.INSTALL).setInUse(OrderCodec.lines(b.file.fingerprints()))))
                .isEqualTo("it has no room for another key");
        assertThat(refusal(order(Step.INSTALL).setInUse(keys.get(2).fingerprint())))
                .isEmpty();
        assertThat(b.keyring().keys()).containsExactly(old, keys.get(2), fresh);
    }

    @Test
    void keyringWithRoomLosesNoKey() {
        MeshKey spare = newKey();
        b.file = Keyring.of(List.of(old, spare));

        obeys(Step.PROMISE, Step.INSTALL);

        assertThat(b.keyring().keys()).containsExactly(old, spare, fresh);
    }

    @Test
    void hostsWithoutTheNewKeyLoseTheirRoutes() {
        obeys(Step.PROMISE, Step.INSTALL, Step.USE);
        ModelHost late = mesh.join(b.keyring());
        Registers.hear(b.register(), List.of(a.claim, c.claim, late.claim));

        assertThat(refusal(order(Step.RETIRE).setLeftBehind("c"))).isEmpty();

        NodeKeyCheck check = new NodeKeyCheck(
                new MemberTable(
                        new MemberTable.Policy(Duration.ZERO, false, true, claim -> true),
                        KeyProofs.none(),
                        HostRegister.inMemory(),
                        name -> false),
                ClaimPolicies.of(List.of(), 8, Optional.empty()),
                b.hosts().exclusions,
                (claim, known) -> {});
        MembershipSnapshot heard =
                new MembershipSnapshot(List.of(a.claim, c.claim, late.claim), Set.of(), List.of(), true);
        assertThat(check.filter(heard, List.of(), 0).alive()).containsExactly(a.claim);
    }

    @Test
    void goneAndRemovedHostsGiveNoOrders() {
        assertThat(List.of(a, c)).allMatch(host -> send(host, order(Step.ASK)).isPresent());

        c.running = false;
        b.look();
        b.hosts().exclusions.add(new Removal(KnownNode.of(a.claim, 0), KnownNode.NONE), 0);

        assertThat(List.of(a, c)).allMatch(host -> send(host, order(Step.ASK)).isEmpty());
    }

    @Test
    void oldRemovalSparesTheReinstalledHost() {
        KnownNode earlier = new KnownNode(
                c.name,
                c.claim.nodeIp(),
                Optional.of(NodeKeyPair.generate(mesh.random).key()),
                KnownNode.Granted.NO,
                0);
        Order.Builder order = order(Step.REMOVE).setRemovals(new Removal(earlier, KnownNode.NONE).toString());

        assertThat(refusal(order)).isEmpty();
        assertThat(refusal(order)).isEmpty();
        assertThat(b.hosts().find(c.name)).isPresent();
        assertThat(b.hosts().exclusions.removals()).hasSize(1);

        assertThat(refusal(order.setRemovals(new Removal(KnownNode.of(c.claim, 0), KnownNode.NONE).toString())))
                .isEmpty();
        assertThat(b.hasRemoved(c)).isTrue();
    }

    @Test
    void floodOfQuestionsDoesNotStopARotation() {
        assertThat(Stream.generate(() -> send(c, order(Step.ASK))).limit(25)).contains(Optional.empty());

        obeys(Step.PROMISE);
    }

    @Test
    void malformedOrdersAreRefused() {
        assertThat(List.of(
                        order(Step.PROMISE).setBallot("rotate"),
                        order(Step.REMOVE).setRemovals("c"),
                        order(Step.FORGET).setForgettings("c")))
                .allMatch(order -> refusal(order).equals("it cannot read the order"));
    }

    /**
     * Returns host b's receiver of key rotation requests, wrapped as a {@link Topic} so that {@code BadFramesTest} can
     * send it valid and invalid requests.
     */
    public Topic topic() throws Exception {
        return new Topic() {

            @Override
            public Contact sender() {
                return new Contact(a.claim.nodeIp(), 5114, a.claim.boot());
            }

            @Override
            public byte[] message(boolean forged) {
                return OrderCodec.sign(order(Step.PROMISE).setSender("a").build(), Purpose.ORDER, (forged ? c : a).keys)
                        .toByteArray();
            }

            @Override
            public boolean receive(Ipv4 from, long boot, byte[] payload) {
                b.receive(boot, FrameType.ORDER, payload);
                return true;
            }

            @Override
            public boolean hasActed() throws Exception {
                return !b.stored().rotation().isEmpty();
            }
        };
    }
}
