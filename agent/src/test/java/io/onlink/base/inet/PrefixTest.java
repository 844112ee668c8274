package io.onlink.base.inet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PrefixTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0.0.0.0/0",
                "10.42.1.0/24",
                "255.255.255.255/32",
                "172.16.165.33/32",
                "128.0.0.0/1",
                "::/0",
                "fd42:1::/64",
                "fd42::1/128"
            })
    void prefixIsPrintedAsItIsParsed(String text) {
        assertThat(Prefix.parse(text)).hasToString(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/",
                "10.42.1.0",
                "10.42.1/24",
                "10.42.1.0/33",
                "10.42.1.0/-1",
                "10.42.01.0/24",
                "10.42.1.0/24 ",
                "256.0.0.0/8",
                "10.42.1.0/2x",
                "10.42.1.0.0/24",
                "::/129",
                "fd42::",
                "fd42::1/64",
                "fd42::/064",
                "1.2.3.4/",
                "+1.2.3.4/32",
                "10..1.0/24"
            })
    void invalidPrefixesAreRefused(String text) {
        assertThatThrownBy(() -> Prefix.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void hostBitsAreRefusedWithASuggestion() {
        assertThatThrownBy(() -> Prefix.parse("10.42.1.7/24"))
                .hasMessage("10.42.1.7/24 has host bits set; did you mean 10.42.1.0/24?");
    }

    @ParameterizedTest
    @CsvSource({
        "10.42.0.0/16, 10.42.1.0/24, true",
        "10.42.1.0/24, 10.42.0.0/16, true",
        "10.42.1.0/24, 10.42.2.0/24, false",
        "0.0.0.0/0,    203.0.113.0/24, true",
        "10.42.1.0/25, 10.42.1.128/25, false",
        "fd42::/48, fd42:0:0:ffff::/64, true",
        "fd42::/65, fd42::8000:0:0:0/65, false",
        "::/0, 0.0.0.0/0, false",
    })
    void prefixesOverlapIfOneContainsTheOther(String a, String b, boolean overlap) {
        assertThat(Prefix.parse(a).overlaps(Prefix.parse(b))).isEqualTo(overlap);
    }

    @Test
    void firstHostFollowsTheNetworkAddress() {
        assertThat(Prefix.parse("10.42.1.0/24").firstHost()).hasToString("10.42.1.1");
        assertThat(Prefix.parse("10.42.1.9/32").firstHost()).hasToString("10.42.1.9");
        assertThat(Prefix.parse("10.42.1.0/24").last()).hasToString("10.42.1.255");
    }

    @Test
    void addressesAreParsedAndOrdered() {
        Random random = new Random(7);
        for (int i = 0; i < 10_000; i++) {
            Ipv4 address = new Ipv4(random.nextInt());
            assertThat(Ipv4.parse(address.toString())).isEqualTo(address);
        }
        assertThat(Ipv4.parse("200.0.0.1")).isGreaterThan(Ipv4.parse("10.0.0.1"));
    }

    @ParameterizedTest
    @CsvSource({"10.42.1.0/24, 10.42.1.0", "fd42:1::/64, fd42:1::1", "fd42::9/128, fd42::9"})
    void tunnelAddressIsNeverTheAnycastAddress(String subnet, String address) {
        assertThat(Prefix.parse(subnet).tunnelAddress()).hasToString(address);
    }

    @ParameterizedTest
    @CsvSource({
        "10.42.0.0/16, 26, 5, 10.42.1.64/26",
        "10.42.0.0/16, 24, 257, 10.42.1.0/24",
        "fd42::/48, 68, 17, fd42:0:0:1:1000::/68",
        "fd00::/8, 128, 1, fd00::1/128",
        "fd42::/64, 64, 7, fd42::/64"
    })
    void subnetsAreNumberedFromZero(String prefix, int length, long index, String subnet) {
        assertThat(Prefix.parse(prefix).subnet(length, index)).hasToString(subnet);
    }

    @Test
    void familiesWithTheSameBitsDiffer() {
        Prefix ipv4 = Prefix.parse("0.0.0.0/0");
        Prefix ipv6 = Prefix.parse("::/0");

        assertThat(ipv4).isNotEqualTo(ipv6).isLessThan(ipv6).isEqualTo(Prefix.parse("0.0.0.0/0"));
        assertThat(ipv6).isNotEqualTo(ipv4).isEqualTo(Prefix.parse("::/0"));
        assertThat(ipv4.overlaps(ipv6)).isFalse();
    }
}
