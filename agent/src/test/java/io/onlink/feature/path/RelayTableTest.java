package io.onlink.feature.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.path.fallback.RelayedPair;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RelayTableTest {
    @Test
    void chainNamesItsPair() {
        assertThat(RelayTable.pair("pair-10.42.1.0-10.42.3.0-20000"))
                .hasValue(new RelayedPair(Ipv4.parse("10.42.1.0"), Ipv4.parse("10.42.3.0"), 20_000));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "forward",
                "pair-10.42.1.0-10.42.3.0-0",
                "pair-10.42.1.0-10.42.3.0-99999",
                "pair-10.42.1.0-10.42.300.0-20000"
            })
    void otherChainsAreSkipped(String chain) {
        assertThat(RelayTable.pair(chain)).isEmpty();
    }
}
