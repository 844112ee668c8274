package io.onlink.feature.path.fallback;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.message.Attempt;
import io.onlink.core.mesh.member.LivenessTiming;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What must stay true when one of the times changes. */
class TimingRelationsTest {
    private static final int LAST_PROBE_MILLIS = (LivenessTiming.PROBES - 1) * LivenessTiming.APART_MILLIS;

    @Test
    void probesOutlastTheIcmpRateLimitAndEndInTime() {
        assertThat(LAST_PROBE_MILLIS).isStrictlyBetween(1000, LivenessTiming.LATE_MILLIS);
    }

    @Test
    void hostIsAskedAgainAfterAnotherNodeWasHeard() {
        assertThat(LivenessTiming.HEARD_MILLIS).isLessThan(LAST_PROBE_MILLIS);
    }

    @Test
    void tcpHasHalfOfTheShortestQuestion() {
        assertThat(Duration.ofNanos(LivenessTiming.BEFORE_TCP_NANOS))
                .isLessThan(Duration.ofMillis(LivenessTiming.LATE_MILLIS / 2));
    }

    @Test
    void questionEndsBeforeItIsGivenUp() {
        assertThat(LivenessTiming.TIMEOUT)
                .isGreaterThan(Duration.ofMillis(LivenessTiming.MOST_MILLIS))
                .isGreaterThan(LivenessTiming.BEHIND_NAT);
    }

    @Test
    void threeAttemptsOutlastASuddenDelayOfThreeSeconds() {
        assertThat(LivenessTiming.LEAST_MILLIS).isGreaterThan(3000 + 2 * LivenessTiming.APART_MILLIS);
    }

    /** A question acts only at the end of a step. */
    @Test
    void timesOfAQuestionAreWholeSteps() {
        assertThat(LivenessTiming.HEARD_MILLIS % LivenessTiming.APART_MILLIS).isZero();
        assertThat(LivenessTiming.PERIOD.toMillis() % LivenessTiming.APART_MILLIS)
                .isZero();
    }

    @Test
    void trialsPauseUntilTheNextQuestionHasEnded() {
        assertThat(LivenessTiming.TRIALS_PAUSE).isGreaterThan(LivenessTiming.PERIOD.plusMillis(LAST_PROBE_MILLIS));
    }

    /** The relay's own question can restart the keepalive timer one period after this host's last answer. */
    @Test
    void keepaliveTellsANewAddressBeforeRoutesGo() {
        assertThat(LivenessTiming.BEHIND_NAT).isGreaterThan(LivenessTiming.KEEPALIVE.plus(LivenessTiming.PERIOD));
    }

    @Test
    void leaseOutlastsALostRenewal() {
        assertThat(FallbackTiming.LEASE).isGreaterThan(2 * (FallbackTiming.RENEWAL + Fallbacks.TICK.toNanos()));
    }

    @Test
    void relayHasTimeForASecondHandshakeAndThreeTrials() {
        assertThat(Duration.ofNanos(FallbackTiming.PATIENCE)).isGreaterThan(Duration.ofSeconds(5 + 3));
    }

    @Test
    void failedRelayIsAvoidedWhileTheNextOneIsTried() {
        assertThat(FallbackTiming.AVOID).isGreaterThan(FallbackTiming.PATIENCE);
    }

    @Test
    void secondOfferCountsAsARepeat() {
        assertThat(FallbackTiming.OFFERS.nanosAfter(0)).isGreaterThan(Attempt.PATIENCE.toNanos());
    }

    @Test
    void pairingOutlastsTheSlowestRepeat() {
        assertThat(FallbackTiming.LINGER).isGreaterThan(FallbackTiming.OFFERS.nanosAfter(1000));
    }
}
