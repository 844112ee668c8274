package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RoundTripTest {
    @Test
    void busyMomentsAreNotShownButASlowerPathIs() {
        RoundTrip path = new RoundTrip();
        LongStream.of(250_000, 400, 90_000).forEach(path::measured);
        assertThat(path.nanos()).isEqualTo(400);

        LongStream.range(0, 8).forEach(any -> path.measured(30_000));
        assertThat(path.nanos()).isEqualTo(30_000);
    }
}
