package io.onlink.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeatureTest {
    @ParameterizedTest
    @CsvSource({
        "DIRECT, 0",
        "UDP, 1",
        "UDP_ALWAYS, 2",
        "GRE, 3",
        "SIT, 4",
        "VTI, 5",
        "KEY_EXCHANGE, 6",
        "ENCRYPT, 7",
        "ENCRYPT_REQUIRED, 8",
        "WIREGUARD, 10",
        "DETOURS, 11",
        "RELAYED, 12",
        "RELAYS, 13",
        "EPHEMERAL, 14",
        "TRIAL_SOURCES, 16",
        "AVOIDS_FRAGMENTS, 17",
        "BRIDGE, 18",
        "CHECKS_BACK, 20",
        "BEHIND_SHARED_NAT, 21",
        "DNS, 23",
        "PLAIN_IN_PRIVATE, 26",
        "PREFERS_ENCRYPTION, 27",
        "REQUIRES_IN_PUBLIC, 28",
        "MTU_OF_BRIDGE, 29"
    })
    void bitsNeverChange(Feature feature, int bit) {
        assertThat(Feature.encode(Set.of(feature))).isEqualTo(1 << bit);
        assertThat(Feature.decode(1 << bit)).containsExactly(feature);
    }

    @Test
    void baselineSetsTheBitsThatTheLastReleaseExpects() {
        assertThat(BitSet.valueOf(new long[] {Feature.encode(Set.of(Feature.BASELINE))}))
                .hasToString("{9, 15, 19, 22, 24, 25}");
        assertThat(Feature.decode(1 << 25)).containsExactly(Feature.BASELINE);
        assertThat(Feature.decode(1 << 9 | 1 << 15 | 1 << 19 | 1 << 22 | 1 << 24))
                .isEmpty();
    }

    @Test
    void unknownBitsAreIgnored() {
        assertThat(Feature.decode(1 << 24 | 3)).containsExactlyInAnyOrder(Feature.DIRECT, Feature.UDP);
    }
}
