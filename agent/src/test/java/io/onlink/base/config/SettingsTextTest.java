package io.onlink.base.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTextTest {
    private static String seeds(String text, String... values) {
        return new String(
                SettingsText.with(text.getBytes(StandardCharsets.UTF_8), "seed", List.of(values)),
                StandardCharsets.UTF_8);
    }

    /** A tilde is a line break. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "#seed: c~seed:   'c'  # why~mtu: 9 | #seed: c~seed:   [a, b]  # why~mtu: 9 | #seed: c~# why~mtu: 9",
                "seed:~  - c # east~  - d~~# size~mtu: 9 | # east~seed: [a, b]~~# size~mtu: 9 | # east~~# size~mtu: 9",
                "seed: [c,~  d]~mtu: 9 | seed: [a, b]~mtu: 9 | mtu: 9",
                "seed: >~  c~  d~mtu: 9 | seed: [a, b]~mtu: 9 | mtu: 9",
                "seed:~mtu: 9 | seed: [a, b]~mtu: 9 | mtu: 9",
                "mtu: 9 | mtu: 9~seed: [a, b]~ | mtu: 9",
                "---~  mtu: 9~...~ | ---~  mtu: 9~  seed: [a, b]~...~ | ---~  mtu: 9~...~",
                "{\"seed\": \"c\", \"mtu\": 9} | {\"seed\": [\"a\",\"b\"], \"mtu\": 9} | {\"mtu\": 9}",
                "{\"mtu\": 9} | {\"mtu\": 9, \"seed\": [\"a\",\"b\"]} | {\"mtu\": 9}"
            })
    void onlyTheSettingChanges(String before, String set, String unset) {
        assertThat(seeds(before.replace('~', '\n'), "a", "b")).isEqualTo(set.replace('~', '\n'));
        assertThat(seeds(before.replace('~', '\n'))).isEqualTo(unset.replace('~', '\n'));
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, false",
        "UTF-8, true",
        "windows-1252, false",
        "UTF-16LE, true",
        "UTF-16BE, true",
        "UTF-32LE, true"
    })
    void encodingAndLineEndsStay(Charset charset, boolean marked) {
        String rest = "# \u201ccaf\u00e9\u201d \ud83d\ude00\u200b\r\nmtu: ";
        String mark = marked ? "\ufeff" : "";

        byte[] bytes = SettingsText.with((mark + "seed: c\r\n" + rest + "9").getBytes(charset), "seed", List.of());
        bytes = SettingsText.with(bytes, "mtu", List.of("1400"));
        bytes = SettingsText.with(bytes, "names", List.of("true"));

        assertThat(bytes).isEqualTo((mark + rest + "1400\r\nnames: true\r\n").getBytes(charset));
    }

    /** Each character stands for a byte: a byte-order mark, a Latin-1 letter, and a no-break space in UTF-8. */
    @Test
    void strayByteStaysBesideUtf8() {
        String text = "\u00ef\u00bb\u00bfseed: c # \u00e9\nmtu:\u00c2\u00a0%s # \u00e9\n";

        byte[] bytes = SettingsText.with(text.formatted("9").getBytes(ISO_8859_1), "mtu", List.of("1400"));

        assertThat(bytes).isEqualTo(text.formatted("1400").getBytes(ISO_8859_1));
    }

    @Test
    void strayByteInsideTheChangedListIsRefused() {
        byte[] bytes = "seed:\n  - c # caf\u00e9\n  - d\n".getBytes(ISO_8859_1);

        assertThatThrownBy(() -> SettingsText.with(bytes, "seed", List.of("a")))
                .hasMessage("has a character that is not UTF-8 in a comment of this setting");
    }

    @Test
    void valueCannotAddASetting() {
        assertThat(seeds("", "a\ninsecure: true")).hasLineCount(1);
    }

    @Test
    void unclearFileIsRefused() {
        assertThatThrownBy(() -> seeds("seed: c\nseed: d\n", "a")).hasMessageContaining("cannot change");
        assertThatThrownBy(() -> seeds("seed: [c\n", "a")).hasMessageContaining("onlink config");
    }
}
