package io.onlink.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.released.Released;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReleasedRisksTest {
    @Test
    void risksKeepTheirIdsInTheJson() {
        assertThat(Stream.of(Risk.Kind.values())
                        .map(kind -> String.valueOf(kind.of("").json().get("id"))))
                .containsAll(Released.names("risks.txt"));
    }
}
