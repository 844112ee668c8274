package io.onlink.ipsec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyMessageTest {
    private static final String KEY = "ab".repeat(32);
    private static final KeyMessage MESSAGE =
            new KeyMessage(1, 2, true, new KeyMessage.Side(3, KEY, 4, 5, true, false, true, false, true));

    @Test
    void wireFormatIsFixed() {
        assertThat(HexFormat.of().formatHex(MESSAGE.encode()))
                .isEqualTo("000000000000000100000000000000020000000000000003" + KEY + "00000004000000052b");
    }

    @Test
    void laterVersionsMayAppendFields() {
        assertThat(KeyMessage.decode(Arrays.copyOf(MESSAGE.encode(), 80))).contains(MESSAGE);
    }

    @Test
    void shortMessagesAndNegativeNumbersAreRejected() {
        assertThat(KeyMessage.decode(Arrays.copyOf(MESSAGE.encode(), 64))).isEmpty();
        for (int offset : List.of(0, 8, 16)) {
            byte[] bytes = MESSAGE.encode();
            bytes[offset] = -1;
            assertThat(KeyMessage.decode(bytes)).isEmpty();
        }
    }
}
