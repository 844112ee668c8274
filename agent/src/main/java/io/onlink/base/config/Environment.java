package io.onlink.base.config;

import io.onlink.base.error.Suggestions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Reads the {@code ONLINK_*} variables. */
final class Environment {
    private static final String PREFIX = "ONLINK_";

    /** Variables for the launcher script. */
    private static final Set<String> LAUNCHER = Set.of("ONLINK_JAVA_OPTS", "ONLINK_CDS_DUMP");

    private Environment() {}

    static RawSettings read(Map<String, String> variables, SettingErrors problems) {
        RawSettings settings = new RawSettings();
        // Sorted, so that problems are always reported in the same order.
        new TreeMap<>(variables).forEach((name, value) -> {
            if (name.startsWith(PREFIX) && !LAUNCHER.contains(name)) {
                add(name, value, settings, problems);
            }
        });
        return settings;
    }

    private static void add(String name, String value, RawSettings settings, SettingErrors problems) {
        Origin origin = Origin.variable(name);
        Optional<Setting> setting = Arrays.stream(Setting.values())
                .filter(s -> s.variable().equals(name))
                .findFirst();
        if (setting.isPresent()) {
            settings.add(setting.get(), value, origin);
        } else {
            List<String> known =
                    Arrays.stream(Setting.values()).map(Setting::variable).toList();
            problems.add(name, origin, "no such setting" + Suggestions.suggest(name, known));
        }
    }
}
