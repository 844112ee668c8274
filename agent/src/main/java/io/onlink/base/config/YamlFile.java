package io.onlink.base.config;

import io.onlink.base.error.Suggestions;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/** Reads a file of {@code key: value} lines, YAML 1.2; a repeatable setting may be a sequence. */
final class YamlFile {
    /** The largest file, in bytes: the library reads all of it into memory. */
    static final int MAX_BYTES = ConfigReader.MAX_FILE_BYTES;

    /** A mapping that contains sequences. The parser of the library recurses, so deeper nesting is refused first. */
    private static final int MAX_DEPTH = 2;

    private static final String QUOTE_STAR = ". A rule that begins with * needs quotes: \"*:udp/53\"";

    /** YAML reads a colon with a space after it as the end of a key. */
    private static final String NO_SPACE = ". If a value has a space after a colon, remove that space: web-*:tcp/5432";

    private final Path file;
    private final SettingErrors problems;
    private final RawSettings settings = new RawSettings();

    private YamlFile(Path file, SettingErrors problems) {
        this.file = file;
        this.problems = problems;
    }

    /** Reads the settings of the file; empty, with a problem, if it is not readable YAML. */
    static Optional<RawSettings> read(Path file, Optional<byte[]> content, SettingErrors problems) {
        YamlFile yaml = new YamlFile(file, problems);
        return yaml.text(content).flatMap(yaml::root).flatMap(yaml::settings);
    }

    /** The keys and values of a text, with their positions. Throws {@link IllegalArgumentException} if it is not such YAML. */
    static Optional<MappingNode> mapping(String text) {
        return new YamlFile(Path.of(""), new SettingErrors())
                .root(text)
                .filter(node -> node.stream().allMatch(MappingNode.class::isInstance))
                .orElseThrow(() -> new IllegalArgumentException(
                        "is not a list of 'key: value' lines ('onlink config' shows the place)"))
                .map(MappingNode.class::cast);
    }

    private Optional<String> text(Optional<byte[]> content) {
        try {
            return Optional.of(
                    InputText.decode(content.isPresent() ? content.get() : InputText.bytes(file, MAX_BYTES)));
        } catch (IllegalArgumentException e) {
            return refuse(String.valueOf(e.getMessage()));
        } catch (NoSuchFileException e) {
            return refuse("does not exist");
        } catch (AccessDeniedException e) {
            return refuse("permission denied: this user may not read it");
        } catch (IOException e) {
            return refuse("cannot be read: " + e.getMessage());
        }
    }

    /** The root node. Empty if the text is not YAML; an inner empty optional is an empty file. */
    private Optional<Optional<Node>> root(String text) {
        LoadSettings options = LoadSettings.builder()
                .setLabel(file.toString())
                .setCodePointLimit(MAX_BYTES)
                // Checked below, where the line is reported.
                .setAllowNonScalarKeys(true)
                .build();
        try {
            return Optional.of(new Composer(options, new FlatParser(options, text)).getSingleNode());
        } catch (NotFlat e) {
            problems.add(
                    "config",
                    at(e.event.getStartMark()),
                    e.event instanceof AliasEvent
                            ? "has a YAML alias, which Onlink does not read; write the value in its place" + QUOTE_STAR
                            : "may contain only keys with values or lists of values"
                                    + (e.event instanceof MappingStartEvent ? NO_SPACE : ""));
            return Optional.empty();
        } catch (MarkedYamlEngineException e) {
            boolean star = String.valueOf(e.getContext()).endsWith("alias");
            String hint = star ? QUOTE_STAR : e.getProblem().startsWith("mapping values") ? NO_SPACE : "";
            problems.add("config", at(errorLine(e)), "is not YAML: " + e.getProblem() + hint);
            return Optional.empty();
        } catch (YamlEngineException e) {
            return refuse("is not YAML: " + e.getMessage());
        }
    }

    /** Refuses deep nesting and aliases while the text is parsed. */
    private static final class FlatParser extends ParserImpl {
        private int depth;

        FlatParser(LoadSettings options, String text) {
            super(options, new StreamReader(options, text));
        }

        @Override
        public Event next() {
            Event event = super.next();
            depth += event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
            if (depth > MAX_DEPTH || event instanceof AliasEvent) {
                throw new NotFlat(event);
            }
            return event;
        }
    }

    private static final class NotFlat extends RuntimeException {
        final Event event;

        NotFlat(Event event) {
            this.event = event;
        }
    }

    /** For an unclosed quote or bracket, the line where it opens; otherwise the line of the error. */
    private static Optional<Mark> errorLine(MarkedYamlEngineException e) {
        String context = String.valueOf(e.getContext());
        boolean unclosed = context.startsWith("while scanning") || context.startsWith("while parsing a flow");
        return unclosed && e.getContextMark().isPresent() ? e.getContextMark() : e.getProblemMark();
    }

    private Optional<RawSettings> settings(Optional<Node> root) {
        if (root.isEmpty()) {
            return Optional.of(settings);
        }
        if (!(root.get() instanceof MappingNode mapping)) {
            problems.add("config", at(root.get()), "is not a list of 'key: value' lines");
            return Optional.empty();
        }
        Map<String, Origin> seen = new HashMap<>();
        for (NodeTuple tuple : mapping.getValue()) {
            String key = tuple.getKeyNode() instanceof ScalarNode scalar ? scalar.getValue() : "";
            Origin first = seen.putIfAbsent(key, at(tuple.getKeyNode()));
            if (first != null) {
                problems.add(key, at(tuple.getKeyNode()), "is already set at " + first);
            } else {
                setting(key, tuple);
            }
        }
        return Optional.of(settings);
    }

    private void setting(String key, NodeTuple tuple) {
        if (key.isEmpty()) {
            problems.add("config", at(tuple.getKeyNode()), "contains a key that is not a name");
            return;
        }
        Optional<Setting> setting = Setting.ofKey(key).filter(Setting::inFile);
        if (setting.isPresent()) {
            value(setting.get(), tuple.getValueNode());
            return;
        }
        List<String> known = Arrays.stream(Setting.values())
                .filter(Setting::inFile)
                .map(Setting::key)
                .toList();
        String reason = key.equals(Setting.CONFIG.key())
                ? "can be given only as a flag or in the environment"
                : "no such setting" + Suggestions.suggest(key, known);
        problems.add(key, at(tuple.getKeyNode()), reason);
    }

    private void value(Setting setting, Node node) {
        if (node instanceof ScalarNode scalar) {
            scalar(setting, scalar);
        } else if (!setting.repeatable()) {
            problems.add(setting.key(), at(node), "takes one value, not a list or mapping");
        } else if (node instanceof SequenceNode sequence) {
            if (sequence.getValue().isEmpty()) {
                settings.add(setting, "", at(node));
            }
            sequence.getValue().forEach(element -> element(setting, element));
        } else {
            problems.add(setting.key(), at(node), "takes a value or a list of values, not a mapping");
        }
    }

    private void element(Setting setting, Node node) {
        if (node instanceof ScalarNode scalar) {
            scalar(setting, scalar);
        } else {
            problems.add(setting.key(), at(node), "takes a list of values, not of lists or mappings");
        }
    }

    private void scalar(Setting setting, ScalarNode scalar) {
        // "key:" and "key: null" are the same in YAML.
        settings.add(setting, scalar.getTag().equals(Tag.NULL) ? "" : scalar.getValue(), at(scalar));
    }

    private <T> Optional<T> refuse(String reason) {
        problems.add("config", file.toString(), reason);
        return Optional.empty();
    }

    private Origin at(Node node) {
        return at(node.getStartMark());
    }

    private Origin at(Optional<Mark> mark) {
        return Origin.file(file + mark.map(m -> " line " + (m.getLine() + 1)).orElse(""));
    }
}
