package io.onlink.feature.fastpath;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.core.status.Problem;
import io.onlink.linux.Offloads;
import io.onlink.linux.bpf.BpfFilters.Port;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FastPathObstaclesTest {
    private static final String FIT = "bridge=mybr0 masquerade=true fast-path=true";
    private static final String VERSION = "#1 SMP PREEMPT_DYNAMIC Debian";

    private static Config config(String settings) throws ConfigException {
        return new ConfigReader()
                .read(
                        Stream.of(settings.split(" ", -1))
                                .map(word -> "--" + word)
                                .toList(),
                        Map.of(
                                "ONLINK_CONFIG",
                                "/dev/null",
                                "ONLINK_NODE_NAME",
                                "a",
                                "ONLINK_SUBNET",
                                "10.42.1.0/24",
                                "ONLINK_OVERLAY_CIDR",
                                "10.42.0.0/16"));
    }

    private static String obstacle(String settings, boolean tc, String release, String version) throws ConfigException {
        return FastPathObstacles.find(config(settings), tc, release, version)
                .map(Problem::text)
                .orElse("none");
    }

    @Test
    void kernelMustBeRecentAndNotRealTime() throws ConfigException {
        assertThat(obstacle(FIT, false, "6.1.0-61-amd64", VERSION)).isEqualTo("none");
        assertThat(obstacle(FIT, false, "5.15.0-100-generic", VERSION)).contains("needs Linux 6.1", "5.15.0");
        assertThat(obstacle(FIT, false, "6.12.1-rt", "#1 SMP PREEMPT_RT Debian"))
                .contains("real-time");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bridge | 6.14.2 |              | the node IP is on the bridge eth0
            bridge | 6.15.0 |              | none
            bond   | 6.1.0  |              | none
            bond   | 6.1.0  | SEGMENTATION | an offload of tunl0 is off
            bond   | 6.1.0  | CHECKSUM     | an offload of tunl0 is off
            """)
    void linksThatFastPacketsWouldHarmAreNamed(String kind, String release, Offloads off, String reason)
            throws ConfigException {
        Port uplink = new Port(2, "eth0", kind, 0, true, false);

        assertThat(FastPathObstacles.ofLinks(config(FIT), uplink, release, one -> one == off)
                        .orElse("none"))
                .startsWith(reason);
    }

    @Test
    void settingsThatExcludeItAreNamed() throws ConfigException {
        assertThat(obstacle(FIT.replace("masquerade=true", "masquerade=false"), false, "6.1", VERSION))
                .contains("masquerade: true");
        assertThat(obstacle(FIT + " encrypt=require", false, "6.1", VERSION)).isEqualTo("none");
        assertThat(obstacle(FIT, true, "6.1", VERSION)).contains("uses tc");
    }
}
