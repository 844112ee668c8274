package io.onlink.base.config;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The settings cannot be used. The message has one line for each problem. */
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient List<SettingError> problems;

    ConfigException(List<SettingError> problems) {
        super(problems.stream().map(SettingError::toString).collect(Collectors.joining("\n")));
        this.problems = List.copyOf(problems);
    }

    /** At least one problem: first unknown settings, then bad values, then values that contradict each other. */
    public List<SettingError> problems() {
        return problems;
    }

    /** The same problems, with suggestions from all flags of a command. The reader of settings knows only some. */
    public ConfigException suggesting(List<String> flags) {
        return new ConfigException(
                problems.stream().map(one -> Flags.suggesting(one, flags)).toList());
    }

    /** The same problems, but those of these settings name no place. For values that are in no file yet. */
    public ConfigException withoutOriginOf(Set<String> keys) {
        return new ConfigException(problems.stream()
                .map(one -> keys.contains(one.setting())
                        ? new SettingError(one.setting(), Origin.DEFAULT.text(), one.text(), one.isUnknownFlag())
                        : one)
                .toList());
    }
}
