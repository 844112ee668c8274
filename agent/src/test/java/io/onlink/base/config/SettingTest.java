package io.onlink.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.error.Suggestions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SettingTest {
    @Test
    void keyFlagAndVariableHaveTheSameName() {
        assertThat(Setting.GOSSIP_PORT.key()).isEqualTo("gossip-port");
        assertThat(Setting.GOSSIP_PORT.flag()).isEqualTo("--gossip-port");
        assertThat(Setting.GOSSIP_PORT.variable()).isEqualTo("ONLINK_GOSSIP_PORT");
    }

    @ParameterizedTest
    @EnumSource
    void everySettingIsExplained(Setting setting) {
        assertThat(setting.help()).matches("[A-Z].*\\.");
        assertThat(setting.advice()).hasSizeGreaterThan(20).endsWith(".");
        assertThat(setting.defaultText()).isNotEmpty();
        assertThat(setting.placeholder()).matches("[A-Z:\\[\\]]+");
    }

    @Test
    void tableHasARowForEachSetting() {
        assertThat(SettingsTable.markdown(any -> true).lines())
                .hasSize(Setting.values().length + 2)
                .contains("| `bind: ADDRESS` | node-ip | The local address on which gossip listens. |");
    }

    @ParameterizedTest
    @CsvSource({"mtu,mtu,0", "mut,mtu,1", "mtuu,mtu,1", "tunel,tunnel,1", "hodl,hold,1", "seed,resync,5", "'',mtu,3"})
    void swappedLettersCountAsOneError(String a, String b, int distance) {
        assertThat(Suggestions.distance(a, b)).isEqualTo(distance);
        assertThat(Suggestions.distance(b, a)).isEqualTo(distance);
    }
}
