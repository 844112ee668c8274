package io.onlink.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.released.Released;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReleasedMemberStatesTest {
    @Test
    void statesKeepTheirNamesInJson() {
        assertThat(Stream.of(Survey.State.values()).map(Survey.State::label))
                .containsAll(Released.names("member-states.txt"));
    }
}
