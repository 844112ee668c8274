package io.onlink.feature.encryption.ipsec;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EphemeralKeyTest {
    private final Random random = new Random(1);
    private final EphemeralKey a = new EphemeralKey(random);
    private final EphemeralKey b = new EphemeralKey(random);

    /** The keys of RFC 7748 section 6.1. The result was computed from their shared secret with Python's hmac. */
    @Test
    void derivationMatchesKnownValues() {
        ByteBuffer secret = ByteBuffer.wrap(
                        HexFormat.of().parseHex("77076d0a7318a57d3c16c17251b26645df4c2f87ebc0992ab177fba51db92c2a"))
                .order(ByteOrder.LITTLE_ENDIAN);
        EphemeralKey alice = new EphemeralKey(secret::getLong);
        assertThat(alice.publicKey()).isEqualTo("8520f0098930a754748b7ddcb43ef75a0dbf3a0d26381af4eba4a98eaa9b4e6a");
        EspKey out = alice.agree("de9edb7d7b7dc1b4d35b61c2ece435373f8343c85b78674dadfc7e146f882b4f")
                .orElseThrow()
                .out();
        assertThat(HexFormat.of().formatHex(out.material()))
                .isEqualTo("4163c38c4ba65b2bead47414747f158d5316788d18fd2d0d6015d407e8dfc6a8f7a6fd98");
    }

    @Test
    void eachDirectionHasItsOwnKey() {
        EphemeralKey.Keys atA = a.agree(b.publicKey()).orElseThrow();
        EphemeralKey.Keys atB = b.agree(a.publicKey()).orElseThrow();
        assertThat(atA.out().material())
                .isEqualTo(atB.in().material())
                .isNotEqualTo(atA.in().material());
        assertThat(atA.in().spi())
                .isEqualTo(atB.out().spi())
                .isNotEqualTo(atA.out().spi());
    }

    @Test
    void keysAreDerivedOnlyOnce() {
        assertThat(a.agree(b.publicKey())).isPresent();
        assertThat(a.agree(b.publicKey())).isEmpty();
    }

    /** Each of these points has small order, and so yields an all-zero shared secret. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000000000000000000000000000000000000000000000000000000000000000",
                "0100000000000000000000000000000000000000000000000000000000000000",
                "0100000000000000000000000000000000000000000000000000000000000080",
                "e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800",
                "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
                "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f"
            })
    void keyOfSmallOrderIsRejected(String key) {
        assertThat(a.agree(key)).isEmpty();
    }

    @Test
    void reflectedKeyIsRejected() {
        assertThat(b.agree(b.publicKey())).isEmpty();
    }
}
