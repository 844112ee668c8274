package io.onlink.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CarrierSettingsTest {
    @TempDir
    Path directory;

    private Reading reading(String flags) {
        return new Reading(directory).flags("--subnet 10.42.1.0/24 " + flags);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--ttl 64 | ttl 64 tos 0x0 pmtudisc",
                "--tos 0xB8 | ttl inherit tos 0xb8 nopmtudisc",
                "--tos inherit --pmtudisc=yes | ttl inherit tos inherit pmtudisc",
            })
    void anyHeaderOptionSetsTheWholeHeader(String flags, String header) throws ConfigException {
        assertThat(reading(flags).config().carriers().header().orElseThrow()).hasToString(header);
    }

    @Test
    void greKeyHas32Bits() throws ConfigException {
        assertThat(reading("--links per-peer --mode gre --key 4294967295")
                        .config()
                        .carriers()
                        .key())
                .isEqualTo(0xffff_ffffL);
    }

    /** YAML 1.1 reads off as false, so templates write that. */
    @Test
    void falseMeansOff() throws ConfigException {
        Config config = reading("").file("direct: false\nencrypt: False\n").config();
        assertThat(config.carriers().direct()).isEqualTo(CarrierSettings.Direct.OFF);
        assertThat(config.encrypt()).isEqualTo(Config.Encrypt.OFF);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--ttl 256 | ttl: '256' is not inherit or 1 to 255",
                "--tos 0x03 | tos: '0x03' is not inherit",
                "--ttl 64 --pmtudisc=false | pmtudisc: must be true with a fixed ttl",
                "--key 4294967296 | key: is not a GRE key",
                "--key 7 | key: is for GRE only",
                "--mode gre | mode: needs an interface for each peer",
                "--mode isatap | mode: isatap is not supported",
                "--links per-peer --udp always | udp: always creates its own interface",
                "--udp-ports 12 | udp-ports: '12' is not a number of ports: 1, 2, 4",
                "--udp-ports 16 --udp never | udp-ports: is for IPIP in UDP only",
                "--udp-ports 16 --links per-peer | udp-ports: is for IPIP in UDP only",
                "--udp-ports 16 --guard off | udp-ports: needs the guard of nftables",
                "--udp-ports 16 --guard tc | udp-ports: needs the guard of nftables",
                "--direct auto --probe=false | probe: must be true",
                "--links per-peer --mode sit | mode: sit carries IPv6 only",
                "--links per-peer --mode vti | mode: vti needs keys",
                "--links per-peer --mode vti --encrypt prefer --ttl 9 | mode: vti has no ttl",
                "--links per-peer --mode vti --encrypt prefer --subnet fd42::/64 | mode: vti carries IPv4 only",
            })
    void mistakesAreExplained(String flags, String problem) {
        assertThat(reading(flags).problems()).singleElement().asString().startsWith(problem);
    }
}
