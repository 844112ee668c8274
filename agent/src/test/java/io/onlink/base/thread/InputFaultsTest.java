package io.onlink.base.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.log.LogLines;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class InputFaultsTest {
    @Test
    void faultsAreLoggedOnceAMinute() {
        InputFaults faults = new InputFaults("gossip");
        try (LogLines log = new LogLines(InputFaults.class)) {
            for (int second = 0; second < 100; second++) {
                faults.dropped("a datagram", new StackOverflowError(), TimeUnit.SECONDS.toNanos(second));
            }
            assertThat(faults.count()).isEqualTo(100);
            assertThat(log.taken())
                    .containsExactly(
                            "ERROR gossip: dropped a datagram (1 so far): this is a bug in Onlink, please report it",
                            "ERROR gossip: dropped a datagram (61 so far): this is a bug in Onlink, please report it");
        }
    }
}
