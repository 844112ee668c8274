package io.onlink.base.config;

import io.onlink.base.config.Config.Effective;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Parses the values of settings and collects their problems. Not thread-safe. */
final class Values {
    /**
     * A value and its source.
     *
     * @param value the parsed value
     */
    record Located<T>(T value, Origin origin) {}

    private final RawSettings settings;
    private final SettingErrors problems;
    private final Set<Setting> invalid = EnumSet.noneOf(Setting.class);

    Values(RawSettings settings, SettingErrors problems) {
        this.settings = settings;
        this.problems = problems;
    }

    /** The value of the setting, or the fallback if it has no valid one. */
    <T> T one(Setting setting, Function<String, T> parser, T fallback) {
        List<RawSettings.Text> texts = texts(setting);
        return texts.isEmpty() ? fallback : value(setting, texts.get(0), parser).orElse(fallback);
    }

    /** Like {@link #one}, but the given word means that there is no value. */
    <T> Optional<T> oneUnless(String word, Setting setting, Function<String, T> parser) {
        return one(
                setting,
                text -> text.equals(word) ? Optional.empty() : Optional.of(parser.apply(text)),
                Optional.empty());
    }

    /** The valid values of a setting that takes a list. */
    <T> List<Located<T>> many(Setting setting, int max, Function<String, T> parser) {
        List<RawSettings.Text> texts = texts(setting);
        if (texts.size() > max) {
            problem(setting, "has " + texts.size() + " values, more than " + max);
            return List.of();
        }
        List<Located<T>> values = new ArrayList<>();
        for (RawSettings.Text text : texts) {
            value(setting, text, parser).ifPresent(value -> values.add(new Located<>(value, text.origin())));
        }
        return values;
    }

    /** Like {@link #many}, but the given word alone, or an empty list, means that there are no values. */
    <T> List<Located<T>> manyUnless(String word, Setting setting, int max, Function<String, T> parser) {
        List<String> given = texts(setting).stream().map(RawSettings.Text::text).toList();
        boolean none = given.equals(List.of(word)) || given.equals(List.of(""));
        return none
                ? List.of()
                : many(setting, max, text -> {
                    if (text.equals(word)) {
                        throw new IllegalArgumentException("'" + word + "' cannot be combined with other values");
                    }
                    return parser.apply(text);
                });
    }

    private <T> Optional<T> value(Setting setting, RawSettings.Text text, Function<String, T> parser) {
        try {
            if (text.text().isEmpty()) {
                throw new IllegalArgumentException(
                        setting == Setting.SUBNET
                                ? ConfigReader.NO_SUBNET
                                : "has an empty value; remove the setting to use its default (" + setting.defaultText()
                                        + ")");
            }
            if (text.text().indexOf(InputText.UNREADABLE) >= 0) {
                throw new IllegalArgumentException(
                        "'" + text.text() + "' contains a character that is not UTF-8; save the text as UTF-8");
            }
            return Optional.of(parser.apply(text.text()));
        } catch (IllegalArgumentException e) {
            problem(setting, text.origin(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    void problem(Setting setting, String text) {
        problem(setting, origin(setting), text);
    }

    void problem(Setting setting, Origin origin, String text) {
        invalid.add(setting);
        problems.add(setting.key(), origin, text);
    }

    /** Whether none of these settings has had a problem so far. */
    boolean valid(Setting... settings) {
        return Arrays.stream(settings).noneMatch(invalid::contains);
    }

    /** Whether the setting has values, and all of them match the regular expression. */
    boolean isOnly(Setting setting, String regex) {
        return has(setting)
                && texts(setting).stream().allMatch(text -> text.text().matches(regex));
    }

    boolean contains(Setting setting, String value) {
        return texts(setting).stream().anyMatch(text -> text.text().equals(value));
    }

    boolean has(Setting setting) {
        return !texts(setting).isEmpty();
    }

    Origin origin(Setting setting) {
        List<RawSettings.Text> texts = texts(setting);
        return texts.isEmpty() ? Origin.DEFAULT : texts.get(0).origin();
    }

    List<Effective> effective() {
        return Arrays.stream(Setting.values())
                .map(setting -> new Effective(
                        setting,
                        texts(setting).stream().map(RawSettings.Text::text).collect(Collectors.joining(",")),
                        origin(setting)))
                .toList();
    }

    private List<RawSettings.Text> texts(Setting setting) {
        return settings.of(setting).orElse(List.of());
    }
}
