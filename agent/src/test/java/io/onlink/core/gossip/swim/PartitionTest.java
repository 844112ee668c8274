package io.onlink.core.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.gossip.swim.Mesh.Host;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Network partitions, and single hosts that are isolated: what happens when the network heals. */
@Tag("slow")
class PartitionTest {
    private static final long MINUTE = 60_000;

    private final Mesh mesh = new Mesh(7);

    private void connected(int size) {
        mesh.connected(size);
        mesh.run(3000);
    }

    /** Hosts with odd numbers on one side, the others on the other. */
    private void partition() {
        mesh.cut = pair -> pair[0].number % 2 != pair[1].number % 2;
    }

    private void isolate(Host host) {
        mesh.cut = pair -> pair[0] == host || pair[1] == host;
    }

    private void heal() {
        mesh.cut = pair -> false;
    }

    private void healsWithin(String what, long limit) {
        heal();
        long millis = mesh.until(limit, mesh::allSeeAll);
        System.out.printf("measured heal %s: %d ms%n", what, millis);
        assertThat(millis).isNotNegative();
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 3", "10, 1, 3", "30, 1, 3", "100, 1, 3", "2, 120, 300", "4, 2880, 300", "10, 61, 300"})
    void halvesFindEachOtherWithoutASeed(int size, long minutes, long limitSeconds) {
        connected(size);
        partition();
        mesh.run(minutes * MINUTE);
        assertThat(mesh.hosts).allMatch(host -> host.sees().size() == size / 2 - 1);
        healsWithin("of " + size + " after " + minutes + " min", limitSeconds * 1000);
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "6, 3", "30, 1"})
    void halvesFindEachOtherAfterAllAgentsRestarted(int size, int times) {
        connected(size);
        partition();
        mesh.run(MINUTE);
        for (int time = 0; time < times; time++) {
            for (Host host : List.copyOf(mesh.up())) {
                Host seed = mesh.up().stream()
                        .filter(other -> other != host && other.number % 2 == host.number % 2)
                        .findFirst()
                        .orElse(host);
                mesh.restart(host, seed);
                mesh.run(10_000);
            }
        }
        assertThat(mesh.up()).allMatch(host -> host.sees().size() == size / 2 - 1);
        healsWithin("of " + size + ", all restarted " + times + " times", 5 * MINUTE);
    }

    /** All hosts lose power and come back partitioned, so none of them has declared another dead. */
    @Test
    void halvesFindEachOtherAfterAPowerFailure() {
        connected(6);
        partition();
        List<Host> before = List.copyOf(mesh.hosts);
        before.forEach(host -> host.down = true);
        before.forEach(host -> mesh.restart(host, before.get(host.number % 2)));
        mesh.run(60 * MINUTE);
        assertThat(mesh.up()).allMatch(host -> host.sees().size() == 2);
        healsWithin("after a power failure", 5 * MINUTE);
    }

    @Test
    void isolatedHostIsBackWithinSeconds() {
        connected(30);
        Host isolated = mesh.hosts.get(0);
        isolate(isolated);
        mesh.run(MINUTE);
        assertThat(isolated.sees()).isEmpty();
        assertThat(mesh.noneSees(isolated)).isTrue();
        healsWithin("of one host", 2500);
    }

    @ParameterizedTest
    @CsvSource({"3, 3", "10, 60", "30, 1000"})
    void isolatedHostLearnsWhichHostsLeft(int size, long seconds) {
        connected(size);
        Host isolated = mesh.hosts.get(0);
        Host leaver = mesh.hosts.get(1);
        isolate(isolated);
        mesh.run(seconds * 500);
        leaver.leave();
        mesh.run(seconds * 500);
        heal();
        assertThat(mesh.until(3000, () -> isolated.knowsLeaveOf(leaver))).isNotNegative();
        assertThat(mesh.until(3000, mesh::allSeeAll)).isNotNegative();
    }

    /** The first host that reaches it has started after the leave, and cannot tell it. */
    @Test
    void isolatedHostLearnsOfLeavesFromOlderMembers() {
        connected(5);
        Host isolated = mesh.hosts.get(0);
        Host leaver = mesh.hosts.get(1);
        isolate(isolated);
        mesh.run(MINUTE);
        leaver.leave();
        Host started = mesh.add();
        started.seeds(mesh.hosts.get(2));
        mesh.run(10_000);
        mesh.cut = pair -> (pair[0] == isolated && pair[1] != started) || (pair[1] == isolated && pair[0] != started);
        started.seeds(isolated);
        mesh.run(2000);
        heal();
        assertThat(mesh.until(5000, () -> isolated.knowsLeaveOf(leaver))).isNotNegative();
    }

    @Test
    void leavesOnBothSidesAreKnownAfterHealing() {
        connected(10);
        partition();
        mesh.run(MINUTE);
        List<Host> leavers = mesh.hosts.subList(0, 2);
        leavers.forEach(Host::leave);
        mesh.run(MINUTE);
        heal();
        assertThat(mesh.untilAll(5000, host -> leavers.stream().allMatch(host::knowsLeaveOf)))
                .isNotNegative();
    }

    /** One host misses a leave and takes the leaver for dead. It is corrected as soon as it reports that. */
    @Test
    void hostThatMissedALeaveIsCorrected() {
        connected(5);
        Host deaf = mesh.hosts.get(0);
        Host leaver = mesh.hosts.get(1);
        mesh.cut = pair -> pair[1] == deaf;
        leaver.leave();
        mesh.run(200);
        assertThat(mesh.hosts.subList(2, 5)).allMatch(host -> host.knowsLeaveOf(leaver));
        heal();
        mesh.drop = PartitionTest::hasALeave;
        assertThat(mesh.until(20_000, () -> deaf.memberFor(leaver) == null)).isNotNegative();
        assertThat(deaf.knowsLeaveOf(leaver)).isFalse();
        mesh.drop = message -> false;
        assertThat(mesh.until(3000, () -> deaf.knowsLeaveOf(leaver))).isNotNegative();
        assertThat(mesh.falseDeaths).isEmpty();
        assertThat(mesh.allSeeAll()).isTrue();
    }

    private static boolean hasALeave(Message message) {
        List<Member> members = List.of();
        if (message instanceof Message.Ping ping) {
            members = ping.news();
        } else if (message instanceof Message.Ack ack) {
            members = ack.news();
        } else if (message instanceof Message.News news) {
            members = news.news();
        } else if (message instanceof Message.Records records) {
            members = records.members();
        }
        return members.stream().anyMatch(member -> member.state() == State.LEFT);
    }

    @Test
    void lostAddressIsTriedLessAndLessOften() {
        connected(5);
        mesh.hosts.get(4).down = true;
        assertThat(joinAttemptsInTenMinutes()).isBetween(1000L, 3000L);
        mesh.run(24 * 60 * MINUTE);
        assertThat(joinAttemptsInTenMinutes()).isBetween(10L, 200L);
        Host returned = mesh.restart(mesh.hosts.get(4));
        assertThat(mesh.until(5 * MINUTE, mesh::allSeeAll)).isNotNegative();
        mesh.run(5000);
        assertThat(joinAttemptsInTenMinutes()).isZero();
        returned.leave();
        mesh.run(5000);
        assertThat(joinAttemptsInTenMinutes()).isZero();
        assertThat(mesh.hosts.get(0).swim.rejoinTargets()).hasSize(3);
    }

    private long joinAttemptsInTenMinutes() {
        long[] digests = {0};
        mesh.onSend = (to, message) -> digests[0] += message instanceof Message.Digest ? 1 : 0;
        mesh.run(10 * MINUTE);
        return digests[0];
    }
}
