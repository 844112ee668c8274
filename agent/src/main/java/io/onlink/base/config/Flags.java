package io.onlink.base.config;

import io.onlink.base.error.Suggestions;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads {@code --key value} and {@code --key=value}. A boolean flag without a value means true. */
public final class Flags {
    /** A flag with its value. An argument is a value with an empty name. */
    public record Word(String name, Optional<String> value) {
        /** The word as one argument: {@code --key=value}. */
        public String text() {
            return name + value.map(text -> name.isEmpty() ? text : "=" + text).orElse("");
        }
    }

    private static final String UNKNOWN = "this command has no such flag";

    /** Other programs have these long names for the flags that are only short here. */
    private static final Map<String, String> SHORT = Map.of("--output", "-o", "--format", "-o", "--count", "-c");

    private final Set<Setting> allowed;
    private final SettingErrors problems;
    private final RawSettings settings = new RawSettings();
    private final Map<Setting, Integer> counts = new EnumMap<>(Setting.class);

    private Flags(Set<Setting> allowed, SettingErrors problems) {
        this.allowed = allowed;
        this.problems = problems;
    }

    static RawSettings read(List<String> arguments, Set<Setting> allowed, SettingErrors problems) {
        Flags flags = new Flags(allowed, problems);
        split(arguments, List.of()).forEach(flags::add);
        flags.checkRepetitions();
        return flags.settings;
    }

    /** Finds the value of each flag. {@code switches} are flags that never take the next argument as their value. */
    public static List<Word> split(List<String> arguments, List<String> switches) {
        List<Word> words = new ArrayList<>();
        for (int i = 0; i < arguments.size(); ) {
            String argument = arguments.get(i++);
            // Unit files and templates often have "--key value" as one argument.
            String[] parts = argument.startsWith("-") ? argument.split("[= ]", 2) : new String[] {"", argument};
            String name = parts[0];
            boolean bool = Setting.ofKey(withoutDashes(name))
                    .filter(Setting::isBoolean)
                    .isPresent();
            String next = i < arguments.size() ? arguments.get(i) : "--";
            if (parts.length == 2) {
                words.add(new Word(name, Optional.of(parts[1])));
            } else if (switches.contains(name) || next.startsWith(bool ? "-" : "--")) {
                words.add(new Word(name, bool ? Optional.of("true") : Optional.empty()));
            } else {
                words.add(new Word(name, Optional.of(arguments.get(i++))));
            }
        }
        return words;
    }

    private void add(Word word) {
        String name = word.name();
        Optional<String> value = word.value();
        Optional<Setting> setting =
                allowed.stream().filter(s -> s.flag().equals(name)).findFirst();
        if (name.isEmpty()) {
            problems.add(
                    word.text().isEmpty() ? "''" : word.text(),
                    "argument",
                    "is not expected here; settings are given as --key value, lists as --key a,b");
        } else if (setting.isEmpty()) {
            List<String> known = allowed.stream().map(Setting::flag).toList();
            String longName = name.startsWith("--") ? name : "-" + name;
            String text = UNKNOWN + Suggestions.suggest(longName, known);
            problems.add(new SettingError(withoutDashes(name), Origin.flag(name).text(), text, true));
        } else if (value.isEmpty()) {
            problems.add(setting.get().key(), origin(setting.get()), "has no value");
        } else {
            settings.add(setting.get(), value.get(), origin(setting.get()));
            counts.merge(setting.get(), 1, Integer::sum);
        }
    }

    /** If the error is about an unknown flag, suggests the most similar one of {@code known}. */
    static SettingError suggesting(SettingError error, List<String> known) {
        String given = "--" + error.setting();
        String letter = SHORT.getOrDefault(given, given);
        String similar = Suggestions.suggest(known.contains(letter) ? letter : given, known);
        return error.isUnknownFlag() && !similar.isEmpty()
                ? new SettingError(error.setting(), error.origin(), UNKNOWN + similar, true)
                : error;
    }

    private void checkRepetitions() {
        counts.forEach((setting, count) -> {
            if (count > 1 && !setting.repeatable()) {
                String values = settings.of(setting).orElseThrow().stream()
                        .map(RawSettings.Text::text)
                        .collect(Collectors.joining(" and "));
                problems.add(setting.key(), origin(setting), "is given " + count + " times, as " + values);
            }
        });
    }

    private static String withoutDashes(String name) {
        String key = name.replaceFirst("^-+", "");
        return key.isEmpty() ? name : key;
    }

    private static Origin origin(Setting setting) {
        return Origin.flag(setting.flag());
    }
}
