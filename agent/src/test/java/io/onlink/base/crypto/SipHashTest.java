package io.onlink.base.crypto;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SipHashTest {
    private static final byte[] KEY = HexFormat.of().parseHex("000102030405060708090a0b0c0d0e0f");

    @Test
    void matchesTheExampleInThePaper() {
        assertThat(Long.toHexString(hash(15))).isEqualTo("a129ca6149be45e5");
    }

    /** From the reference implementation: the hash of the bytes 00 01 02 ..., for each length. */
    @ParameterizedTest
    @CsvSource({
        " 0, 310e0edd47db6f72",
        " 1, fd67dc93c539f874",
        " 2, 5a4fa9d909806c0d",
        " 3, 2d7efbd796666785",
        " 4, b7877127e09427cf",
        " 5, 8da699cd64557618",
        " 6, cee3fe586e46c9cb",
        " 7, 37d1018bf50002ab",
        " 8, 6224939a79f5f593",
        " 9, b0e4a90bdf82009e",
        "10, f3b9dd94c5bb5d7a",
        "11, a7ad6b22462fb3f4",
        "12, fbe50e86bc8f1e75",
        "13, 903d84c02756ea14",
        "14, eef27a8e90ca23f7",
        "15, e545be4961ca29a1",
    })
    void matchesTheReferenceVectors(int length, String expected) {
        assertThat(String.format("%016x", Long.reverseBytes(hash(length)))).isEqualTo(expected);
    }

    /** The last release computed this code, and its agents must accept ours. */
    @Test
    void probeCodeMatchesTheLastRelease() {
        byte[] code = new byte[ProbeMac.BYTES];
        new ProbeMac(Keyring.INSECURE, "probe").put("a message of 21 bytes".getBytes(US_ASCII), code, 0);
        assertThat(HexFormat.of().formatHex(code)).isEqualTo("83f3c9d3dc52635c1573bf0b");
    }

    private static long hash(int length) {
        byte[] in = new byte[length + 3];
        for (int i = 0; i < length; i++) {
            in[i] = (byte) i;
        }
        return SipHash.hash(SipHash.key(KEY), in, length);
    }
}
