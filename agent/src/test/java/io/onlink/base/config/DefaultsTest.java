package io.onlink.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DefaultsTest {
    private static Config read(String flags, Prefix... peers) throws ConfigException {
        return FreshHost.reader()
                .covering(List.of(peers))
                .read(List.of(("--config=/dev/null " + flags).split(" ", 0)), Map.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --seed=172.16.0.1                        | auto 10.50.0.0/16 true mybr0 true true
            --subnet=auto --bridge=None              | auto 10.50.0.0/16 true none true true
            --subnet=auto/32                         | auto/32 10.50.0.0/16 true none true true
            --seed=172.16.0.1 --subnet=10.42.1.0/24  | 10.42.1.0/24 10.42.0.0/16 false none false true
            --subnet=10.64.0.0/12                    | 10.64.0.0/12 10.64.0.0/12 false none false true
            --subnet=fd42:0:0:1::/64                 | fd42:0:0:1::/64 fd42::/48 false none false true
            --subnet=auto --kubernetes               | auto 10.50.0.0/16 true mybr0 true false
            """)
    void subnetDecidesTheOtherDefaults(String flags, String values) throws Exception {
        Config config = read(flags);

        assertThat(Defaults.DEPENDENT).map(config::text).containsExactly(values.split(" ", 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--seed=none", "--seed=", "--seed=172.16.0.1 --kubernetes"})
    void hostWithoutSeedsOrInKubernetesNeedsASubnet(String flags) {
        assertThatThrownBy(() -> read(flags)).hasMessageContaining("subnet: missing");
    }

    @Test
    void onlyTheDefaultOfAFixedSubnetCoversEarlierPeers() throws Exception {
        Prefix peer = Prefix.parse("10.7.2.0/24");

        assertThat(read("--subnet=10.42.1.0/24", peer).text(Setting.OVERLAY_CIDR))
                .isEqualTo("10.7.0.0/16,10.42.0.0/16");
        assertThat(read("--subnet=auto", peer).overlay()).containsExactly(Defaults.OVERLAY);
        assertThat(read("--subnet=10.42.1.0/24 --overlay-cidr=10.42.0.0/16", peer)
                        .overlay())
                .hasSize(1);
    }

    @Test
    void rangesOfManyPeersFitTheSetting() throws Exception {
        Prefix[] peers = IntStream.range(0, 200)
                .mapToObj(number -> Prefix.parse("10." + number + ".1.0/24"))
                .toArray(Prefix[]::new);
        List<Prefix> overlay = read("--subnet=10.0.0.0/24", peers).overlay();

        assertThat(overlay).hasSize(50);
        assertThat(Stream.of(peers)).allMatch(peer -> overlay.stream().anyMatch(range -> range.contains(peer)));
    }
}
