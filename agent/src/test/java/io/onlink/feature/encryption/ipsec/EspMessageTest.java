package io.onlink.feature.encryption.ipsec;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Identity;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class EspMessageTest {
    private static final String KEY = "ab".repeat(32);
    private static final EspMessage MESSAGE =
            new EspMessage(1, 2, true, new EspMessage.Side(3, KEY, 4, 5, true, false, true, false, true));

    @Test
    void wireFormatIsFixed() {
        assertThat(HexFormat.of().formatHex(MESSAGE.encode()))
                .isEqualTo("000000000000000100000000000000020000000000000003" + KEY + "00000004000000052b");
    }

    @Test
    void laterVersionsMayAppendFields() {
        assertThat(EspMessage.decode(Arrays.copyOf(MESSAGE.encode(), 80))).contains(MESSAGE);
    }

    @Test
    void shortMessagesAndNegativeNumbersAreRejected() {
        assertThat(EspMessage.decode(Arrays.copyOf(MESSAGE.encode(), 64))).isEmpty();
        for (int offset : List.of(0, 8, 16)) {
            byte[] bytes = MESSAGE.encode();
            bytes[offset] = -1;
            assertThat(EspMessage.decode(bytes)).isEmpty();
        }
    }

    @Test
    void onlyTheNodeKeySignsAndOnlyForOnePairOfRuns() {
        SplittableRandom random = new SplittableRandom(1);
        NodeKeyPair keys = NodeKeyPair.generate(random);
        Advertisement keyless = Claims.one("b 172.16.0.2 10.42.2.0/24");
        Advertisement b = keyless.identified(new Identity(keys.key(), 0, Ipv4.ANY));
        byte[] signed = MESSAGE.signed(keys, b.boot(), 7);

        assertThat(EspMessage.isFrom(b, 7, signed)).isTrue();
        assertThat(EspMessage.decode(signed)).contains(MESSAGE);
        assertThat(List.of(MESSAGE.encode(), signed)).noneMatch(bytes -> EspMessage.isFrom(keyless, 7, bytes));
        assertThat(List.of(
                        MESSAGE.encode(),
                        MESSAGE.signed(NodeKeyPair.generate(random), b.boot(), 7),
                        MESSAGE.signed(keys, 5, 7),
                        MESSAGE.signed(keys, b.boot(), 9)))
                .noneMatch(bytes -> EspMessage.isFrom(b, 7, bytes));
        signed[MESSAGE.encode().length - 1] ^= 16;
        assertThat(EspMessage.isFrom(b, 7, signed)).isFalse();
    }
}
