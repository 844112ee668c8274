package io.onlink.base.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files in {@code deploy} that users install fit the code. */
class DeployedFilesTest {
    private static final Path DEPLOY = Path.of("..", "deploy");

    @TempDir
    Path directory;

    /** {@code -Dupdate.docs} writes the file. */
    @Test
    void exampleFileIsGenerated() throws Exception {
        if (System.getProperty("update.docs") != null) {
            Files.writeString(DEPLOY.resolve("onlink.yaml"), ExampleFile.text());
        }
        assertThat(DEPLOY.resolve("onlink.yaml")).content(UTF_8).isEqualTo(ExampleFile.text());
    }

    @Test
    void exampleFileKeepsItsOldName() {
        assertThat(DEPLOY.resolve("onlink.example.yaml")).hasSameTextualContentAs(DEPLOY.resolve("onlink.yaml"));
    }

    @Test
    void readmeHasTheSettingsOfTheExample() throws IOException {
        String readme = Files.readString(Path.of("..", "README.md"));
        Stream<String> shown =
                readme.replaceFirst("(?s).*?```yaml\n(.*?)```.*", "$1").lines();

        assertThat(settings(shown))
                .containsExactly("seed:")
                .containsExactlyInAnyOrderElementsOf(
                        settings(Files.readAllLines(DEPLOY.resolve("onlink.yaml")).stream()));
    }

    /** Each user has seeds of their own, so only that key counts. */
    private static List<String> settings(Stream<String> lines) {
        return lines.map(line -> line.replaceFirst(" *#.*", "").replaceFirst("^seed: .*", "seed:"))
                .filter(line -> !line.isEmpty())
                .toList();
    }

    @Test
    void uncommentedExampleFileIsValid() throws Exception {
        String text = Files.readString(DEPLOY.resolve("onlink.yaml")).replaceAll("(?m)^#(?=[a-z])", "");
        assertThat(new Reading(directory).file(text).listing())
                .filteredOn(line -> line.endsWith("default"))
                .filteredOn(line ->
                        !Setting.ofKey(line.split(":", 2)[0]).orElseThrow().isTuning())
                .containsExactly("config: onlink.yaml  # default");
    }

    @Test
    void unitUsesExistingFlags() throws IOException {
        String command = unit().get("ExecStart");
        assertThat(command)
                .isEqualTo("/opt/onlink/bin/onlink agent --config /etc/onlink/onlink.yaml"
                        + " --key-file ${CREDENTIALS_DIRECTORY}/key");
        assertThat(Arrays.stream(command.split(" ", -1)).filter(word -> word.startsWith("--")))
                .allMatch(flag -> Arrays.stream(Setting.values())
                        .anyMatch(setting -> setting.flag().equals(flag)));
        assertThat(Setting.CONFIG.defaultText()).startsWith("/etc/onlink/onlink.yaml");
    }

    @Test
    void unitFindsTheUnpackedArchive() throws IOException {
        String archive = Files.readString(Path.of("src", "main", "assembly", "archive.xml"));
        String top = archive.replaceAll("(?s).*<baseDirectory>(.*)</baseDirectory>.*", "$1");
        assertThat(unit().get("ExecStart")).startsWith("/opt/" + top + "/bin/onlink ");
        assertThat(Path.of("..", "docs", "reference", "packages.md"))
                .content(UTF_8)
                .contains(
                        "    tar -C /opt -xzf agent/target/onlink-",
                        "    ONLINK_CDS_DUMP=1 /opt/" + top + "/bin/onlink\n");
    }

    @Test
    void unitUsesTheDefaultDirectories() throws IOException {
        assertThat("/run/" + unit().get("RuntimeDirectory")).isEqualTo(Setting.RUN_DIR.defaultText());
        assertThat("/var/lib/" + unit().get("StateDirectory")).isEqualTo(Setting.STATE_DIR.defaultText());
    }

    /** systemd ignores a line with an unknown specifier. %d needs 251, and the steps that run as root need 248. */
    @Test
    void unitWorksWithSystemd248() throws IOException {
        assertThat(unit().values()).noneMatch(value -> value.contains("%"));
        assertThat(Path.of("..", "docs", "install.md")).content(UTF_8).contains("systemd 248 or newer");
    }

    @Test
    void unitWaitsForSettingsAndKey() throws IOException {
        assertThat(unit())
                .containsEntry("ConditionPathExists", "/etc/onlink/onlink.yaml " + Setting.KEY_FILE.defaultText());
    }

    @Test
    void composeFileRunsThisVersion() throws IOException {
        String version =
                Files.readString(Path.of("..", "pom.xml")).replaceAll("(?s).*?<version>(.*?)</version>.*", "$1");
        assertThat(DEPLOY.resolve("compose.yaml"))
                .content(UTF_8)
                .contains("image: localhost/onlink:" + version + "\n", "onlink-" + version + "-image-");
    }

    @Test
    void unitGrantsOnlyNetworkAdministration() throws IOException {
        assertThat(unit())
                .containsEntry("CapabilityBoundingSet", "CAP_NET_ADMIN")
                .containsEntry("AmbientCapabilities", "CAP_NET_ADMIN")
                .containsEntry("ProtectKernelTunables", "no")
                .containsEntry("RestrictAddressFamilies", "AF_INET AF_INET6 AF_NETLINK AF_UNIX");
    }

    /** RHEL's SELinux policy denies what DynamicUser does, so the units name each restriction that it implies. */
    @ParameterizedTest
    @ValueSource(strings = {"onlink", "onlink-bridge", "onlink-users"})
    void unitHasAStaticUserInASandbox(String name) throws IOException {
        assertThat(DEPLOY.resolve("sysusers-onlink.conf")).content(UTF_8).startsWith("u onlink ");
        assertThat(Files.readAllLines(DEPLOY.resolve("systemd/" + name + ".service")))
                .noneMatch(line -> line.startsWith("DynamicUser"))
                .contains(
                        "User=onlink",
                        "NoNewPrivileges=yes",
                        "ProtectSystem=strict",
                        "ProtectHome=yes",
                        "PrivateTmp=yes",
                        "RestrictSUIDSGID=yes",
                        "RemoveIPC=yes");
    }

    /** Keys and values of the unit. Values of a repeated key are joined with a blank. */
    private static Map<String, String> unit() throws IOException {
        Map<String, String> settings = new TreeMap<>();
        for (String line : Files.readAllLines(DEPLOY.resolve("systemd/onlink.service"))) {
            int equals = line.indexOf('=');
            if (equals > 0 && !line.startsWith("#")) {
                settings.merge(line.substring(0, equals), line.substring(equals + 1), (a, b) -> a + " " + b);
            }
        }
        return settings;
    }

    @Test
    void unitForContainersHasTheLintedScript() throws IOException {
        Path unit = DEPLOY.resolve("onlink-access@.service");
        String lines = Files.readAllLines(DEPLOY.resolve("onlink-access.sh")).stream()
                .map(line -> "StandardInputText=" + line.replace("\\", "\\\\").replace("%", "%%") + "\n")
                .collect(Collectors.joining());
        String text = Files.readString(unit).replaceFirst("(StandardInputText=.*\n)+", Matcher.quoteReplacement(lines));
        if (System.getProperty("update.docs") != null) {
            Files.writeString(unit, text);
        }
        assertThat(unit).content(UTF_8).contains(lines).isEqualTo(text);
    }

    @Test
    void noUnitHasAnInlineScript() throws IOException {
        try (Stream<Path> files = Files.walk(DEPLOY)) {
            assertThat(files.filter(file -> file.toString().endsWith(".service")))
                    .isNotEmpty()
                    .allSatisfy(unit -> assertThat(unit).content(UTF_8).doesNotContainPattern("sh -\\w*c"));
        }
    }
}
