package io.onlink.feature.names;

import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.AtomicFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Onlink's block in a hosts file (hosts(5)). All other bytes of the file stay, also a line that a person has put into the block. */
public record HostsFile(Path file) {
    public static final HostsFile SYSTEM = new HostsFile(Path.of("/etc/hosts"));

    /** The longest file that is changed, in bytes. Lists that block advertising have a few megabytes. */
    public static final int MAX_BYTES = 16 << 20;

    private static final String BEGIN = "# BEGIN onlink";
    private static final String END = "# END onlink";
    private static final Pattern ENTRY = Pattern.compile("[0-9a-f.:]+ [\\w.-]+" + Pattern.quote(NodeName.DOMAIN));

    /** The lines {@code ADDRESS NAME.onlink} of the block; none if there is no file. */
    public List<String> read() throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.map(String::strip)
                    .dropWhile(line -> !line.equals(BEGIN))
                    .takeWhile(line -> !line.equals(END))
                    .filter(ENTRY.asMatchPredicate())
                    .toList();
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Replaces the block, or removes it if there are no lines. Lines of another form than {@code ADDRESS NAME.onlink} are left out. */
    public void write(List<String> lines) throws IOException {
        if (Files.size(file) > MAX_BYTES) {
            throw new IOException("it is longer than " + MAX_BYTES + " bytes");
        }
        String before = Files.readString(file, StandardCharsets.ISO_8859_1);
        StringBuilder text = new StringBuilder();
        boolean inside = false;
        for (String line : before.split("(?<=\n)", -1)) {
            String words = line.strip();
            if (words.equals(BEGIN) || words.equals(END)) {
                inside = words.equals(BEGIN);
            } else if (!inside || !ENTRY.matcher(words).matches()) {
                text.append(line);
            }
        }
        List<String> entries = lines.stream().filter(ENTRY.asMatchPredicate()).toList();
        if (!entries.isEmpty()) {
            // A last line without a line break stays the last one.
            text.insert(text.lastIndexOf("\n") + 1, BEGIN + "\n" + String.join("\n", entries) + "\n" + END + "\n");
        }
        if (!before.contentEquals(text)) {
            AtomicFiles.edit(file, text.toString().getBytes(StandardCharsets.ISO_8859_1));
        }
    }
}
