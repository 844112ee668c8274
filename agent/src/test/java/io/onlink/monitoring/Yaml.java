package io.onlink.monitoring;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** A value from YAML or JSON: a map, a list or a scalar. Duplicate keys are errors. */
record Yaml(Object value) {
    /** Far more than any real file or query result. */
    private static final int MOST_CHARACTERS = 64 << 20;

    private static final LoadSettings STRICT = LoadSettings.builder()
            .setAllowDuplicateKeys(false)
            .setCodePointLimit(MOST_CHARACTERS)
            .build();

    static final Path GRAFANA = Path.of("..", "grafana");

    static Yaml parse(String text) {
        return new Yaml(new Load(STRICT).loadFromString(text));
    }

    /** The documents of a stream. */
    static List<Yaml> documents(String text) {
        List<Yaml> documents = new ArrayList<>();
        new Load(STRICT).loadAllFromString(text).forEach(document -> documents.add(new Yaml(document)));
        return documents;
    }

    static Yaml read(Path file) {
        return parse(text(file));
    }

    static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The files with this ending in a directory of {@code grafana}, sorted. */
    static List<Path> files(String directory, String ending) {
        try (Stream<Path> all = Files.list(GRAFANA.resolve(directory))) {
            return all.filter(file -> file.toString().endsWith(ending)).sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @SuppressWarnings("unchecked") // all keys are strings
    Map<String, Object> map() {
        if (!(value instanceof Map)) {
            throw new IllegalStateException("not a map: " + value);
        }
        return (Map<String, Object>) value;
    }

    /** The value at a path of keys; an empty one if a key is missing. */
    Yaml at(String... keys) {
        Object now = value;
        for (String key : keys) {
            now = now instanceof Map ? ((Map<?, ?>) now).get(key) : null;
        }
        return new Yaml(now);
    }

    /** The elements of the list at a path of keys; none if it is missing. */
    List<Yaml> list(String... keys) {
        Object list = at(keys).value;
        List<Yaml> elements = new ArrayList<>();
        if (list instanceof List) {
            ((List<?>) list).forEach(element -> elements.add(new Yaml(element)));
        }
        return elements;
    }

    /** The text at a path of keys; empty if it is missing. */
    String text(String... keys) {
        Object text = at(keys).value;
        return text == null ? "" : text.toString();
    }

    int number(String... keys) {
        return ((Number) at(keys).value).intValue();
    }
}
