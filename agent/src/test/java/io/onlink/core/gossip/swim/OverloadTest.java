package io.onlink.core.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A hundred agents on too few processors: each runs every 2.5 s, and handles 20 messages at most. */
class OverloadTest {
    private static final int HOSTS = 100;
    private static final int MESSAGES = 20;
    private static final int SLOT_MILLIS = 25;
    private static final double ROUND_SECONDS = HOSTS * SLOT_MILLIS / 1000.0;

    private final Mesh mesh = new Mesh(1);
    private long pings;

    private void runEachOnce() {
        for (int slot = 0; slot < HOSTS; slot++) {
            mesh.run(SLOT_MILLIS);
            mesh.hosts.get(slot * 37 % HOSTS).resumeBriefly(MESSAGES);
        }
    }

    @Test
    void overloadedHostsFindEachOther() {
        mesh.starting(HOSTS);
        mesh.hosts.forEach(host -> host.paused = true);
        int rounds = 0;
        while (!mesh.allSeeAll() && rounds < 60) {
            runEachOnce();
            rounds++;
        }
        System.out.printf("measured overloaded cold start of %d: %.1f s%n", HOSTS, rounds * ROUND_SECONDS);
        assertThat(mesh.allSeeAll()).isTrue();
    }

    @Test
    void overloadDoesNotMultiplyPings() {
        mesh.connected(HOSTS);
        mesh.hosts.forEach(host -> host.paused = true);
        for (int i = 0; i < 10; i++) {
            runEachOnce();
        }
        mesh.onSend = (to, message) -> pings += message instanceof Message.Ping ? 1 : 0;
        int rounds = 60;
        for (int i = 0; i < rounds; i++) {
            runEachOnce();
        }
        double perSecond = pings / (rounds * ROUND_SECONDS) / HOSTS;
        System.out.printf("measured pings of an overloaded member: %.1f per second%n", perSecond);
        assertThat(perSecond).isLessThan(0.5);
        assertThat(mesh.falseDeaths).isEmpty();
    }

    private Mesh.Host pausedRepeatedly(int times, int millis) {
        Mesh.Host host = mesh.connected(5).hosts.get(0);
        mesh.run(3000);
        for (int i = 0; i < times; i++) {
            host.paused = true;
            mesh.run(millis);
            host.resume();
        }
        return host;
    }

    @Test
    void onePauseIsNoOverload() {
        assertThat(pausedRepeatedly(1, 20_000).swim.overloadDelay()).isZero();
    }

    @Test
    void cpuQuotaIsNoOverload() {
        assertThat(pausedRepeatedly(200, 90).swim.overloadDelay()).isZero();
    }

    @Test
    void agentRecoversSoonAfterOverload() {
        Mesh.Host host = pausedRepeatedly(10, 2500);
        assertThat(host.swim.overloadDelay()).isGreaterThan(3000 * Mesh.MILLI);
        mesh.run(2000);
        assertThat(host.swim.overloadDelay()).isZero();
        assertThat(mesh.allSeeAll()).isTrue();
    }

    @Test
    void overloadedAgentAsksOneSeedFirst() {
        Mesh.Host[] seeds = mesh.connected(3).hosts.toArray(Mesh.Host[]::new);
        Mesh.Host host = mesh.add();
        for (int i = 0; i < 3; i++) {
            host.swim.tick(mesh.now);
            host.swim.addRejoinTargets(mesh.now, List.of(seeds[0].contact));
            mesh.run(10_000);
        }
        host.swim.tick(mesh.now);
        host.swim.drain();
        host.swim.seeds(mesh.now, Stream.of(seeds).map(seed -> seed.contact).toList());
        assertThat(host.swim.drain()).hasSize(1);
    }
}
