package io.onlink.base.config;

import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Generates the tables of settings in docs/reference/settings.md. */
public final class SettingsTable {
    private SettingsTable() {}

    public static String markdown(Predicate<Setting> which) {
        return "| setting | default | what it is |\n|---|---|---|\n"
                + Setting.commonFirst().filter(which).map(SettingsTable::row).collect(Collectors.joining());
    }

    private static String row(Setting setting) {
        String value = setting.placeholder().replace("|", "\\|") + (setting.repeatable() ? ",..." : "");
        String unit = setting.unit().isEmpty() ? "" : " Unit: " + setting.unit() + ".";
        return "| `%s: %s` | %s | %s%s |\n"
                .formatted(
                        setting.key(), value, setting.defaultText().replaceAll(",(?=\\S)", ", "), setting.help(), unit);
    }
}
