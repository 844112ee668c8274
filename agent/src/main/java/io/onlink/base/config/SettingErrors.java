package io.onlink.base.config;

import java.util.ArrayList;
import java.util.List;

/** Collects problems. Not thread-safe. */
final class SettingErrors {
    /** Problems reported at most; a binary file would have thousands. */
    static final int MAX = 100;

    private final List<SettingError> found = new ArrayList<>();

    void add(String setting, String origin, String text) {
        add(new SettingError(setting, origin, text, false));
    }

    void add(String setting, Origin origin, String text) {
        add(setting, origin.text(), text);
    }

    void add(SettingError problem) {
        if (found.size() < MAX) {
            found.add(problem);
        }
    }

    List<SettingError> list() {
        return List.copyOf(found);
    }

    /** Throws if there are any problems. */
    void throwIfAny() throws ConfigException {
        if (!found.isEmpty()) {
            throw new ConfigException(found);
        }
    }
}
