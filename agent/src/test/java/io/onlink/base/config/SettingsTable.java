package io.onlink.base.config;

import java.util.Arrays;
import java.util.stream.Collectors;

/** Generates the table of settings in docs/reference/settings.md. */
public final class SettingsTable {
    private SettingsTable() {}

    public static String markdown() {
        return "| setting | default | what it is |\n|---|---|---|\n"
                + Arrays.stream(Setting.values()).map(SettingsTable::row).collect(Collectors.joining());
    }

    private static String row(Setting setting) {
        String value = setting.placeholder().replace("|", "\\|") + (setting.repeatable() ? ",..." : "");
        String init = setting.recommended().map(text -> "; *init:* " + text).orElse("");
        String unit = setting.unit().isEmpty() ? "" : " Unit: " + setting.unit() + ".";
        return "| `%s: %s` | %s%s | %s%s |\n"
                .formatted(
                        setting.key(),
                        value,
                        setting.defaultText().replaceAll(",(?=\\S)", ", "),
                        init,
                        setting.help(),
                        unit);
    }
}
