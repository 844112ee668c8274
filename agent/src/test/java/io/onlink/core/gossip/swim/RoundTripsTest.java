package io.onlink.core.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The response timeout, in milliseconds of virtual time. */
class RoundTripsTest {
    private final RoundTrips roundTrips = new RoundTrips();
    private int seq;

    private void answerAfter(long millis) {
        roundTrips.sent(0, ++seq, 7);
        roundTrips.answered(millis * Mesh.MILLI, seq, 7);
    }

    private long timeout() {
        return roundTrips.responseTimeout() / Mesh.MILLI;
    }

    @Test
    void timeoutApproachesASteadyRoundTrip() {
        assertThat(timeout()).isZero();
        answerAfter(100);
        assertThat(timeout()).isEqualTo(300);
        for (int i = 0; i < 30; i++) {
            answerAfter(100);
        }
        assertThat(timeout()).isEqualTo(100);
    }

    @Test
    void oneLateAnswerRaisesTheTimeout() {
        for (int i = 0; i < 100; i++) {
            answerAfter(1);
        }
        answerAfter(2400);
        assertThat(timeout()).isGreaterThan(2400);
        for (int i = 0; i < 40; i++) {
            answerAfter(1);
        }
        assertThat(timeout()).isLessThan(100);
    }

    @Test
    void answersAfterFiveSecondsAreIgnored() {
        answerAfter(1);
        answerAfter(5001);
        assertThat(timeout()).isEqualTo(3);
    }

    @Test
    void onlyTheFirstAnswerOfTheTargetCounts() {
        roundTrips.sent(0, 1, 7);
        roundTrips.answered(900 * Mesh.MILLI, 1, 8);
        roundTrips.answered(100 * Mesh.MILLI, 1, 7);
        roundTrips.answered(900 * Mesh.MILLI, 1, 7);
        assertThat(timeout()).isEqualTo(300);
    }

    @Test
    void pauseOfThisProcessDoesNotCount() {
        roundTrips.sent(0, 1, 7);
        roundTrips.postpone(800 * Mesh.MILLI);
        roundTrips.answered(900 * Mesh.MILLI, 1, 7);
        assertThat(timeout()).isEqualTo(300);
    }

    @Test
    void oldestPendingPingIsForgotten() {
        for (int i = 0; i <= RoundTrips.MAX_PENDING; i++) {
            roundTrips.sent(0, i, 7);
        }
        roundTrips.answered(Mesh.MILLI, 0, 7);
        assertThat(timeout()).isZero();
        roundTrips.answered(Mesh.MILLI, 1, 7);
        assertThat(timeout()).isEqualTo(3);
    }

    /** The delay rises to 1.2 s each way, longer than any probe waits. */
    @Test
    void timeoutRisesBeforeASlowHostIsRemoved() {
        Mesh mesh = new Mesh(42);
        mesh.starting(5);
        assertThat(mesh.until(10_000, mesh::allSeeAll)).isNotNegative();
        mesh.run(30_000);
        assertThat(mesh.hosts).allMatch(host -> timeout(host) < 1500);
        mesh.minDelay = 900 * Mesh.MILLI;
        mesh.maxDelay = 1500 * Mesh.MILLI;
        assertThat(mesh.until(20_000, () -> mesh.hosts.stream().anyMatch(RoundTripsTest::hasLostAMember)))
                .isNotNegative();
        assertThat(mesh.hosts).filteredOn(RoundTripsTest::hasLostAMember).allMatch(host -> timeout(host) > 2400);
        mesh.minDelay = Mesh.MILLI;
        mesh.maxDelay = 2 * Mesh.MILLI;
        mesh.run(30_000);
        assertThat(mesh.hosts).allMatch(host -> timeout(host) < 1500);
    }

    private static boolean hasLostAMember(Mesh.Host host) {
        return host.sees().size() < 4;
    }

    private static long timeout(Mesh.Host host) {
        return host.swim.responseTimeout() / Mesh.MILLI;
    }
}
