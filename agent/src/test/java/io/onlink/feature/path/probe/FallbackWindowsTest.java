package io.onlink.feature.path.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.mesh.NodeName;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FallbackWindowsTest {
    private static final NodeName B = new NodeName("b");
    private final FallbackWindows windows = new FallbackWindows();

    private boolean openAt(int second) {
        windows.advance(TimeUnit.SECONDS.toNanos(second));
        return windows.isOpen(B);
    }

    @Test
    void blockedPathIsTriedEveryFiveMinutes() {
        windows.blocked(B, true, 0);
        assertThat(IntStream.of(0, 29, 30, 299, 300, 329, 330).filter(this::openAt))
                .containsExactly(0, 29, 300, 329);
        windows.blocked(B, false, 0);
        assertThat(openAt(600)).isFalse();
    }

    @Test
    void peerOpensTheWindowOnlyAfterAPause() {
        windows.blocked(B, true, 0);
        windows.invited(B, TimeUnit.SECONDS.toNanos(40));
        assertThat(openAt(40)).isFalse();
        windows.invited(B, TimeUnit.SECONDS.toNanos(100));
        assertThat(openAt(100)).isTrue();
    }
}
