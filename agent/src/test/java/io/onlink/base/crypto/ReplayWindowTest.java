package io.onlink.base.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplayWindowTest {
    @Test
    void acceptsEachNumberOnceInAnyOrder() {
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            long start = random.nextInt(10_000);
            ReplayWindow window = new ReplayWindow(start);
            Set<Long> taken = new HashSet<>();
            long highest = start;
            for (int i = 0; i < 20_000; i++) {
                long number = Math.max(1, highest + (random.nextInt(50) == 0 ? 6000 : 10) - random.nextInt(5000));
                boolean expected = number > start && number > highest - ReplayWindow.SIZE && !taken.contains(number);
                assertThat(window.isNew(number))
                        .as("%d after %d", number, highest)
                        .isEqualTo(expected);
                if (expected) {
                    window.accept(number);
                    taken.add(number);
                    highest = Math.max(highest, number);
                }
            }
        }
    }

    @Test
    void limitsHowFarOnePacketAdvances() {
        ReplayWindow window = new ReplayWindow(7);
        assertThat(window.isWithinStep(1)).isTrue();
        assertThat(window.isWithinStep(7 + ReplayWindow.MAX_STEP)).isTrue();
        assertThat(window.isWithinStep(8 + ReplayWindow.MAX_STEP)).isFalse();
        assertThat(window.isWithinStep(Long.MAX_VALUE)).isFalse();
    }

    @Test
    void rejectsNumbersOlderThanTheWindow() {
        ReplayWindow window = new ReplayWindow(7);
        assertThat(window.isNew(7)).isFalse();
        window.accept(7 + 2L * ReplayWindow.SIZE);
        assertThat(window.isNew(8 + ReplayWindow.SIZE)).isTrue();
        assertThat(window.isNew(7 + ReplayWindow.SIZE)).isFalse();
        assertThat(window.isNew(Long.MAX_VALUE)).isTrue();
    }
}
