package io.onlink.base.config;

import io.onlink.base.http.Json;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Changes one setting in the bytes of a settings file. Comments, order, line ends and encoding stay. */
public final class SettingsText {
    private static final Pattern COMMENT = Pattern.compile("(?<=\\s)#[^\\r\\n]*");

    private final byte[] bytes;
    private final Charset charset;
    private final String text;
    private final String newline;

    /** The position in the text of each code point that the parser sees, and of the end. */
    private final List<Integer> positions = new ArrayList<>();

    private final Optional<MappingNode> root;
    private final List<NodeTuple> entries;

    private SettingsText(byte[] bytes) {
        this.bytes = bytes;
        charset = InputText.charset(bytes);
        text = InputText.verbatim(bytes);
        newline = text.contains("\r\n") ? "\r\n" : text.contains("\r") ? "\r" : "\n";
        StringBuilder seen = new StringBuilder();
        for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
            String plain = InputText.plain(Character.toString(text.codePointAt(at)));
            if (!plain.isEmpty()) {
                seen.append(plain);
                positions.add(at);
            }
        }
        positions.add(text.length());
        root = YamlFile.mapping(seen.toString());
        entries = root.map(MappingNode::getValue).orElse(List.of());
    }

    /**
     * The file with these values for the key. No value removes the key, and several are a list.
     *
     * @throws IllegalArgumentException if the file cannot be changed safely, with a message that continues the file's name
     */
    public static byte[] with(byte[] bytes, String key, List<String> values) {
        SettingsText before = new SettingsText(bytes);
        Map<String, List<String>> wanted = before.values();
        wanted.compute(key, (any, old) -> values.isEmpty() ? null : values);
        if (wanted.equals(before.values())) {
            return bytes;
        }
        byte[] edited = before.edit(key, values);
        if (!new SettingsText(edited).values().equals(wanted)) {
            throw new IllegalArgumentException("has a form that this command cannot change");
        }
        return edited;
    }

    /** One value or a list, as YAML. A value gets quotes unless YAML reads it as it is; a JSON string is a YAML string too. */
    public static String yaml(List<String> values) {
        List<String> words = values.stream()
                .map(value -> value.matches("(?i)(?!null$)[\\w/]([\\w./:-]*[\\w/])?") ? value : Json.text(value))
                .toList();
        return words.size() == 1 ? words.get(0) : words.toString();
    }

    private Map<String, List<String>> values() {
        Map<String, List<String>> values = new HashMap<>();
        entries.forEach(entry -> values.put(
                scalar(entry.getKeyNode()),
                (entry.getValueNode() instanceof SequenceNode list ? list.getValue() : List.of(entry.getValueNode()))
                        .stream().map(SettingsText::scalar).toList()));
        return values;
    }

    private static String scalar(Node node) {
        return node instanceof ScalarNode scalar ? scalar.getValue() : "";
    }

    private byte[] edit(String key, List<String> values) {
        int index = entries.stream()
                .map(entry -> scalar(entry.getKeyNode()))
                .toList()
                .indexOf(key);
        if (root.filter(mapping -> mapping.getFlowStyle() == FlowStyle.FLOW).isPresent()) {
            return editJson(index, key, values);
        }
        if (index < 0) {
            int at = root.map(mapping -> position(mapping.getEndMark())).orElse(text.length());
            String indent = " "
                    .repeat(root.flatMap(Node::getStartMark)
                            .map(Mark::getColumn)
                            .orElse(0));
            return replace(at, at, (lineStart(at) == at ? "" : newline) + indent + key + ": " + yaml(values) + newline);
        }
        int line = lineStart(start(index));
        int from = position(entries.get(index).getValueNode().getStartMark());
        int end = end(index);
        // Comments between the elements of a list move above it.
        String comments = COMMENT.matcher(text.substring(line, end))
                .results()
                .map(comment -> comment.group() + newline)
                .collect(Collectors.joining());
        if (values.isEmpty()) {
            String rest = text.substring(end).replaceFirst("^\\h*(\r\n|\r|\n)?", "");
            return replace(line, text.length() - rest.length(), comments);
        }
        String head = from < end && lineStart(from) == line
                ? text.substring(line, from)
                : text.substring(line, text.indexOf(':', line) + 1) + " ";
        return replace(line, end, comments + head + yaml(values));
    }

    /** A file in braces, as templates write it. */
    private byte[] editJson(int index, String key, List<String> values) {
        String entry = Json.text(key) + ": " + Json.text(values.size() == 1 ? values.get(0) : values);
        int last = entries.size() - 1;
        if (index < 0) {
            return last < 0 ? bytes : replace(end(last), end(last), ", " + entry);
        }
        if (!values.isEmpty()) {
            return replace(start(index), end(index), entry);
        }
        return index < last
                ? replace(start(index), start(index + 1), "")
                : replace(index == 0 ? start(0) : end(index - 1), end(index), "");
    }

    /** Copies the bytes around the replaced text, so that even those that are not UTF-8 stay. */
    private byte[] replace(int from, int to, String with) {
        if (with.indexOf(InputText.UNREADABLE) >= 0 && text.substring(from, to).indexOf(InputText.UNREADABLE) >= 0) {
            throw new IllegalArgumentException("has a character that is not UTF-8 in a comment of this setting");
        }
        ByteArrayOutputStream edited = new ByteArrayOutputStream();
        edited.write(bytes, 0, offset(from));
        edited.writeBytes(with.getBytes(charset));
        edited.write(bytes, offset(to), bytes.length - offset(to));
        return edited.toByteArray();
    }

    /** Returns how many bytes come before this position of the text. */
    private int offset(int position) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        charset.newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .decode(in, CharBuffer.allocate(position), true);
        return in.position();
    }

    private int start(int entry) {
        return position(entries.get(entry).getKeyNode().getStartMark());
    }

    /** For the parser, a value of several lines ends only where the next key begins. */
    private int end(int entry) {
        Node value = entries.get(entry).getValueNode();
        Node last = value instanceof SequenceNode list && list.getFlowStyle() != FlowStyle.FLOW
                ? list.getValue().get(list.getValue().size() - 1)
                : value;
        return text.substring(0, position(last.getEndMark())).stripTrailing().length();
    }

    /** A byte-order mark is no part of the first line. */
    private int lineStart(int at) {
        return Math.max(positions.get(0), 1 + Math.max(text.lastIndexOf('\n', at - 1), text.lastIndexOf('\r', at - 1)));
    }

    private int position(Optional<Mark> mark) {
        return positions.get(mark.orElseThrow().getIndex());
    }
}
