package io.onlink.core.state;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The file {@code before}: the host settings that {@code onlink cleanup} restores, as lines {@code name = value}. */
public final class NotesFile {
    private static final int MAX_BYTES = 64 * 1024;
    private static final String SEPARATOR = " = ";

    private NotesFile() {}

    /** Returns the host's original settings by name. Empty if the file is missing, or unusable, which is logged. */
    public static Map<String, String> read(Path directory) {
        return StateFile.BEFORE
                .readOrIgnore(directory, MAX_BYTES, NotesFile::decode, "the host settings in it will not be restored")
                .orElseGet(LinkedHashMap::new);
    }

    private static Map<String, String> decode(byte[] bytes) {
        Map<String, String> notes = new LinkedHashMap<>();
        for (String line : new String(bytes, StandardCharsets.UTF_8).lines().toList()) {
            int separator = line.indexOf(SEPARATOR);
            if (separator <= 0) {
                String start = line.substring(0, Math.min(40, line.length())).replaceAll("[^ -~]", "?");
                throw new IllegalArgumentException("line \"" + start + "\" is not 'name = value'");
            }
            notes.put(line.substring(0, separator), line.substring(separator + SEPARATOR.length()));
        }
        return notes;
    }

    /** Replaces the file {@code before} with these original host settings, for {@code onlink cleanup} to restore. */
    public static void write(StateDirectory state, Map<String, String> notes) {
        String text = notes.entrySet().stream()
                .map(note -> note.getKey() + SEPARATOR + note.getValue() + "\n")
                .collect(Collectors.joining());
        state.now(
                StateFile.BEFORE,
                directory -> StateFile.BEFORE.write(directory, text.getBytes(StandardCharsets.UTF_8)));
    }

    public static void delete(StateDirectory state) {
        state.now(StateFile.BEFORE, directory -> Files.deleteIfExists(StateFile.BEFORE.in(directory)));
    }
}
