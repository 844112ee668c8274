package io.onlink.feature.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.observe.metrics.Scrapes;
import org.junit.jupiter.api.Test;

class LookupCheckTest {
    private final LookupCheck check = new LookupCheck();

    @Test
    void thirdFailureIsAnErrorUntilALookupSucceeds() {
        check.run(() -> false);
        assertThat(Scrapes.lines(check::measure))
                .as("nobody had asked")
                .contains("onlink_dns_lookups_total{result=\"error\"} 0.0");

        for (int i = 0; i < 3; i++) {
            assertThat(check.problem()).isEmpty();
            check.run(() -> false);
        }
        assertThat(check.problem()).isPresent();
        check.run(() -> true);

        assertThat(check.problem()).isEmpty();
        assertThat(Scrapes.lines(check::measure))
                .contains(
                        "onlink_dns_lookups_total{result=\"error\"} 3.0",
                        "onlink_dns_lookups_total{result=\"ok\"} 1.0");
    }
}
