package io.onlink.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.PrefixLengths;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class Ipv6SettingsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "[fd42:1::/64, 10.42.1.0/24]",
                "10.42.1.0/24, FD42:0001::/64",
                "\n  - fd42:1::/64\n  - 10.42.1.0/24"
            })
    void fileHasBothFamilies(String value) throws ConfigException {
        assertThat(new Reading(directory).file("subnet: " + value).config().subnets())
                .hasToString("[10.42.1.0/24, fd42:1::/64]");
    }

    @Test
    void uniqueLocalSubnetNeedsNoOtherSetting() throws ConfigException {
        assertThat(new Reading(directory).flags("--subnet fd42:1::/64").config().subnets())
                .hasToString("[fd42:1::/64]");
        assertThat(new Reading(directory)
                        .variable("ONLINK_SUBNET", "fd42:1::/64")
                        .config()
                        .subnets())
                .hasToString("[fd42:1::/64]");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "auto | 24 | 64",
                "auto/26 | 26 | 64",
                "auto/80 | 24 | 80",
                "auto/80,auto/26 | 26 | 80",
            })
    void lengthsAbove32AreForIpv6(String subnet, int ipv4, int ipv6) throws ConfigException {
        Reading reading = new Reading(directory).flags("--overlay-cidr 10.42.0.0/16,fd42::/48 --subnet " + subnet);
        assertThat(reading.config().autoSubnet()).contains(new PrefixLengths(ipv4, ipv6));
    }

    @Test
    void subnetsMustFitIntoAnAdvertisement() {
        List<String> flags = IntStream.range(0, 17)
                .mapToObj(i -> "--subnet=fd42:" + i + "::/64")
                .toList();
        assertThat(new Reading(directory).flags(flags.subList(0, 16)).problems())
                .isEmpty();
        assertThat(new Reading(directory).flags(flags).problems())
                .singleElement()
                .asString()
                .contains("with IPv6 the limit is 16");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "fd42:1::1/64 | did you mean fd42:1::/64?",
                "fe80::/64 | cannot be routed",
                "2001:db8::/64 --overlay-cidr fc00::/7 | is outside overlay-cidr fc00::/7",
                "fd42::/64 --overlay-cidr 10.42.0.0/16 | which has no IPv6 prefix",
                "fd42::/32 --min-prefix-length 24 | is shorter than min-prefix-length 48",
                "fd42::/56 --min-prefix-length 24,64 | is shorter than min-prefix-length 64",
                "fd42::/64 --min-prefix-length 48,64 | has two lengths for IPv6",
                "fd42::/64,fd42::/80 | overlaps subnet fd42::/64",
                "10.42.1.0/24,fd42::/127 --bridge br0 | use a /126 or shorter",
                "fd42::/64 --mtu 1283 | use 1284 or more",
                "fd42::/64 --node-ip fd00::1 | nodes reach each other over IPv4",
                "auto/64 --overlay-cidr 10.42.0.0/16 | auto/64 is for IPv6",
                "auto --overlay-cidr fd42::/80 | such as auto/96",
                "auto --overlay-cidr ::/0 | needs unique local or global",
                "auto --overlay-cidr 10.42.0.0/16,fd42::/56 | such as auto/72",
                "auto --overlay-cidr 10.42.0.0/16,10.43.0.0/16,fd42::/48 | use a /47 or shorter",
                "auto --overlay-cidr 10.42.0.0/16 --links per-peer --mode sit | sit carries IPv6 only",
            })
    void mistakesAreExplained(String flags, String problem) {
        assertThat(new Reading(directory).flags("--subnet " + flags).problems())
                .singleElement()
                .asString()
                .contains(problem);
    }
}
