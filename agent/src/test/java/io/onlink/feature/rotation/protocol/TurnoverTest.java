package io.onlink.feature.rotation.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.key.Purpose;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.grant.Grants;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.mesh.member.Forgetting;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.Registers;
import io.onlink.core.status.JobLines;
import io.onlink.proto.v1.Order;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * These tests cover ephemeral (short-lived) hosts and {@code onlink forget}, which tells the mesh not to expect dead
 * hosts back.
 */
class TurnoverTest {
    private ModelMesh mesh = new ModelMesh(1, 4, Optional.empty());

    private ModelHost host(char name) {
        return mesh.hosts.get(name - 'a');
    }

    private void start(char name, Feature... features) {
        host(name).features = Set.of(features);
        host(name).start();
        mesh.run(Duration.ofSeconds(15));
    }

    private void stop(char name) {
        host(name).running = false;
        mesh.run(Duration.ofSeconds(5));
    }

    private String run(char name, Consumer<ModelHost> command) {
        host(name).jobs.clear();
        command.accept(host(name));
        mesh.run(Duration.ofSeconds(60));
        return host(name).printed();
    }

    private String rotate(char name) {
        return run(name, host -> host.rotate(false));
    }

    private List<String> gone(char observer) {
        return host(observer).register().gone().stream()
                .map(node -> node.name().text())
                .toList();
    }

    @Test
    void rotationListsALostEphemeralHostOnce() {
        start('d', Feature.EPHEMERAL);
        stop('d');
        assertThat(gone('a')).isEmpty();
        assertThat(rotate('a')).contains("lost recently, and do not get the new key:\n  d: ", "on 3 hosts.");
        assertThat(rotate('b')).contains("on 3 hosts.").doesNotContain("lost recently");
    }

    @Test
    void observerThatWasDownForgetsAnEphemeralHost() {
        start('d', Feature.EPHEMERAL);
        stop('a');
        stop('d');
        start('a');
        assertThat(rotate('a')).contains("on 3 hosts.");
    }

    @Test
    void stolenEphemeralHostCanBeRemovedLater() {
        start('d', Feature.EPHEMERAL);
        stop('d');
        start('a');
        assertThat(run('a', host -> host.remove(host('d'), Coordinator.Then.ROTATE)))
                .contains("Removed d on 3 of 3", "revoke that key first", "on 3 hosts.");
        assertThat(host('b').hasRemoved(host('d'))).isTrue();
    }

    @Test
    void hostThatHasLeftCanBeRemoved() {
        stop('d');
        mesh.hosts.forEach(host -> Registers.lose(host.register(), host('d').claim, Departure.Cause.LEFT));
        assertThat(run('a', host -> host.remove(host('d'), Coordinator.Then.ROTATE)))
                .contains("on 3 hosts.");
    }

    @Test
    void removalThatCannotChangeTheKeyFails() {
        host('a').acceptsKeys = false;
        start('a');
        run('a', host -> host.remove(host('d'), Coordinator.Then.ROTATE));
        assertThat(host('a').jobs.get(1).from(0).lines())
                .anyMatch(line -> line.startsWith(JobLines.ERROR + "d still has the mesh key"));
    }

    @Test
    void hostThatBecomesLastingIsMissed() {
        start('d', Feature.EPHEMERAL);
        start('d');
        stop('d');
        start('a');
        assertThat(rotate('a')).contains("  d: it is silent", "run 'onlink forget d'");
    }

    @Test
    void forgetWithANameKeepsTheOtherGoneHosts() {
        stop('d');
        stop('c');
        assertThat(run('a', host -> host.forgetNamed("d", "d"))).contains("Forgot 1 host on 2 of 2");
        assertThat(gone('a')).containsExactly("c");
        assertThat(gone('b')).containsExactly("c");
        assertThat(run('b', host -> host.forgetNamed("d"))).contains("does not expect d back");
        assertThat(run('b', host -> host.forgetNamed("c", "d"))).contains("Forgot 1 host on 2 of 2");
        assertThat(gone('a')).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"a, still hears the agent of a", "b, still hears the agent of b", "D, did you mean d", "web, lists the"
    })
    void oneWrongNameForgetsNoHost(String name, String error) {
        stop('d');
        assertThat(run('a', host -> host.forgetNamed("d", name))).contains("nothing was forgotten", error);
        assertThat(gone('b')).containsExactly("d");
    }

    @Test
    void returningHostBringsNoForgottenNameBack() {
        stop('d');
        stop('c');
        assertThat(run('a', ModelHost::forget))
                .startsWith(
                        "These hosts are gone:\n  c: it was at 172.16.0.3\n  d: it was at 172.16.0.4\nForgot 2 hosts on 2 of 2 hosts.");
        start('a');
        start('b');
        start('c');
        assertThat(gone('c')).isEmpty();
        assertThat(host('b').hosts().exclusions.removals()).isEmpty();
        assertThat(rotate('c')).contains("on 3 hosts.");
        assertThat(run('a', ModelHost::forget)).isEqualTo("No host is gone.\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"forget", "remove"})
    void orderReachesAMemberAfterAShortOutage(String command) {
        stop('d');
        // During a 20 s outage, host c misses the requests to forget or remove host d, but stays alive in gossip. No
        // member therefore sees c come back when the outage ends.
        mesh.drops = frame -> frame.to().equals(host('c'));
        mesh.after(Duration.ofSeconds(20), () -> mesh.drops = frame -> false);

        String printed = run(
                'a', command.equals("forget") ? ModelHost::forget : a -> a.remove(host('d'), Coordinator.Then.KEEP));

        assertThat(printed).contains("  c: it does not answer");
        assertThat(gone('c')).isEmpty();
    }

    @Test
    void secondDeathIsNotForgottenByOldOrders() {
        stop('d');
        run('a', ModelHost::forget);
        start('d');
        stop('d');
        List.copyOf(mesh.wire).forEach(host('b')::handle);
        start('b');
        assertThat(gone('b')).containsExactly("d");
    }

    @Test
    void newHostForgetsWhatOnlyOthersRemember() {
        stop('d');
        mesh.join(mesh.firstKey);
        mesh.run(Duration.ofSeconds(5));
        assertThat(run('e', ModelHost::forget)).containsPattern("  d: [abc] remembers it");
        assertThat(rotate('e')).contains("on 4 hosts.");
    }

    @Test
    void forgettingNeedsTheAuthorityOnEveryHost() {
        mesh = new ModelMesh(1, 4, Optional.of(Grants.of("ours").authority()));
        stop('d');
        host('a').approve = Grants.of("theirs")::approve;
        assertThat(run('a', ModelHost::forget)).contains("nothing was forgotten");
        for (String approval : List.of(
                "-", Grants.of("ours").approve("forget 1 c"), Grants.of("ours").approve("forget 2 d"))) {
            assertThat(order("1 d " + approval)).contains("needs the signature of its authority");
        }
        assertThat(gone('b')).containsExactly("d");
        host('a').approve = Grants.of("ours")::approve;
        assertThat(run('a', ModelHost::forget)).contains("on 3 of 3 hosts");
        assertThat(gone('b')).isEmpty();
    }

    private String order(String forgettings) {
        Order order = Order.newBuilder()
                .setSender("c")
                .setStep(Order.Step.FORGET)
                .setForgettings(forgettings)
                .build();
        return new String(
                host('b')
                        .handle(OrderCodec.sign(order, Purpose.ORDER, host('c').keys)
                                .toByteArray())
                        .orElseThrow(),
                StandardCharsets.ISO_8859_1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "0 d -", "1  -", "1 d/ -", "1 d 00", "9223372036854775807 d -"})
    void malformedOrderIsRefused(String line) {
        assertThat(order(line)).contains("cannot read the order");
    }

    @Test
    void liveHostIsNotForgotten() {
        order("1 d -");
        stop('d');
        assertThat(gone('b')).containsExactly("d");
    }

    @Test
    void silentHostIsForgottenWithItsRoutes() {
        Registers.pass(
                host('b').register(),
                List.of(host('a').claim, host('c').claim, host('d').claim),
                Set.of(host('a').name, host('d').name));
        order("1 a,d -");
        stop('d');
        stop('a');
        assertThat(gone('b')).as("a was heard after the order").containsExactly("a");
    }

    @Test
    void renamedHostLeavesNoDeadName() {
        stop('d');
        Registers.hear(host('a').register(), Claims.of("new 172.16.0.4 10.42.3.0/24"));
        assertThat(gone('a')).containsExactly("b", "c");
    }

    @Test
    void hostWithARefusedClaimIsNoRecipient() {
        Hosts hosts = host('a').hosts();
        hosts.hear(Claims.of("refused 172.16.1.1 10.42.9.0/24"));

        assertThat(hosts.all()).map(HostEntry::name).hasToString("[b, c, d]");
        assertThat(hosts.refused()).map(HostEntry::name).hasToString("[refused]");
    }

    @Test
    void onlyTheLatestOrdersToForgetAreKept() {
        Hosts hosts = host('a').hosts();
        for (int i = 1; i <= Forgettings.MAX_RUNS + 1; i++) {
            hosts.forgettings.add(Forgetting.parse(i + " s -"));
        }
        assertThat(hosts.forgettings.all()).hasSize(Forgettings.MAX_RUNS);
        assertThat(hosts.forgettings.add(Forgetting.parse("1 s -"))).isFalse();
    }
}
