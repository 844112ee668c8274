package io.onlink.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LanSettingsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--lan=10.42.7.0/24 | overlaps overlay-cidr",
                "--lan=127.0.0.0/8 | cannot be routed",
                "--lan=192.168.0.0/16,192.168.75.0/24 | is inside another value",
                "--lan=fd75::/64 | needs an IPv6 subnet",
                "--accept-lans=192.168.75.0/24 --direct=auto | set direct to off"
            })
    void contradictionIsNamed(String flags, String problem) {
        List<String> all = List.of(
                ("--config=/dev/null --node-name=a --subnet=auto --overlay-cidr=10.42.0.0/16 " + flags).split(" "));
        assertThatThrownBy(() -> FreshHost.reader().read(all, Map.of()))
                .isInstanceOfSatisfying(
                        ConfigException.class,
                        e -> assertThat(e.problems().toString()).contains(problem));
    }
}
