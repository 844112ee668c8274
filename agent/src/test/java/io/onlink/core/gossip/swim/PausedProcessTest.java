package io.onlink.core.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Mesh.Host;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Agents whose process is paused (SIGSTOP, a suspended virtual machine) or always runs late. */
class PausedProcessTest {
    private static final long SECOND = 1000 * Mesh.MILLI;

    private static Mesh connected(int size) {
        Mesh mesh = new Mesh(7).connected(size);
        mesh.run(3000);
        return mesh;
    }

    @Test
    void oneSecondPausesRemoveNoHost() {
        Mesh mesh = connected(10);
        for (Host host : mesh.hosts) {
            host.paused = true;
            mesh.run(1000);
            host.resume();
            mesh.run(1000);
        }
        assertThat(mesh.allSeeAll()).isTrue();
        assertThat(mesh.hosts).allMatch(host -> host.swim.suspicionStats().declaredDead() == 0);
    }

    @Test
    void hostReturnsAtOnceAfterALongPause() {
        Mesh mesh = connected(10);
        Host host = mesh.hosts.get(3);
        host.paused = true;
        assertThat(mesh.until(10_000, () -> mesh.noneSees(host))).isNotNegative();
        mesh.run(7000);
        host.resume();
        long millis = mesh.until(5000, mesh::allSeeAll);
        System.out.printf("measured return after a pause: %d ms%n", millis);
        assertThat(millis).isBetween(0L, 300L);
        mesh.run(10_000);
        assertThat(host.swim.suspicionStats().declaredDead()).isZero();
        assertThat(mesh.falseDeaths).isEmpty();
    }

    @Test
    void viewSettlesAfterALongPause() {
        Mesh mesh = connected(5);
        Host host = mesh.hosts.get(0);
        host.paused = true;
        mesh.run(4000);
        host.resume();
        assertThat(host.swim.settling(mesh.now)).isNotPositive();
        mesh.run(3000);
        host.paused = true;
        mesh.run(7000);
        host.resume();
        assertThat(host.swim.settling(mesh.now)).isPositive();
        assertThat(mesh.until(10_000, () -> host.swim.settling(mesh.now) <= 0)).isBetween(1990L, 2200L);
    }

    /** All others die while one host is paused. A host that joins through it must not be told that they are alive. */
    @Test
    void resumedHostDoesNotReviveDeadHosts() {
        Mesh mesh = connected(4);
        Host paused = mesh.hosts.get(0);
        paused.paused = true;
        Host shortLived = mesh.add();
        shortLived.seeds(mesh.hosts.get(1));
        mesh.run(1000);
        assertThat(mesh.hosts.get(2).memberFor(shortLived)).isNotNull();
        mesh.hosts.subList(1, 5).forEach(host -> host.down = true);
        Host joiner = mesh.add();
        joiner.seeds(paused);
        mesh.run(15_000);
        paused.resume();
        assertThat(mesh.until(60_000, () -> joiner.sees().size() > 1)).isEqualTo(-1);
        assertThat(mesh.allSeeAll()).isTrue();
    }

    @Test
    void joinerSeesAllAfterEveryHostWasPaused() {
        Mesh mesh = connected(6);
        mesh.hosts.forEach(host -> host.paused = true);
        mesh.run(60_000);
        List.copyOf(mesh.hosts).forEach(Host::resume);
        mesh.add().seeds(mesh.hosts.get(2));
        long millis = mesh.until(20_000, mesh::allSeeAll);
        System.out.printf("measured a join after all were paused: %d ms%n", millis);
        assertThat(millis).isBetween(0L, 12_000L);
        assertThat(mesh.falseDeaths).isEmpty();
    }

    private static Member member(int number) {
        Contact contact = new Contact(new Ipv4(0x0a000000 + number), 5114, number);
        return new Member(contact, 0, State.ALIVE, Mesh.text("h" + number), Mesh.token(number), List.of());
    }

    @ParameterizedTest
    @ValueSource(longs = {151, 1000})
    void agentThatAlwaysRunsLateFindsDeadHosts(long lateMillis) {
        long now = 1;
        Swim swim = new Swim(now, member(1).contact(), Mesh.text("h1"), Mesh.token(1), new Random(1));
        Message all = new Message.Records(-1L, false, true, List.of(member(2), member(3)));
        swim.receive(now, member(2).contact(), all);
        while (!swim.members().isEmpty() && now < 120 * SECOND) {
            swim.drain();
            now = Math.max(now, swim.deadline()) + lateMillis * Mesh.MILLI;
            swim.tick(now);
        }
        assertThat(swim.members()).isEmpty();
        System.out.printf("measured dead hosts found when late by %d ms: %d ms%n", lateMillis, now / Mesh.MILLI);
        assertThat(now).isLessThan(60 * SECOND);
    }

    @Test
    void repeatedPausesExtendDeadlinesByTenSeconds() {
        StallAllowance one = new StallAllowance();
        assertThat(one.grant(60 * SECOND)).isEqualTo(60 * SECOND);
        assertThat(one.grant(SECOND)).isZero();
        StallAllowance many = new StallAllowance();
        assertThat(many.grant(6 * SECOND)).isEqualTo(6 * SECOND);
        assertThat(many.grant(6 * SECOND)).isEqualTo(4 * SECOND);
        assertThat(many.grant(6 * SECOND)).isZero();
    }
}
