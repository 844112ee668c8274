package io.onlink.core.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.gossip.swim.Mesh.Host;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Joins, leaves, changes and deaths in a simulated mesh, and how long the others take to notice. */
class SwimTest {
    private final Mesh mesh = new Mesh(42);

    private Host host(int number) {
        return mesh.hosts.get(number - 1);
    }

    private void tenConnectedHosts() {
        mesh.connected(10);
        mesh.run(3000);
    }

    private static long measured(String what, long millis) {
        System.out.printf("measured %s: %d ms%n", what, millis);
        assertThat(millis).as(what).isNotNegative();
        return millis;
    }

    @ParameterizedTest
    @CsvSource({"10, 500", "100, 3000"})
    void hostsStartingTogetherFindEachOther(int size, long limit) {
        mesh.starting(size);
        assertThat(measured("cold start of " + size, mesh.until(10_000, mesh::allSeeAll)))
                .isLessThan(limit);
        assertThat(mesh.until(2000, () -> mesh.hosts.stream().allMatch(host -> host.swim.complete())))
                .isNotNegative();
    }

    @Test
    void seedWithoutSeedsGetsACompleteView() {
        Host first = mesh.add();
        mesh.run(1000);
        mesh.add().seeds(first);
        assertThat(mesh.until(5000, () -> mesh.hosts.stream().allMatch(host -> host.swim.complete())))
                .isBetween(2900L, 5000L);
    }

    /** A seed has restarted and knows no other member yet when the joining host asks it. */
    @Test
    void restartedSeedDoesNotCompleteAJoinersView() {
        tenConnectedHosts();
        host(1).down = true;
        Host seed = mesh.add(1);
        Host joiner = mesh.add(11);
        List<Host> started = List.of(seed, joiner);
        mesh.cut = pair -> started.contains(pair[0]) != started.contains(pair[1]);
        joiner.seeds(seed, host(2));
        mesh.run(2000);
        assertThat(joiner.sees()).containsExactly(1);
        assertThat(joiner.swim.complete()).isFalse();
        mesh.cut = pair -> false;
        assertThat(mesh.until(2000, joiner.swim::complete)).isNotNegative();
        assertThat(joiner.sees()).hasSize(10);
    }

    @Test
    void allSeeAJoinAtOnce() {
        tenConnectedHosts();
        mesh.add().seeds(host(1));
        assertThat(measured("join", mesh.until(5000, mesh::allSeeAll))).isLessThan(50);
    }

    @Test
    void allSeeALeaveAtOnce() {
        tenConnectedHosts();
        host(4).leave();
        assertThat(measured("leave", mesh.until(5000, () -> mesh.noneSees(host(4)))))
                .isLessThan(20);
        assertThat(mesh.up()).allMatch(host -> host.knowsLeaveOf(host(4)));
        mesh.run(20_000);
        assertThat(mesh.allSeeAll()).isTrue();
        assertThat(mesh.falseDeaths).isEmpty();
    }

    @Test
    void allSeeAChangeAtOnce() {
        tenConnectedHosts();
        host(4).advertise("changed");
        assertThat(measured("change", untilAllKnow(host(4), "changed"))).isLessThan(20);
    }

    @Test
    void lostGossipIsRepairedByTheNextSync() {
        tenConnectedHosts();
        mesh.drop = message -> message instanceof Message.News;
        host(4).advertise("changed");
        host(4).swim.drain();
        mesh.run(50);
        assertThat(measured("change without gossip rounds", untilAllKnow(host(4), "changed")))
                .isLessThan(5000);
    }

    private long untilAllKnow(Host changed, String payload) {
        return mesh.untilAll(10_000, host -> host == changed || host.knowsPayload(changed, Mesh.text(payload)));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5, 10, 30, 100})
    void silentHostIsDeclaredDeadWithinSeconds(int size) {
        long worst = 0;
        for (int seed = 0; seed < (size < 50 ? 40 : 5); seed++) {
            Mesh each = new Mesh(seed).connected(size);
            each.run(2000 + 37 * seed);
            Host gone = each.hosts.get(seed % size);
            gone.down = true;
            long millis = each.until(30_000, () -> each.noneSees(gone));
            assertThat(millis).isNotNegative();
            worst = Math.max(worst, millis);
            assertThat(each.falseDeaths).isEmpty();
        }
        measured("silent host of " + size + ", worst", worst);
        assertThat(worst).isLessThan(size == 2 ? 4000 : size <= 10 ? 3000 : 7000);
    }

    @Test
    void halfTheHostsDieAtOnce() {
        mesh.connected(30);
        mesh.run(3000);
        mesh.hosts.stream().limit(15).forEach(host -> host.down = true);
        assertThat(measured("15 of 30 silent", mesh.until(60_000, mesh::allSeeAll)))
                .isLessThan(15_000);
        assertThat(mesh.falseDeaths).isEmpty();
    }

    @Test
    void suspicionsAreCountedBySource() {
        mesh.connected(10);
        mesh.run(30_000);
        assertThat(mesh.hosts).allMatch(host -> host.swim.suspicionStats().equals(SuspicionStats.NONE));
        host(4).down = true;
        mesh.run(20_000);
        List<SuspicionStats> others =
                mesh.up().stream().map(host -> host.swim.suspicionStats()).toList();
        assertThat(others).allMatch(stats -> stats.own() + stats.reported() == 1 && stats.declaredDead() == 1);
        assertThat(others.stream().mapToLong(SuspicionStats::own).sum()).isEqualTo(1);
    }

    @Test
    void restartedAgentReplacesItsFormerRun() {
        tenConnectedHosts();
        host(4).down = true;
        Host restarted = mesh.add(4);
        restarted.seeds(host(1));
        assertThat(mesh.untilAll(1000, host -> host == restarted || host.memberFor(restarted) != null))
                .isNotNegative();
        assertThat(measured("former run declared dead", mesh.until(10_000, () -> mesh.noneSees(host(4)))))
                .isLessThan(3500);
    }

    @Test
    void idleTrafficDoesNotGrowWithTheMesh() {
        for (int size : new int[] {10, 100}) {
            Mesh each = new Mesh(1).connected(size);
            each.run(10_000);
            each.bytes = 0;
            each.run(60_000);
            long perSecond = each.bytes / 60 / size;
            System.out.printf("measured idle of %d: %d B/s per member%n", size, perSecond);
            assertThat(perSecond).isLessThan(250);
        }
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.05, 0.2})
    void packetLossRemovesNoHost(double loss) {
        for (int seed = 0; seed < 3; seed++) {
            Mesh each = new Mesh(seed).connected(10);
            each.loss = loss;
            each.run(600_000);
            assertThat(each.falseDeaths).isEmpty();
        }
    }

    @Test
    void viewsRecoverSoonAfterHeavyPacketLoss() {
        for (int seed = 0; seed < 3; seed++) {
            Mesh each = new Mesh(seed).connected(10);
            each.loss = 0.5;
            each.run(600_000);
            System.out.printf("measured false deaths at loss 0.50 in 10 min: %d%n", each.falseDeaths.size());
            each.loss = 0;
            assertThat(measured("recovery after loss 0.50", each.until(60_000, each::allSeeAll)))
                    .isLessThan(5000);
        }
    }

    @Test
    void sameSeedGivesTheSameRun() {
        assertThat(traffic(7)).isEqualTo(traffic(7)).isNotEqualTo(traffic(8));
    }

    private static String traffic(long seed) {
        Mesh mesh = new Mesh(seed);
        mesh.loss = 0.2;
        mesh.starting(12);
        mesh.run(20_000);
        return mesh.packets + " " + mesh.bytes;
    }
}
