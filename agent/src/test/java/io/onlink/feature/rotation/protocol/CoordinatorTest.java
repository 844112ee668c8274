package io.onlink.feature.rotation.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.key.Purpose;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.mesh.grant.Grants;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Signed;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CoordinatorTest {
    private ModelMesh mesh = new ModelMesh(1, 3, Optional.empty());

    private ModelHost host(char name) {
        return mesh.hosts.get(name - 'a');
    }

    private String printed() {
        mesh.run(Duration.ofSeconds(60));
        String text = host('a').printed().replaceAll("\\b[0-9a-f]{8}\\b", "KEY").replaceAll("[0-9a-f]{30}", "NODE-KEY");
        host('a').jobs.clear();
        return text;
    }

    private String rotate(boolean force) {
        host('a').rotate(force);
        return printed();
    }

    private List<String> withKeyOfA() {
        return mesh.hosts.stream()
                .filter(host -> host.understands(host('a')))
                .map(host -> host.name.text())
                .toList();
    }

    private static Order.Step step(byte[] frame) {
        return OrderCodec.parse(Signed.parser(), frame)
                .flatMap(signed ->
                        OrderCodec.parse(Order.parser(), signed.getBody().toByteArray()))
                .orElseThrow()
                .getStep();
    }

    private void lose(char receiver, Order.Step step) {
        mesh.drops = frame ->
                frame.to().equals(host(receiver)) && frame.type() == FrameType.ORDER && step(frame.payload()) == step;
    }

    @Test
    void allGetAKeyThatTheOldOneDoesNotReveal() {
        assertThat(rotate(false)).isEqualTo("""
                1 of 3: giving the key KEY to 3 hosts
                2 of 3: switching 3 hosts to it
                3 of 3: retiring the old key
                The mesh key is now KEY on 3 hosts.
                Images, invitations and copies of the key file with the old key no longer work. Rebuild them with \
                the key file of this host.
                """);
        MeshKey key = host('a').keyring().keys().get(0);
        assertThat(mesh.hosts).allMatch(host -> host.keyring().keys().equals(List.of(key)));
        assertThat(mesh.firstKey.keys()).doesNotContain(key);
        String raw = new String(Base64.getDecoder().decode(key.text()), StandardCharsets.ISO_8859_1);
        assertThat(mesh.wire)
                .map(frame -> new String(frame, StandardCharsets.ISO_8859_1))
                .noneMatch(frame -> frame.contains(key.text()) || frame.contains(raw));
    }

    @Test
    void silentHostAndOneWithoutTheSettingAreNamed() {
        host('b').running = false;
        host('c').acceptsKeys = false;
        host('c').start();
        mesh.skip(Duration.ofDays(1));

        assertThat(rotate(false))
                .contains("\n  b: it is silent\n  c: it does not have the setting 'accept-keys: true'\n");
        assertThat(withKeyOfA()).containsExactly("a", "b", "c");
        assertThat(rotate(true)).contains("are left behind:\n  b: ", "on 1 host.");
        assertThat(withKeyOfA()).containsExactly("a");
        assertThat(rotate(false)).contains("on 1 host.");
    }

    @Test
    void fullDiskStopsItBeforeAnyKeyChanges() {
        host('c').disk.full = true;
        assertThat(rotate(false)).contains("\n  c: it cannot store the key: No space left on device\n");
        assertThat(mesh.hosts).allMatch(host -> host.keyring().keys().equals(mesh.firstKey.keys()));
    }

    @Test
    void hostThatDiedBeforeTheCoordinatorJoinedIsNamed() {
        host('c').running = false;
        ModelHost late = mesh.join(mesh.firstKey);
        mesh.run(Duration.ofSeconds(5));
        late.rotate(false);
        mesh.run(Duration.ofSeconds(5));
        assertThat(late.printed()).containsPattern("\n  c: [ab] knows it");
    }

    @ParameterizedTest
    @EnumSource(names = {"PROMISE", "INSTALL", "USE", "RETIRE"})
    void interruptedRotationsAreFinishedByTheNext(Order.Step step) {
        lose('c', step);
        for (int attempt = 0; attempt < Keyring.MAX_KEYS + 2; attempt++) {
            assertThat(rotate(false)).contains("\n  c: it does not answer\nThe mesh works. Run the command again");
            assertThat(withKeyOfA()).hasSize(3);
        }
        mesh.drops = frame -> false;
        assertThat(rotate(false)).contains("on 3 hosts.");
        assertThat(mesh.hosts).allMatch(host -> host.keyring().keys().size() == 1);
    }

    @Test
    void removalShowsWhoGetsTheKey() {
        mesh.skip(Duration.ofDays(8));
        mesh.join(mesh.firstKey);
        mesh.run(Duration.ofMinutes(5));
        host('a').remove(host('c'), Coordinator.Then.ROTATE);
        // The removed host joins again under a new name.
        mesh.join(mesh.firstKey);
        mesh.hosts.forEach(ModelHost::look);

        assertThat(printed().replaceAll(" +", " ")).startsWith("""
                Removed c on 3 of 3 hosts.
                These hosts will get the new key:
                NAME NODE IP NODE KEY AGE MESH KEYS
                a 172.16.0.1 NODE-KEY - KEY
                b 172.16.0.2 NODE-KEY 8 days KEY
                d 172.16.0.4 NODE-KEY 4 min KEY recent
                """).contains("are left behind:\n e: ");
        assertThat(withKeyOfA()).containsExactly("a", "b", "d");
    }

    @Test
    void removalReachesHostsThatReturnOrJoin() {
        host('b').running = false;
        mesh.run(Duration.ofSeconds(5));
        host('a').remove(host('c'), Coordinator.Then.KEEP);
        assertThat(printed()).contains("on 1 of 2 hosts", "  b: it is silent", "c still has the mesh key");
        host('b').start();
        ModelHost late = mesh.join(mesh.firstKey);
        mesh.run(Duration.ofSeconds(15));
        assertThat(List.of(host('b'), late)).allMatch(host -> host.hasRemoved(host('c')));
    }

    @Test
    void hostThatWasOffLearnsOfItsRemoval() {
        host('c').running = false;
        host('a').remove(host('c'), Coordinator.Then.KEEP);
        assertThat(printed()).contains("Removed c");
        host('c').start();
        mesh.run(Duration.ofSeconds(15));
        host('a').job((host, out) -> host.list(false, out));
        assertThat(printed()).containsPattern("\nc .* it was removed");
        assertThat(host('c').hasRemoved(host('c'))).isTrue();
    }

    @Test
    void withoutTheSettingTheStepsAreNamed() {
        host('a').acceptsKeys = false;
        host('a').start();
        mesh.run(Duration.ofSeconds(5));
        assertThat(rotate(true)).contains("the key was not changed", "  3. Delete the other lines");
        host('a').remove(host('c'), Coordinator.Then.ROTATE);
        assertThat(printed()).contains("Removed c on 2 of 2 hosts.\nc still has the mesh key");
    }

    @Test
    void onlyAPeerGivesOrders() {
        Order.Builder order = Order.newBuilder().setSender("a");
        assertThat(host('b')
                        .handle(OrderCodec.sign(order.build(), Purpose.ORDER, host('a').keys)
                                .toByteArray()))
                .isPresent();
        assertThat(host('b')
                        .handle(OrderCodec.sign(order.build(), Purpose.ORDER, host('c').keys)
                                .toByteArray()))
                .isEmpty();
        host('a').remove(host('c'), Coordinator.Then.KEEP);
        mesh.run(Duration.ofSeconds(1));
        assertThat(host('b')
                        .handle(OrderCodec.sign(order.setSender("c").build(), Purpose.ORDER, host('c').keys)
                                .toByteArray()))
                .isEmpty();
    }

    @Test
    void authorityIsNeededOnEveryHost() {
        mesh = new ModelMesh(1, 3, Optional.of(Grants.of("ours").authority()));
        String ballot =
                new Ballot(1, host('c').keys.key(), mesh.firstKey.fingerprints().get(0)).toString();
        String removal = "a 172.16.0.1 " + host('a').keys.key() + " NO 0";
        for (Order.Builder order : List.of(
                Order.newBuilder()
                        .setStep(Order.Step.PROMISE)
                        .setBallot(ballot)
                        .setApproval(Grants.of("theirs").approve(ballot)),
                Order.newBuilder()
                        .setStep(Order.Step.REMOVE)
                        .setRemovals(removal + " " + Grants.of("theirs").approve("remove " + removal)))) {
            byte[] frame = OrderCodec.sign(order.setSender("c").build(), Purpose.ORDER, host('c').keys)
                    .toByteArray();
            assertThat(new String(host('b').handle(frame).orElseThrow(), StandardCharsets.ISO_8859_1))
                    .contains("needs the signature of its authority");
        }

        host('a').approve = Grants.of("ours")::approve;
        host('a').remove(host('c'), Coordinator.Then.ROTATE);
        assertThat(printed()).contains("on 2 hosts.");
        assertThat(withKeyOfA()).containsExactly("a", "b");
    }

    @Test
    void recordedOrdersBringNoKeyBack() {
        assertThat(rotate(false)).contains("on 3 hosts.");
        List<byte[]> recorded = List.copyOf(mesh.wire);
        assertThat(rotate(false)).contains("on 3 hosts.");
        recorded.forEach(host('b')::handle);
        assertThat(host('b').keyring().keys()).isEqualTo(host('a').keyring().keys());
    }

    @Test
    void editByHandEndsAHostileBallot() {
        String ballot = new Ballot(
                        999_999_999_999_999_999L,
                        host('c').keys.key(),
                        mesh.firstKey.fingerprints().get(0))
                .toString();
        Order order = Order.newBuilder()
                .setSender("c")
                .setStep(Order.Step.PROMISE)
                .setBallot(ballot)
                .build();
        assertThat(host('b')
                        .handle(OrderCodec.sign(order, Purpose.ORDER, host('c').keys)
                                .toByteArray()))
                .isPresent();
        assertThat(rotate(false)).contains("another rotation has begun");

        Keyring byHand = Keyring.of(List.of(MeshKey.parse(MeshKey.newText(mesh.random))));
        mesh.hosts.forEach(host -> host.file = byHand);
        assertThat(rotate(false)).contains("on 3 hosts.");
    }
}
