package io.onlink.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClaimSettingsTest {
    @TempDir
    Path directory;

    private String problem(String flags) {
        return String.join(
                "\n",
                new Reading(directory).flags("--subnet 10.42.1.0/24 " + flags).problems());
    }

    @Test
    void authorityRequiresAGrant() {
        assertThat(problem("--authority /etc/onlink/authority.pub"))
                .isEqualTo("grant: missing; it is required with authority. 'onlink authority sign' creates it");
        assertThat(problem("--authority /etc/onlink/authority.pub --grant /etc/onlink/a.grant"))
                .isEmpty();
        assertThat(problem("--grant /etc/onlink/a.grant")).isEmpty();
        assertThat(problem("--grant a.grant")).isEqualTo("grant: 'a.grant' is not an absolute path (flag --grant)");
    }

    @Test
    void ownSubnetMustNotBeTooLarge() {
        assertThat(problem("--min-prefix-length 25"))
                .isEqualTo("subnet: 10.42.1.0/24 is shorter than min-prefix-length 25 (flag --subnet)");
        assertThat(problem("--min-prefix-length 129"))
                .isEqualTo(
                        "min-prefix-length: '129' is not a prefix length, 0 to 32 for IPv4 or 33 to 128 for IPv6 (flag --min-prefix-length)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--subnet auto --overlay-cidr 10.42.0.0/16 |",
                "--subnet AUTO/26 --overlay-cidr 10.42.0.0/24 |",
                "--subnet auto |",
                "--subnet auto/129 --overlay-cidr 10.42.0.0/16 | subnet: 'auto/129' is neither auto nor auto with a prefix"
                        + " length, such as auto/26 for IPv4 or auto/80 for IPv6 (flag --subnet)",
                "--subnet automatic --overlay-cidr 10.42.0.0/16 | subnet: 'automatic' is neither auto nor auto with a"
                        + " prefix length, such as auto/26 for IPv4 or auto/80 for IPv6 (flag --subnet)",
                "--subnet auto,10.42.1.0/24 --overlay-cidr 10.42.0.0/16 | subnet: 'auto' cannot be combined with other"
                        + " subnets (flag --subnet)",
                "--subnet auto --overlay-cidr 10.42.0.0/25 | subnet: overlay-cidr 10.42.0.0/25 is too small for a /24; use"
                        + " a shorter prefix there, or smaller subnets, such as auto/29 (flag --subnet)",
                "--subnet auto/20 --overlay-cidr 10.42.0.0/16 --min-prefix-length 24 | subnet: auto/20 is shorter than"
                        + " min-prefix-length 24 (flag --subnet)",
                "--subnet auto/31 --overlay-cidr 10.42.0.0/16 --bridge br0 | bridge: subnet auto/31 has no address for a"
                        + " bridge; use a /30 or shorter (flag --bridge)",
            })
    void agentsCanChooseTheirSubnet(String flags, String problem) {
        assertThat(String.join("\n", new Reading(directory).flags(flags).problems()))
                .isEqualTo(problem == null ? "" : problem);
    }

    @Test
    void massDepartureShareIsAPercentage() {
        assertThat(problem("--mass-departure-share 0"))
                .isEqualTo("mass-departure-share: '0' is not a percentage, 1 to 100 (flag --mass-departure-share)");
    }

    @Test
    void cniRequiresABridge() {
        assertThat(problem("--cni /etc/cni/net.d")).startsWith("cni: needs a bridge");
        assertThat(problem("--cni /etc/cni/net.d --bridge br0")).isEmpty();
    }
}
