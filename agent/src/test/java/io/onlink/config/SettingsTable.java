package io.onlink.config;

import java.util.Arrays;
import java.util.stream.Collectors;

/** Generates the table of settings in docs/configuration.md. */
public final class SettingsTable {
    private SettingsTable() {}

    public static String markdown() {
        return "| setting | default | unit | what it is |\n|---|---|---|---|\n"
                + Arrays.stream(Setting.values()).map(SettingsTable::row).collect(Collectors.joining());
    }

    private static String row(Setting setting) {
        String list = setting.repeatable() ? ", repeatable" : "";
        return "| `" + setting.flag() + "` `" + setting.placeholder().replace("|", "\\|") + "`" + list + " | "
                + setting.defaultText() + " | " + setting.unit() + " | " + setting.help() + " |\n";
    }
}
