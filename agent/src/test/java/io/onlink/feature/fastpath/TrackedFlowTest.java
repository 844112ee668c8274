package io.onlink.feature.fastpath;

import static io.onlink.feature.fastpath.TrackedFlow.BE_LIBERAL;
import static io.onlink.feature.fastpath.TrackedFlow.DATA_UNACKNOWLEDGED;
import static io.onlink.feature.fastpath.TrackedFlow.ESTABLISHED;
import static io.onlink.feature.fastpath.TrackedFlow.MAXACK_SET;
import static io.onlink.feature.fastpath.TrackedFlow.NOT_TCP;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.feature.fastpath.TrackedFlow.Timeouts;
import io.onlink.feature.fastpath.TrackedFlow.Update;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class TrackedFlowTest {
    private static final int FIVE_DAYS = 432_000;
    private static final int TIME_WAIT = 7;
    private static final Timeouts DEFAULTS = new Timeouts(FIVE_DAYS, 300);
    private static final OptionalInt SAME_TIMEOUT = OptionalInt.empty();

    private static TrackedFlow fast(int replyFlags, int timeout) {
        return new TrackedFlow(true, false, ESTABLISHED, BE_LIBERAL, replyFlags, timeout);
    }

    @Test
    void busyConnectionGetsItsFlagsWithTheLabel() {
        assertThat(new TrackedFlow(false, true, ESTABLISHED, 0, 0, FIVE_DAYS).update(DEFAULTS))
                .contains(new Update(true, true, SAME_TIMEOUT));
    }

    @Test
    void udpGetsOnlyTheLabel() {
        assertThat(new TrackedFlow(false, true, NOT_TCP, 0, 0, 120).update(DEFAULTS))
                .contains(new Update(true, false, SAME_TIMEOUT));
        assertThat(new TrackedFlow(true, false, NOT_TCP, 0, 0, 120).update(DEFAULTS))
                .isEmpty();
    }

    @Test
    void healthyFastConnectionIsLeftAlone() {
        assertThat(fast(BE_LIBERAL, FIVE_DAYS - 1).update(DEFAULTS)).isEmpty();
    }

    @Test
    void newConnectionWithTheSamePortsIsLeftAlone() {
        assertThat(new TrackedFlow(false, false, ESTABLISHED, 0, 0, 200).update(DEFAULTS))
                .isEmpty();
    }

    @Test
    void idleConnectionGetsItsFullTimeoutBack() {
        Update restored = new Update(true, true, OptionalInt.of(FIVE_DAYS));
        assertThat(fast(BE_LIBERAL | DATA_UNACKNOWLEDGED, 299).update(DEFAULTS)).contains(restored);
        // A window of zero shortens the timeout too, and leaves no flag.
        assertThat(fast(BE_LIBERAL, 300).update(DEFAULTS)).contains(restored);
    }

    @Test
    void timeoutThatTheUserHasChosenStays() {
        assertThat(fast(BE_LIBERAL | MAXACK_SET, 3600).update(DEFAULTS)).contains(new Update(true, true, SAME_TIMEOUT));
        assertThat(fast(BE_LIBERAL, 100).update(new Timeouts(200, 300))).isEmpty();
    }

    @Test
    void resetOrReopenedConnectionStartsWithoutLabels() {
        assertThat(new TrackedFlow(true, true, ESTABLISHED, 0, BE_LIBERAL, 300).update(DEFAULTS))
                .contains(new Update(false, false, SAME_TIMEOUT));
    }

    @Test
    void closedConnectionDoesNotKeepALongTimeout() {
        assertThat(new TrackedFlow(true, true, TIME_WAIT, 0, 0, FIVE_DAYS).update(DEFAULTS))
                .contains(new Update(false, false, OptionalInt.of(120)));
        assertThat(new TrackedFlow(true, true, TIME_WAIT, 0, 0, 119).update(DEFAULTS))
                .isEmpty();
    }
}
