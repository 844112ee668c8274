package io.onlink.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Setting;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The scenario completion types into real shells. */
class CompletionTableTest {
    @Test
    void eachSettingWithChoicesOffersThoseOfItsHelp() {
        assertThat(Stream.of(Setting.values())
                        .filter(one -> one.placeholder().matches("WHEN|HOW|MODE|KIND|WHAT|FORMAT|LEVEL")))
                .isNotEmpty()
                .allSatisfy(setting -> assertThat(CompletionTable.values(setting))
                        .hasSizeGreaterThan(1)
                        .allMatch(setting.help()::contains));
    }
}
