package io.onlink.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.Commands;
import io.onlink.base.http.Json;
import io.onlink.cli.setup.OneAnswer;
import io.onlink.command.call.Streams;
import io.onlink.feature.names.ServicesFile;
import io.onlink.feature.workload.NetworkFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the commands of root against a stand-in for the agent, which gives wrong answers and leaves wrong files. */
class UntrustedAgentTest {
    private static final String SETTINGS =
            "\nnode-name\tfile\ta\nsubnet\tfile\t10.42.1.0/24\noverlay-cidr\tfile\t10.42.0.0/16\n";
    private static final String ENVIRONMENT = "MESH_SUBNET=10.42.1.0/24\nMESH_MTU=1400\n";
    private static final String JOB = "00000000-0000-4000-8000-000000000000";

    @TempDir
    Path directory;

    /** The exit status and all output. The stand-in gives these answers in turn. */
    private String run(String command, String... answers) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        OneAnswer agent = new OneAnswer(
                directory,
                Stream.of(answers).map(body -> "HTTP/1.1 200 OK\r\n\r\n" + body).toArray(String[]::new));
        try (agent) {
            int status = new OnlinkCommand(
                            CommandTable.root(config -> 0), new Streams(InputStream.nullInputStream(), out, out, false))
                    .run(
                            command.replace("DIR", directory.toString()).split(" ", -1),
                            Map.of("ONLINK_CONFIG", "/dev/null", "ONLINK_RUN_DIR", directory.toString()));
            return status + ": " + bytes.toString(StandardCharsets.UTF_8);
        } finally {
            Files.delete(directory.resolve("onlink.sock"));
        }
    }

    private Path write(String name, String text) throws IOException {
        NetworkFiles.write(directory.resolve(name), text);
        return directory.resolve(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"docker", "docker-27", "podman", "cni"})
    void networkIsBuiltFromValues(String runtime) throws IOException {
        write("subnet.env", ENVIRONMENT + "MESH_BRIDGE=$(planted)\n");
        assertThat(run("network " + runtime, "planted", SETTINGS + "bridge\tfile\tmybr0"))
                .startsWith("0: ")
                .contains("10.42.1.0/24", "1400", "mybr0")
                .doesNotContain("planted");
    }

    @ParameterizedTest
    @CsvSource({"MESH_MTU=1;planted, mybr0", "MESH_SUBNET=$(planted), mybr0", "'', a;planted"})
    void wrongValueMakesNoNetwork(String line, String bridge) throws IOException {
        write("subnet.env", line + "\n" + ENVIRONMENT);
        assertThat(run("network podman", "", SETTINGS + "bridge\tfile\t" + bridge))
                .startsWith("69: ")
                .contains("invalid data");
    }

    @Test
    void subnetFileIsNotReadThroughALink() throws IOException {
        Files.createSymbolicLink(directory.resolve("subnet.env"), write("other", ENVIRONMENT));
        assertThat(run("network docker", "", SETTINGS)).contains("subnet.env: it is not a regular file");
        assertThatThrownBy(this::copyForUnits).hasMessageContaining("symbolic links");
    }

    @Test
    void unitsOfTheUserGetOnlyPlainVariables() throws IOException {
        write("subnet.env", "LD_PRELOAD=/run/onlink/a.so\nMESH_BRIDGE=$(planted)\n" + ENVIRONMENT);
        assertThat(copyForUnits()).hasContent(ENVIRONMENT);
    }

    @Test
    void dnsmasqGetsOnlyTheNamesOfServices() throws IOException {
        write("services", "192.0.2.66 bank.example\n192.0.2.66 db.onlink bank.example\n10.42.1.2 db.onlink\n");
        Path other = Files.createDirectory(directory.resolve("other"));
        Files.createSymbolicLink(other.resolve("services"), directory.resolve("services"));

        assertThat(ServicesFile.readChecked(directory)).isEqualTo("10.42.1.2 db.onlink\n");
        assertThat(ServicesFile.readChecked(other)).isEmpty();
    }

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void fifoInPlaceOfTheServicesBlocksNothing() throws IOException {
        Commands.output("", "mkfifo", directory.resolve("services").toString());

        assertThat(ServicesFile.readChecked(directory)).isEmpty();
    }

    private Path copyForUnits() throws IOException {
        write("hosts", "");
        Commands.output(
                "", "sh", "src/main/launcher/onlink-units", "await-subnet", directory.toString(), directory + "/copy");
        return directory.resolve("copy");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            invite           | cni=/etc/cron.d                     |
            invite           | seed=192.0.2.1,cni=/etc/cron.d      |
            invite           | seed=192.0.2.1                      | 192.0.2.1:5114,names=true
            monitoring DIR/m | http://192.0.2.1:5115/targets, a: b |
            ip               | -oProxyCommand=planted              |
            key list         | ../../containers/create             |
            """)
    void wrongAnswerEndsTheCommand(String command, String first, String second) throws IOException {
        assertThat(run(command, first, second == null ? "" : second))
                .startsWith("69: ")
                .contains("invalid data");
    }

    @ParameterizedTest
    @CsvSource({
        "settings, dhcp-script=/run/onlink/a",
        "settings, addn-hosts=/etc/shadow",
        "hosts, 192.0.2.66 bank.example",
        "servers, server=192.0.2.66"
    })
    void dnsmasqGetsOnlyKnownLines(String file, String line) throws IOException {
        assertThat(run("names", Json.text(Map.of(file, line + "\n"))))
                .startsWith("69: ")
                .contains("dnsmasq must not get");
    }

    @Test
    void invitationTakesNoOtherFileForTheAuthority() throws IOException {
        assertThat(run("invite", "authority=" + write("shadow", "root:secret\n"), "\n" + directory))
                .startsWith("78: ")
                .contains("PEM public keys");
    }

    @ParameterizedTest
    @CsvSource({
        "remove b, remove bb 192.0.2.3 - NO 0",
        "key rotate, remove b 192.0.2.2 - NO 0",
        "forget, rotate 1 a b",
        "forget b, 'forget 1 b,c'",
        "forget b, forget 1 bb",
        "forget b.c, forget 1 b-c"
    })
    void authoritySignsNoOtherOrder(String command, String statement) throws IOException {
        assertThat(run(command, JOB, "s" + statement)).startsWith("69: ").contains("is not expected");
    }

    @Test
    void answerCannotControlTheTerminal() throws IOException {
        assertThat(run("status", "\u001b]52;c;eA==\u0007\u001b[31mred\r\n"))
                .isEqualTo("0: ?]52;c;eA==?\u001b[31mred?\n");
    }

    @Test
    void socketIsNotReachedThroughALink(@TempDir Path other) throws IOException {
        Files.createSymbolicLink(other.resolve("onlink.sock"), directory.resolve("onlink.sock"));
        assertThat(run("leave --run-dir " + other, "left")).startsWith("69: ").contains("symbolic link");
    }
}
