package io.onlink.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DifferencesTest {
    @Test
    void hostWithoutSharedRulesGetsTheRulesWithTheSwitch() {
        assertThat(Differences.lines(
                        Map.of("shared-rules", "false"),
                        Map.of("shared-rules", List.of("true")),
                        true,
                        List.of("access=enforce", "--force")))
                .endsWith("To use those values here, run: onlink set shared-rules=true access=enforce --force");
    }

    @Test
    void oneCommandHasTheValuesOfMostHosts() {
        Map<String, String> own = new TreeMap<>(Map.of("http", "node-ip:5115", "udp", "auto"));
        assertThat(Differences.lines(
                        own,
                        Map.of("udp", List.of("never", "never", "auto"), "http", List.of("local")),
                        true,
                        List.of()))
                .endsWith("To use those values here, run: onlink set http=127.0.0.1:5115 udp=never");
    }

    @Test
    void singleHostWithAnotherValueGetsNoCommand() {
        assertThat(Differences.lines(Map.of("udp", "auto"), Map.of("udp", List.of("never", "auto")), true, List.of()))
                .singleElement()
                .asString()
                .startsWith("note: the other hosts differ");
    }

    @Test
    void settingThatMayVaryGetsNoWarning() {
        assertThat(Differences.lines(
                        Map.of("dns", "false", "mtu", "auto", "service-hosts", "none"),
                        Map.of(
                                "dns",
                                List.of("true"),
                                "mtu",
                                List.of("1400", "auto"),
                                "service-hosts",
                                List.of("db@a")),
                        true,
                        List.of()))
                .hasSize(2)
                .endsWith("To use those values here, run: onlink set 'service-hosts=db@a'");
    }

    @Test
    void valueOfAMemberStaysText() {
        assertThat(Differences.lines(Map.of("udp", "auto"), Map.of("udp", List.of("$(reboot)")), true, List.of()))
                .last()
                .asString()
                .endsWith("onlink set 'udp=$(reboot)'");
    }
}
