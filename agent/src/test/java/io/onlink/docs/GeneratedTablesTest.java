package io.onlink.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Setting;
import io.onlink.base.config.SettingsTable;
import io.onlink.cli.CommandsTable;
import io.onlink.core.state.StateFile;
import io.onlink.core.status.Code;
import io.onlink.linux.model.Outer;
import io.onlink.monitoring.AlertTable;
import io.onlink.observe.metrics.MetricTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The generated tables in docs/ match the code. With the system property
 * {@code update.docs} the tables are written instead of compared.
 */
class GeneratedTablesTest {
    private static final Path DOCS = Path.of("..", "docs");

    @Test
    void settingsAreDocumented() throws IOException {
        check("reference/settings.md", "Common settings", SettingsTable.markdown(Setting.common()::contains));
        check(
                "reference/settings.md",
                "Other settings",
                SettingsTable.markdown(one -> !Setting.common().contains(one) && !one.isTuning()));
        check("reference/settings.md", "Tuning", SettingsTable.markdown(Setting::isTuning));
    }

    @Test
    void unitsAndTablesAreDocumented() throws IOException {
        check("reference/units.md", "Units of systemd", SourceTables.units());
        check("reference/units.md", "Tables of nftables", SourceTables.tables());
    }

    @Test
    void featureBitsAreDocumented() throws IOException {
        check("internals/protocol.md", "Features", SourceTables.features());
    }

    @Test
    void commandsAreDocumented() throws IOException {
        check("reference/commands.md", "All commands", CommandsTable.markdown());
    }

    @Test
    void portsAreDocumented() throws IOException {
        check("firewalls.md", "What must pass", PortsTable.common());
        check("reference/ports.md", "Ports", PortsTable.all());
        assertThat(Outer.ALL).allMatch(outer -> PortsTable.all().contains("| " + outer + " |"));
    }

    @Test
    void modulesAreDocumented() throws IOException {
        check("reference/ports.md", "Kernel modules", PortsTable.modules());
    }

    @Test
    void stateFilesAreDocumented() throws IOException {
        String rows = Stream.of(StateFile.values())
                .map(file -> "| `" + file.fileName() + "` | " + file.content() + " |\n")
                .collect(Collectors.joining());
        check("internals/protocol.md", "State files", "| file | content |\n|---|---|\n" + rows);
    }

    @Test
    void metricsAreDocumented() throws IOException {
        check("reference/metrics.md", "Series", MetricTable.render());
    }

    @Test
    void alertsAreDocumented() throws IOException {
        check("reference/alerts.md", "Rules", AlertTable.markdown());
    }

    @Test
    void problemCodesAreDocumented() throws IOException {
        String rows = Stream.of(Code.values()).map(GeneratedTablesTest::row).collect(Collectors.joining());
        check("reference/codes.md", "Problem codes", "| code | meaning | hidden by |\n|---|---|---|\n" + rows);
    }

    private static String row(Code code) {
        String causes = code.causes().stream().map(GeneratedTablesTest::name).collect(Collectors.joining(", "));
        return "| " + name(code) + " | " + code.meaning() + " | " + causes + " |\n";
    }

    private static String name(Code code) {
        return "`" + code.label() + "`" + (code == Code.FIREWALL_GOSSIP ? " (gossip)" : "");
    }

    /** Compares or replaces the first table below a heading. */
    private static void check(String page, String heading, String table) throws IOException {
        Path file = DOCS.resolve(page);
        String text = Files.readString(file);
        assertThat(text).contains("## " + heading + "\n");
        int start = text.indexOf("\n| ", text.indexOf("## " + heading + "\n")) + 1;
        int blank = text.indexOf("\n\n", start);
        int end = blank < 0 ? text.length() : blank + 1;
        if (System.getProperty("update.docs") != null) {
            Files.writeString(file, text.substring(0, start) + table + text.substring(end));
        } else {
            assertThat(text.substring(start, end))
                    .as("%s differs from the code; CONTRIBUTING.md has the command that updates it", page)
                    .isEqualTo(table);
        }
    }
}
