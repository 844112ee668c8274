package io.onlink.base.config;

import java.util.stream.Collectors;

/** Generates the tables of settings in docs/reference/settings.md. */
public final class SettingsTable {
    private SettingsTable() {}

    public static String markdown(boolean common) {
        return "| setting | default | what it is |\n|---|---|---|\n"
                + Setting.commonFirst()
                        .filter(one -> Setting.common().contains(one) == common)
                        .map(SettingsTable::row)
                        .collect(Collectors.joining());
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
