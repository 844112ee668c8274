package io.onlink.config;

import java.util.Map;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Reads the JSON files of other programs. YAML 1.2 includes JSON, except that tabs cannot indent. */
public final class JsonText {
    private JsonText() {}

    /** The members of the object; none if the text is no object or has more than 200 objects and arrays. */
    public static Map<?, ?> object(String text) {
        // The parser recurses.
        if (text.chars().filter(c -> c == '[' || c == '{').count() > 200) {
            return Map.of();
        }
        try {
            return new Load(LoadSettings.builder().build()).loadFromString(text.replace('\t', ' '))
                            instanceof Map<?, ?> map
                    ? map
                    : Map.of();
        } catch (YamlEngineException e) {
            return Map.of();
        }
    }
}
