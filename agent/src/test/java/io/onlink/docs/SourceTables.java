package io.onlink.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.mesh.Feature;
import io.onlink.linux.nft.TableNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Generates tables from the descriptions of units and from the Javadoc of constants. */
final class SourceTables {
    private SourceTables() {}

    static String units() throws IOException {
        StringBuilder table = new StringBuilder("| unit | job |\n|---|---|\n");
        try (Stream<Path> files = Files.walk(Path.of("..", "deploy"))) {
            for (Path unit : files.filter(file -> file.toString().matches(".*\\.(service|path|socket|timer)"))
                    .sorted()
                    .toList()) {
                String job = Files.readString(unit).replaceFirst("(?s).*\nDescription=([^\n]*).*", "$1");
                table.append("| `%s` | %s |\n".formatted(unit.getFileName(), job));
            }
        }
        return table.toString();
    }

    static String tables() throws IOException {
        return "| table | job |\n|---|---|\n"
                + rows(TableNames.class, "public static final String \\w+ = \"(.*)\"", "| `%s` | %s |\n");
    }

    static String features() throws IOException {
        return "| bit | what it says of the node |\n|---|---|\n"
                + rows(Feature.class, "[A-Z_]+\\((\\d+)\\)", "| %s | %s |\n");
    }

    /** A row for each public constant, with the group of {@code declaration} and the line of Javadoc above it. */
    private static String rows(Class<?> type, String declaration, String format) throws IOException {
        String source = Files.readString(Path.of("src/main/java", type.getName().replace('.', '/') + ".java"));
        List<String> rows = Pattern.compile("/\\*\\* (.*) \\*/\n +" + declaration)
                .matcher(source)
                .results()
                .map(one -> format.formatted(one.group(2), one.group(1).replaceAll("\\{@code (.*?)}", "`$1`")))
                .toList();
        assertThat(rows).as("each constant has one line of Javadoc").hasSameSizeAs(type.getFields());
        return String.join("", rows);
    }
}
