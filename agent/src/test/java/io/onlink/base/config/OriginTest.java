package io.onlink.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OriginTest {
    /** An agent of the last release reports these texts. A file may have a name that looks like another origin. */
    @ParameterizedTest
    @CsvSource({
        "flag --mtu, FLAG",
        "environment ONLINK_MTU, VARIABLE",
        "/etc/onlink/onlink.yaml line 7, FILE",
        "environment a.yaml line 7, FILE"
    })
    void reportedOriginHasItsKind(String text, Origin.Kind kind) {
        assertThat(Origin.parse(Setting.MTU, text)).isEqualTo(new Origin(kind, text));
    }
}
