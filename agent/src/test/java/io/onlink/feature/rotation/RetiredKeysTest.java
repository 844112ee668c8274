package io.onlink.feature.rotation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RetiredKeysTest {
    private List<String> watched = List.of();

    @Test
    void memberCannotRetireTheKeyInUseOrAddOtherText() {
        RetiredKeys keys = new RetiredKeys(fingerprints -> watched = fingerprints);
        keys.update(List.of("00000001"), List.of("00000002"));
        keys.hear(Stream.of("00000000", "00000002", "rm -rf", "00000001"));
        assertThat(watched).containsExactly("00000001", "00000000");
    }
}
