package io.onlink.base.inet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class Ipv6Test {
    /** RFC 5952 section 4. */
    @ParameterizedTest
    @CsvSource({
        "::, ::",
        "0:0:0:0:0:0:0:1, ::1",
        "FD42:0001::, fd42:1::",
        "1::3:4:5:6:7:8, 1:0:3:4:5:6:7:8",
        "1:0:0:4:0:0:0:8, 1:0:0:4::8",
        "1:0:0:4:5:0:0:8, 1::4:5:0:0:8"
    })
    void printsTheRecommendedForm(String text, String printed) {
        assertThat(Ipv6.parse(text)).hasToString(printed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ":",
                ":::",
                "1::2::3",
                "1:2:3:4:5:6:7",
                "1:2:3:4::5:6:7:8",
                "1:2:3:4:5:6:7:8:9",
                "12345::",
                "g::",
                "::1:",
                "fe80::1%eth0",
                "::ffff:1.2.3.4",
                "[::1]",
                "-1::"
            })
    void invalidAddressesAreRefused(String text) {
        assertThatThrownBy(() -> Ipv6.parse(text)).hasMessageContaining("is not an IPv6 address");
    }

    @Test
    void agreesWithTheJavaLibrary() throws Exception {
        Random random = new Random(6);
        for (int i = 0; i < 1000; i++) {
            byte[] bytes = new byte[16];
            random.ints(6, 0, 16).forEach(at -> bytes[at] = (byte) random.nextInt());
            Ip address = Ip.parse(InetAddress.getByAddress(bytes).getHostAddress());
            assertThat(address.bytes()).isEqualTo(bytes);
            assertThat(Ip.parse(address.toString())).isEqualTo(address);
        }
    }

    @ParameterizedTest
    @CsvSource({"2001:db8::1, true", "fc00::, true", "fdff::1, true", "::1, false", "fe80::1, false", "ff02::1, false"})
    void onlyGlobalAndUniqueLocalAreUnicast(String text, boolean unicast) {
        assertThat(Ipv6.parse(text).isUnicast()).isEqualTo(unicast);
    }

    @Test
    void nextCarriesIntoTheUpperHalf() {
        assertThat(Ipv6.parse("fd42::").highest(64).next()).hasToString("fd42:0:0:1::");
    }

    @Test
    void sortsUnsignedAndAfterIpv4() {
        assertThat(Stream.of("255.0.0.0", "::1", "::8000:0:0:0", "2001::", "fd42::")
                        .map(Ip::parse))
                .isSorted();
    }
}
