package io.onlink.feature.rotation.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.key.Purpose;
import io.onlink.core.mesh.grant.Grants;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.state.StoredKeys;
import io.onlink.proto.v1.Order;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * These tests cover what can happen after host a has planned a key rotation and before the operator, who is reading the
 * plan's list of hosts, confirms the rotation.
 */
class RotationTest {
    private static final Duration ENOUGH = Duration.ofSeconds(20);

    private ModelMesh mesh = new ModelMesh(1, 3, Optional.empty());

    private ModelHost host(char name) {
        return mesh.hosts.get(name - 'a');
    }

    /** Runs a command on host a until the command ends. */
    private Transcript run(BiConsumer<Coordinator, Transcript> command) {
        host('a').jobs.clear();
        Transcript out = host('a').job(command);
        mesh.run(ENOUGH);
        assertThat(out.from(0).ended()).as("the command has ended").isTrue();
        return out;
    }

    private Transcript plan(boolean force) {
        return run((a, out) -> a.plan(force, out));
    }

    private Transcript remove(char name, Coordinator.Then then) {
        return run((a, out) -> a.remove(host(name).name, KnownNode.NONE, then, out));
    }

    private String rotate(Transcript plan) {
        run((a, out) -> a.rotate(plan, KnownNode.NONE, out));
        return host('a').printed();
    }

    private List<String> withANewKey() {
        return mesh.hosts.stream()
                .filter(host -> !host.keyring().keys().equals(mesh.firstKey.keys()))
                .map(host -> host.name.text())
                .toList();
    }

    @Test
    void hostThatWasRemovedMeanwhileGetsNoKey() {
        Transcript plan = plan(false);
        remove('c', Coordinator.Then.KEEP);

        assertThat(rotate(plan)).contains("c was removed meanwhile");
        assertThat(withANewKey()).isEmpty();

        rotate(plan(false));
        assertThat(withANewKey()).containsExactly("a", "b");
    }

    @Test
    void hostThatJoinedMeanwhileIsNotCutOff() {
        Transcript plan = plan(false);
        mesh.join(mesh.firstKey);
        mesh.run(ENOUGH);

        assertThat(rotate(plan)).contains("the rotation stops", "\n  d: ");
        assertThat(withANewKey()).isEmpty();
    }

    @Test
    void removedHostGetsNoKeyUnderANewName() {
        Transcript plan = remove('c', Coordinator.Then.ROTATE);
        mesh.join(mesh.firstKey);
        mesh.run(ENOUGH);

        assertThat(rotate(plan)).containsOnlyOnce("are left behind:\n  d: ").contains("on 2 hosts.");
        assertThat(withANewKey()).containsExactly("a", "b");
    }

    @ParameterizedTest
    @CsvSource({"ROTATE, 0", "FORCE, 1"})
    void onlyForceLeavesAFailingHostBehind(Coordinator.Then then, int changed) {
        Transcript plan = remove('c', then);
        host('b').disk.full = true;

        assertThat(rotate(plan)).containsOnlyOnce("b: it cannot store the key");
        assertThat(withANewKey()).hasSize(changed);
    }

    @Test
    void forceNeverLeavesThisHostBehind() {
        Transcript plan = plan(true);
        host('a').disk.full = true;

        assertThat(rotate(plan)).contains("the rotation stops at this host");
        assertThat(host('b').stored()).isEqualTo(StoredKeys.NONE);
    }

    @Test
    void forcedRotationYieldsToANewerOne() {
        Transcript plan = plan(true);
        Ballot newer =
                new Ballot(9, host('c').keys.key(), mesh.firstKey.fingerprints().get(0));
        Order promise = Order.newBuilder()
                .setSender("c")
                .setStep(Order.Step.PROMISE)
                .setBallot(newer.toString())
                .build();
        host('b').handle(OrderCodec.sign(promise, Purpose.ORDER, host('c').keys).toByteArray());

        assertThat(rotate(plan)).contains("another rotation has begun");
        assertThat(withANewKey()).isEmpty();
    }

    @Test
    void twoCommandsOnOneHostMakeOneKey() {
        Transcript first = plan(true);
        Transcript second = plan(true);
        host('a').job((a, out) -> a.rotate(first, KnownNode.NONE, out));

        assertThat(rotate(second)).startsWith("another rotation has begun");
        assertThat(withANewKey()).hasSize(3);
        assertThat(mesh.hosts).allMatch(host('a')::understands);
    }

    @Test
    void hostThatRestartsMeanwhileGetsTheKey() {
        Transcript plan = plan(false);
        host('b').start();

        assertThat(rotate(plan)).contains("on 3 hosts.");
    }

    @Test
    void removalWithoutTheAuthorityIsReportedAsRefused() {
        mesh = new ModelMesh(1, 3, Optional.of(Grants.of("ours").authority()));

        remove('c', Coordinator.Then.KEEP);

        assertThat(host('a').printed()).startsWith("nothing was removed");
        assertThat(mesh.hosts).noneMatch(host -> host.hasRemoved(host('c')));
    }
}
