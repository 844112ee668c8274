package io.onlink.base.config;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The settings of one source, as text. Not thread-safe. */
final class RawSettings {
    /**
     * A value and its source.
     *
     * @param text in the form that {@link ValueParser#plain} returns; may be empty
     */
    record Text(String text, Origin origin) {}

    private final Map<Setting, List<Text>> texts = new EnumMap<>(Setting.class);

    /** The fixed defaults. */
    static RawSettings defaults() {
        RawSettings settings = new RawSettings();
        for (Setting setting : Setting.values()) {
            setting.defaultValues().forEach(text -> settings.add(setting, text, Origin.DEFAULT));
        }
        return settings;
    }

    /** Adds a value, or several if the setting is repeatable. */
    void add(Setting setting, String text, Origin origin) {
        List<String> values = setting.repeatable() ? InputText.values(text) : List.of(InputText.value(text));
        // An empty list is kept as an empty text, so that its origin is known.
        Stream<Text> more = (values.isEmpty() ? List.of("") : values)
                .stream().map(value -> new Text(ValueParser.plain(setting, value), origin));
        texts.merge(
                setting,
                more.toList(),
                (a, b) -> Stream.concat(a.stream(), b.stream()).toList());
    }

    /** The values of the setting: at least one, or empty if this source does not have it. */
    Optional<List<Text>> of(Setting setting) {
        return Optional.ofNullable(texts.get(setting)).map(all -> {
            List<Text> values =
                    all.stream().filter(text -> !text.text().isEmpty()).toList();
            return values.isEmpty() ? all.subList(0, 1) : values;
        });
    }

    /** Adds the settings that only the other source has. A list is never merged. */
    void addMissing(RawSettings other) {
        other.texts.forEach(texts::putIfAbsent);
    }
}
