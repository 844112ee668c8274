package io.onlink.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.build.Version;
import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Setting;
import io.onlink.cli.setup.OneAnswer;
import io.onlink.command.call.Command;
import io.onlink.command.call.Options;
import io.onlink.command.call.Streams;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OnlinkCommandTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final List<Config> agents = new ArrayList<>();
    private final List<AgentLocation> cleanups = new ArrayList<>();
    private boolean terminal;

    @TempDir
    Path directory;

    private Map<String, String> environment;

    /** An empty file, so that the file of this machine is not read. */
    @BeforeEach
    void createSettingsFile() throws Exception {
        Path file = Files.createFile(directory.resolve("onlink.yaml"));
        environment = new HashMap<>(Map.of("ONLINK_CONFIG", file.toString(), "ONLINK_NODE_NAME", "a"));
    }

    @Test
    void agentGetsItsSettings() {
        assertThat(run("agent", "--subnet", "10.42.1.0/24", "--mtu=1400")).isEqualTo(7);
        assertThat(agents).hasSize(1).allSatisfy(config -> {
            assertThat(config.nodeName()).isEqualTo("a");
            assertThat(config.mtu()).hasValue(1400);
        });
        assertThat(printed(err)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "status --jsno, --json",
        "status -json, --json",
        "status --output json, -o",
        "paths --format=json, -o",
        "ping b --count 1, -c",
        "status --run-dri /run, --run-dir",
        "doctor --fixx, --fix",
        "doctor --mut 1400, --mtu",
        "config --jsno, --json"
    })
    void misspeltFlagSuggestsTheRightOne(String words, String flag) {
        assertThat(run(words.split(" ", -1))).isEqualTo(78);
        assertThat(printed(err)).contains("this command has no such flag; did you mean " + flag + "? (");
    }

    @Test
    void flagOfAnotherCommandIsNotSuggested() {
        assertThat(run("leave", "--jsno")).isEqualTo(78);
        assertThat(run("leave", "--output", "json")).isEqualTo(78);
        assertThat(printed(err)).contains("no such flag").doesNotContain("did you mean");
    }

    @ParameterizedTest
    @CsvSource({
        "ping, fd42:2::1, /v1/ping/fd42:2::1",
        "ping, 10.42.2.0/24, /v1/ping/10.42.2.0/24",
        "paths, fd42:2::/64, /v1/paths/to/fd42:2::/64",
        "status, fd42:2::1, /v1/status/fd42:2::1",
        "ip, fd42:2::1, /v1/ip/fd42:2::1"
    })
    void addressOrSubnetInPlaceOfANameReachesTheAgent(String command, String word, String page) throws Exception {
        try (OneAnswer agent = new OneAnswer(directory, answers("400", "no such peer\n"))) {
            assertThat(run(command, word, "--run-dir", directory.toString())).isEqualTo(78);
            assertThat(agent.request()).startsWith("GET " + page + " ");
        }
        assertThat(printed(err)).isEqualTo("onlink: no such peer\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"../leave", "10.42.2.1/24", "fd42::1 HTTP/1.1", "b c"})
    void pingRefusesAWordThatIsNoNameOrAddress(String word) {
        assertThat(run("ping", word, "--run-dir", directory.toString())).isEqualTo(78);
        assertThat(printed(err)).startsWith("onlink: ping: ");
    }

    @Test
    void invalidSettingsAreReportedTogether() {
        assertThat(run("agent", "--mut", "1400", "--hold", "1d")).isEqualTo(78);
        assertThat(agents).isEmpty();
        assertThat(printed(out)).isEmpty();
        assertThat(printed(err)).isEqualTo("""
                        onlink: mut: this command has no such flag; did you mean --mtu? (flag --mut)
                        onlink: hold: '1d' is not a time such as 1500ms, 60s, 5m or 1h (flag --hold)
                        onlink: subnet: missing; name a --seed to get a free subnet, or give the network \
                        behind this host, such as --subnet 10.42.1.0/24
                        """);
    }

    @Test
    void configPrintsSettingsWithTheirSource() {
        assertThat(run("config", "--subnet", "10.42.1.0/24", "--insecure")).isZero();
        assertThat(printed(out).lines())
                .hasSize(Setting.values().length - 11)
                .startsWith("node-name: a  # environment ONLINK_NODE_NAME", "node-ip: auto  # default")
                .contains("subnet: 10.42.1.0/24  # flag --subnet");
        assertThat(agents).isEmpty();
    }

    @Test
    void configReportsInvalidSettings() {
        assertThat(run("config")).isEqualTo(78);
        assertThat(printed(err)).startsWith("onlink: subnet: missing");
    }

    @Test
    void configChecksKeyAndGrantFiles() {
        Path key = directory.resolve("key");
        Path grant = directory.resolve("grant");
        assertThat(run("config", "--subnet", "10.42.1.0/24", "--key-file=" + key, "--grant=" + grant))
                .isEqualTo(78);
        assertThat(printed(out)).contains("subnet: 10.42.1.0/24  # flag --subnet");
        assertThat(printed(err).lines())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("onlink: ").contains(key.toString()),
                        line -> assertThat(line).startsWith("onlink: ").contains(grant.toString()));
    }

    @Test
    void fullDiskIsReported() throws Exception {
        try (PrintStream full = new PrintStream("/dev/full", StandardCharsets.UTF_8)) {
            assertThat(run(full, "keygen")).isEqualTo(74);
        }
        try (PrintStream full = new PrintStream("/dev/full", StandardCharsets.UTF_8)) {
            assertThat(run(full, "config", "--subnet", "10.42.1.0/24", "--insecure"))
                    .isEqualTo(74);
        }
        try (PrintStream full = new PrintStream("/dev/full", StandardCharsets.UTF_8);
                OneAnswer agent = new OneAnswer(directory, "HTTP/1.1 200 OK\r\n\r\nnode    a\n")) {
            assertThat(run(full, "status", "--run-dir", directory.toString())).isEqualTo(74);
            assertThat(agent.request()).startsWith("GET /");
        }
        assertThat(printed(err)).startsWith("onlink: cannot write the output; check that its disk has room\n");
    }

    @Test
    void unknownRuntimeListsTheKnownOnes() {
        assertThat(run("network", "lxd")).isEqualTo(78);
        assertThat(printed(out)).isEmpty();
        assertThat(printed(err))
                .isEqualTo("onlink: network: there is no runtime 'lxd'; give one of docker, docker-27, podman, cni\n");
    }

    @Test
    void cleanupGetsTheAgentsLocation() {
        assertThat(run("cleanup", "--run-dir", "/run/b", "--tunnel", "onlink0")).isEqualTo(8);
        assertThat(cleanups)
                .containsExactly(new AgentLocation(Path.of("/run/b"), Path.of("/var/lib/onlink"), "onlink0"));
    }

    @Test
    void leaveHasFewFlags() {
        assertThat(run("leave", "--tunnel", "onlink0")).isEqualTo(78);
        assertThat(printed(err)).isEqualTo("onlink: tunnel: this command has no such flag (flag --tunnel)\n");
    }

    @Test
    void statusPrintsTheAgentsAnswer() throws Exception {
        try (OneAnswer agent = new OneAnswer(directory, "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\na\nb")) {
            assertThat(run("status", "--run-dir", directory.toString())).isZero();
            assertThat(agent.request()).startsWith("GET /v1/status HTTP/1.1\r\n");
        }
        assertThat(printed(out)).isEqualTo("a\nb\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "paths", "history"})
    void outputIsTextOrJson(String command) throws Exception {
        for (String format : List.of("text", "json")) {
            try (OneAnswer agent = new OneAnswer(directory, "HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\na")) {
                assertThat(run(command, "-o", format, "--run-dir", directory.toString()))
                        .isZero();
                assertThat(agent.request())
                        .startsWith("GET /v1/" + command + (format.equals("json") ? ".json" : "") + " HTTP/1.1\r\n");
            }
            Files.delete(directory.resolve("onlink.sock"));
        }
    }

    @Test
    void historyFormatCanBeAnywhere() throws Exception {
        for (String flags : List.of(
                "history -o json --run-dir=DIR",
                "history --run-dir DIR -o json",
                "history -o=json --run-dir=DIR",
                "history --json --run-dir DIR")) {
            try (OneAnswer agent = new OneAnswer(directory, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n[]")) {
                assertThat(run(flags.replace("DIR", directory.toString()).split(" ", -1)))
                        .isZero();
                assertThat(agent.request()).startsWith("GET /v1/history.json HTTP/1.1\r\n");
            }
            Files.delete(directory.resolve("onlink.sock"));
        }
    }

    @Test
    void explainSendsTheAddress() throws Exception {
        for (String flags : List.of(
                "explain 10.42.2.7 -o json --run-dir=DIR",
                "explain --run-dir DIR -o json 10.42.2.7",
                "explain --run-dir DIR --json 10.42.2.7",
                "explain -o=json --run-dir=DIR 10.42.2.7")) {
            try (OneAnswer agent = new OneAnswer(directory, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}")) {
                assertThat(run(flags.replace("DIR", directory.toString()).split(" ", -1)))
                        .isZero();
                assertThat(agent.request()).startsWith("GET /v1/explain.json/10.42.2.7 HTTP/1.1\r\n");
            }
            Files.delete(directory.resolve("onlink.sock"));
        }
        assertThat(run("explain", "--run-dir", "/run/b")).isEqualTo(78);
        assertThat(run("explain", "10.42.2.0/24")).isEqualTo(78);
        assertThat(run("explain", "10.42.2.7", "10.42.2.8")).isEqualTo(78);
        assertThat(printed(err).lines())
                .startsWith(
                        "onlink: explain: '' is not an IPv4 address such as 172.16.165.33",
                        "onlink: explain: '10.42.2.0/24' is not an IPv4 address such as 172.16.165.33");
    }

    @Test
    void doctorNeedsNoSubnet() {
        assertThat(run("doctor")).isEqualTo(1);
        assertThat(run("doctor", "--subnet", "10.42.7.0/24", "--fix", "-o", "json"))
                .isEqualTo(1);
        assertThat(printed(out)).isEqualTo("[10.42.1.0/24] false false\n[10.42.7.0/24] true true\n");
        assertThat(run("doctor", "--mtu", "much")).isEqualTo(78);
        assertThat(run("doctor", "-o", "xml")).isEqualTo(78);
    }

    @Test
    void unknownHistoryFormatIsRefused() {
        assertThat(run("history", "--run-dir", "/run/b", "-o", "xml")).isEqualTo(78);
        assertThat(run("history", "-o")).isEqualTo(78);
        assertThat(printed(err))
                .isEqualTo("onlink: -o: 'xml' is not text or json\nonlink: -o: '' is not text or json\n");
    }

    @Test
    void invalidFileDoesNotHideTheAgent() throws Exception {
        Files.writeString(directory.resolve("onlink.yaml"), "subnet: [10.42.1.0/24\n");
        try (OneAnswer agent = new OneAnswer(directory, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nup")) {
            assertThat(run("status", "--run-dir", directory.toString())).isZero();
            assertThat(agent.request()).startsWith("GET /v1/status");
        }
        assertThat(printed(err)).isEmpty();
        assertThat(run("paths")).isEqualTo(69);
        assertThat(printed(err))
                .startsWith("onlink: warning: config: is not YAML: ")
                .contains("; asking the agent at /run/onlink\nonlink: no agent is running at /run/onlink; ");
    }

    /** Another agent might leave. */
    @Test
    void leaveFailsIfTheFileIsInvalid() throws Exception {
        Files.writeString(directory.resolve("onlink.yaml"), "subnet: [10.42.1.0/24\n");
        assertThat(run("leave")).isEqualTo(78);
        assertThat(run("leave", "--config", "/etc/onlink/none.yaml")).isEqualTo(78);
        try (OneAnswer agent = new OneAnswer(directory, "HTTP/1.1 200 OK\r\n\r\nleft")) {
            assertThat(run("leave", "--run-dir", directory.toString())).isZero();
            assertThat(agent.request()).startsWith("POST /v1/leave");
        }
    }

    @Test
    void cleanupWithAllFlagsIgnoresTheFile() throws Exception {
        Files.writeString(directory.resolve("onlink.yaml"), "subnet: [10.42.1.0/24\n");
        assertThat(run("cleanup", "--run-dir", "/run/b")).isEqualTo(78);
        assertThat(cleanups).isEmpty();
        assertThat(run("cleanup", "--run-dir", "/run/b", "--state-dir=/state", "--tunnel=tunl0"))
                .isEqualTo(8);
        assertThat(cleanups).containsExactly(new AgentLocation(Path.of("/run/b"), Path.of("/state"), "tunl0"));
    }

    @Test
    void leavePrintsTheAgentsRefusal() throws Exception {
        try (OneAnswer agent = new OneAnswer(directory, "HTTP/1.1 409 Conflict\r\n\r\nleaving already\n")) {
            assertThat(run("leave", "--run-dir", directory.toString())).isEqualTo(1);
            assertThat(agent.request()).startsWith("POST /v1/leave HTTP/1.1\r\n");
        }
        assertThat(printed(err)).isEqualTo("onlink: leaving already\n");
        assertThat(printed(out)).isEmpty();
    }

    @Test
    void incompleteLeaveEndsWith69() throws Exception {
        try (OneAnswer agent = new OneAnswer(directory, "HTTP/1.1 202 Accepted\r\n\r\nleft, but not all is gone\n")) {
            assertThat(run("leave", "--run-dir", directory.toString())).isEqualTo(69);
            assertThat(agent.request()).startsWith("POST /v1/leave HTTP/1.1\r\n");
        }
        assertThat(printed(err)).isEqualTo("onlink: left, but not all is gone\n");
        assertThat(printed(out)).isEmpty();
    }

    @Test
    void statusWithoutAnAgentEndsWith69() throws Exception {
        Files.writeString(directory.resolve("onlink.yaml"), "subnet: 10.42.1.0/24\n");
        assertThat(run("status", "--run-dir", directory.toString())).isEqualTo(69);
        // Leaves a stale socket.
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(directory.resolve("onlink.sock")))
                .close();
        assertThat(run("status", "--run-dir", directory.toString())).isEqualTo(69);
        assertThat(printed(err).lines())
                .hasSize(2)
                .containsOnly("onlink: no agent is running at " + directory
                        + "; to start the agent, run 'onlink agent' with the flags that it needs, or give the"
                        + " agent's --run-dir");
    }

    @Test
    void hostWithoutSettingsIsToldToInitOrJoin() throws Exception {
        Files.writeString(directory.resolve("onlink.yaml"), "# as the package installs it\n");
        assertThat(run("status", "--run-dir", directory.toString())).isEqualTo(69);
        Files.delete(directory.resolve("onlink.yaml"));
        assertThat(run("status", "--check", "--run-dir", directory.toString())).isEqualTo(69);
        assertThat(printed(err).lines())
                .hasSize(2)
                .containsOnly("onlink: no agent is running at " + directory + "; this host has no settings yet: run"
                        + " 'onlink agent' with a seed list, start a mesh with 'onlink init', or join one with"
                        + " 'onlink join', or give the agent's --run-dir");
    }

    @ParameterizedTest
    @CsvSource({
        "false, status,                200,         /v1/status,                     0",
        "true,  status,                200,         /v1/table/,                     0",
        "true,  status --json,         200,         /v1/status.json,                0",
        "false, status --check,        200 200,     /v1/status?brief /v1/check,     0",
        "true,  status --check,        200 409,     /v1/table/ /v1/check,           1",
        "false, status --check --json, 200 409,     /v1/status.json /v1/check,      1",
        "false, status b --check,      200 200,     /v1/status/b /v1/check/b,       0",
        "false, status b --check,      200 409,     /v1/status/b /v1/check/b,       1",
        "false, status b --json,       200,         /v1/status.json/b,              0",
        "false, members --json,        200,         /v1/members.json,               0",
        "false, paths --all --json,    200,         /v1/paths.json/all,             0",
    })
    void statusAsksForTheRightPages(boolean atTerminal, String words, String statuses, String pages, int exit)
            throws Exception {
        terminal = atTerminal;
        environment.put("ONLINK_RUN_DIR", directory.toString());
        try (OneAnswer agent = new OneAnswer(directory, answers(statuses, "page"))) {
            assertThat(run(words.split(" ", -1))).isEqualTo(exit);
            assertThat(String.join(" ", agent.pages()).replaceFirst("table/[0-9]+", "table/"))
                    .isEqualTo(pages);
        }
        assertThat(printed(out)).isEqualTo("page\n");
        assertThat(printed(err)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"504, b is dead, 69", "409, b cannot be asked, 1"})
    void statusOfAnotherHostFailsWithTheReason(String status, String reason, int exit) throws Exception {
        try (OneAnswer agent = new OneAnswer(directory, answers(status, reason))) {
            assertThat(run("status", "b", "--run-dir=" + directory)).isEqualTo(exit);
            assertThat(agent.pages()).containsExactly("/v1/status/b");
        }
        assertThat(printed(err)).isEqualTo("onlink: " + reason + "\n");
    }

    @Test
    void watchRedrawsAfterAFailureUntilTheOutputIsClosed() throws Exception {
        PrintStream twoScreens = new PrintStream(out, true, StandardCharsets.UTF_8) {
            @Override
            public boolean checkError() {
                return printed(OnlinkCommandTest.this.out).contains("restarting");
            }
        };
        try (OneAnswer agent = new OneAnswer(directory, answers("200", "table")[0], answers("503", "restarting")[0])) {
            assertThat(run(twoScreens, "status", "--watch", "--run-dir=" + directory))
                    .isEqualTo(74);
            assertThat(agent.pages()).hasSize(2).allMatch(page -> page.matches("/v1/watch/[0-9]+"));
        }
        assertThat(printed(out)).isEqualTo("table\n\nrestarting\n\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "--check", "--json"})
    void watchShowsOnlyTheTableOfThisHost(String word) {
        assertThat(run("status", "--watch", word, "--run-dir=" + directory)).isEqualTo(78);
        assertThat(printed(err)).contains("--watch shows the table of this host");
    }

    @ParameterizedTest
    @CsvSource({"TERM, xterm, true", "NO_COLOR, '', true", "NO_COLOR, 1, false", "TERM, dumb, false"})
    void colourCanBeTurnedOff(String variable, String value, boolean colour) throws Exception {
        terminal = true;
        environment.put(variable, value);
        String page = "\u001b[1;32mworks\u001b[m [0m\n";
        try (OneAnswer agent = new OneAnswer(directory, answers("200", page))) {
            assertThat(run("status", "--run-dir", directory.toString())).isZero();
            assertThat(agent.pages()).singleElement().asString().startsWith("/v1/table/");
        }
        assertThat(printed(out)).isEqualTo(colour ? page : "works [0m\n");
    }

    @ParameterizedTest
    @CsvSource({"paths, 1", "rekey, 1", "invite, 69"})
    void olderAgentNeedsARestart(String command, int exit) throws Exception {
        try (OneAnswer agent = new OneAnswer(directory, answers("404", "There is no such page."))) {
            assertThat(run(command, "--run-dir", directory.toString())).isEqualTo(exit);
            assertThat(agent.pages()).hasSize(1);
        }
        assertThat(printed(err))
                .isEqualTo("onlink: the running agent is older than this command; to restart the agent, stop it"
                        + " with Ctrl-C or SIGTERM, and run its command again\n");
    }

    @Test
    void booleanFlagsNeedNoValue() {
        environment.putAll(Map.of(
                "ONLINK_SUBNET", "10.42.1.0/24", "ONLINK_OVERLAY_CIDR", "10.42.0.0/16", "ONLINK_LINKS", "per-peer"));
        for (Setting setting :
                Stream.of(Setting.values()).filter(Setting::isBoolean).toList()) {
            String flag = setting.flag();
            environment.putAll(Map.of("ONLINK_BRIDGE", "mybr0", "ONLINK_DNS", String.valueOf(setting == Setting.DHCP)));
            Map.of("F", true, "F --mtu 1400", true, "F true", true, "F=false", false, "F no --mtu 1400", false)
                    .forEach((words, value) -> {
                        assertThat(run(("agent " + words.replace("F", flag)).split(" ", -1)))
                                .as(printed(err))
                                .isEqualTo(7);
                        assertThat(agents.remove(0).effective())
                                .map(Object::toString)
                                .contains(setting.key() + ": " + value + "  # flag " + flag);
                    });
        }
        assertThat(run("doctor", "--masquerade", "-o", "json")).isEqualTo(1);
        assertThat(run("doctor", "--probe", "--json", "--insecure", "--fix")).isEqualTo(1);
        assertThat(printed(out)).isEqualTo("[10.42.1.0/24] false true\n[10.42.1.0/24] true true\n");
    }

    @Test
    void switchWithAValueIsRefused() {
        assertThat(run("doctor", "--fix=false")).isEqualTo(78);
        assertThat(printed(err)).isEqualTo("onlink: --fix: takes no value\n");
        assertThat(run("doctor", "--fix", "false")).isEqualTo(78);
        assertThat(printed(out)).isEmpty();
    }

    @Test
    void everyHelpHasExamples() {
        checkHelp(CommandTable.root(config -> 0), "");
    }

    private void checkHelp(Command command, String words) {
        out.reset();
        assertThat(run((words + "--help").split(" ", -1))).isZero();
        assertThat(printed(out))
                .startsWith("Usage: onlink " + words)
                .containsPattern("\nExamples:\n  .*onlink " + words.strip());
        assertThat(printed(out).lines()).allMatch(line -> line.length() <= 100);
        command.subcommands().forEach(one -> checkHelp(one, words + one.name() + " "));
    }

    @Test
    void brokenAnswerIsReported() throws Exception {
        try (OneAnswer agent = new OneAnswer(directory, "")) {
            assertThat(run("status", "--run-dir", directory.toString())).isEqualTo(69);
            assertThat(agent.request()).startsWith("GET /");
        }
        assertThat(printed(err))
                .isEqualTo("onlink: the agent at " + directory
                        + " does not answer: the answer is not HTTP: ''; see its log\n");
    }

    @Test
    void keygenPrintsOnlyANewKey() {
        assertThat(run("keygen")).isZero();
        assertThat(run("keygen")).isZero();
        List<String> keys = printed(out).lines().toList();
        assertThat(keys).hasSize(2).doesNotHaveDuplicates().allMatch(key -> key.matches("[A-Za-z0-9+/]{43}="));
        assertThat(printed(err)).isEmpty();
        assertThat(run("keygen", "--subnet", "10.42.1.0/24")).isEqualTo(78);
    }

    @Test
    void insecureExcludesAKeyFile() {
        assertThat(run("agent", "--insecure", "--subnet", "10.42.1.0/24")).isEqualTo(7);
        assertThat(run("agent", "--subnet", "10.42.1.0/24", "--insecure")).isEqualTo(7);
        assertThat(run("agent", "--insecure=true", "--subnet", "10.42.1.0/24")).isEqualTo(7);
        assertThat(agents).hasSize(3).allMatch(Config::insecure);
        assertThat(run("agent", "--subnet", "10.42.1.0/24", "--insecure", "--key-file", "/k"))
                .isEqualTo(78);
        assertThat(printed(err))
                .isEqualTo("onlink: insecure: and key-file are both set; remove one of them (flag --insecure)\n");
    }

    @Test
    void versionIsPrinted() {
        assertThat(run("--version")).isZero();
        assertThat(printed(out)).isEqualTo(Version.read() + "\n");
    }

    @Test
    void mainHelpHasAtMostSixteenCommandsAndBeginsWithTheSeedList() {
        assertThat(run("--help")).isZero();
        assertThat(listedCommands())
                .hasSizeLessThanOrEqualTo(16)
                .startsWith("keygen", "agent")
                .contains("status", "monitoring", "reset", "forget", "leave");
        assertThat(printed(out))
                .contains("--version", "'onlink help --all'")
                .containsSubsequence("Examples:", "keygen", "agent --seed", "status", "monitoring", "reset");
    }

    @Test
    void fullHelpListsEachCommandAndEachHeadingOnce() {
        assertThat(run("help", "--all")).isZero();
        assertThat(listedCommands())
                .containsExactlyElementsOf(CommandTable.root(config -> 0).subcommands().stream()
                        .map(Command::name)
                        .toList());
        assertThat(printed(out).lines().filter(line -> line.endsWith(":"))).doesNotHaveDuplicates();
        assertThat(printed(out).lines()).allMatch(line -> line.length() <= 100);
    }

    @Test
    void commandOutsideTheMainHelpIsSuggestedToo() {
        assertThat(run("histroy")).isEqualTo(64);
        assertThat(printed(err)).contains("did you mean history?");
    }

    private List<String> listedCommands() {
        return printed(out)
                .lines()
                .takeWhile(line -> !line.equals("Examples:"))
                .filter(line -> line.matches("  [a-z].*"))
                .map(line -> line.strip().split(" ", 2)[0])
                .toList();
    }

    @Test
    void agentHelpListsEverySettingButThoseForTuning() {
        assertThat(run("agent", "--mut", "1400", "--help", "--all")).isZero();
        for (Setting setting : Setting.values()) {
            assertThat(printed(out).contains(setting.flag() + (setting.isBoolean() ? "[=" : "=")))
                    .as(setting.key())
                    .isEqualTo(!setting.isTuning());
        }
        assertThat(printed(out)).contains("Unit: bytes.").doesNotContain("%%");
    }

    @Test
    void agentHelpBeginsWithTheCommonSettings() {
        assertThat(run("agent", "--help")).isZero();
        assertThat(printed(out))
                .containsSubsequence("--seed=", "--subnet=", "--allow=", "Other settings", " --mtu ")
                .doesNotContain("--mtu=", "mass-departure-share");
        assertThat(printed(out).lines()).hasSizeLessThan(100);
    }

    @Test
    void usageIsPrintedWithoutACommand() {
        assertThat(run()).isEqualTo(64);
        assertThat(printed(err)).startsWith("Usage: onlink [-hV] [COMMAND]");
    }

    @Test
    void unknownCommandSuggestsTheRightOne() {
        assertThat(run("stauts")).isEqualTo(64);
        assertThat(run("stop")).isEqualTo(64);
        assertThat(run("wireguard")).isEqualTo(64);
        assertThat(printed(err)).isEqualTo("""
                        onlink: there is no command 'stauts'; did you mean status?
                        'onlink help' lists all commands
                        onlink: there is no command 'stop'; to stop the agent, press Ctrl-C in its \
                        terminal, or send it SIGTERM
                        'onlink help' lists all commands
                        onlink: there is no command 'wireguard'
                        'onlink help' lists all commands
                        """);
        assertThat(run("--subnet")).isEqualTo(64);
    }

    @Test
    void helpIsACommandToo() {
        assertThat(run("help")).isZero();
        assertThat(printed(out)).startsWith("Usage: onlink ");
        assertThat(run("help", "leave")).isZero();
        assertThat(printed(out)).contains("Usage: onlink leave ");
        assertThat(run("help", "authority", "sign")).isZero();
        assertThat(printed(out)).contains("Usage: onlink authority sign ");
    }

    @Test
    void summariesAreInOneColumn() {
        run("help");

        assertThat(printed(out))
                .contains("\n  status     Show", "\n  members    Show")
                .doesNotContainPattern("\n  [a-z]+ {10}");
    }

    @Test
    void versionIsACommandToo() {
        assertThat(run("version")).isZero();
        assertThat(printed(out)).isEqualTo(Version.read() + "\n");
    }

    private int run(String... arguments) {
        return run(stream(out), arguments);
    }

    private int run(PrintStream to, String... arguments) {
        Command root = CommandTable.root(config -> {
            agents.add(config);
            return 7;
        });
        List<Command> commands =
                root.subcommands().stream().map(this::withoutKernel).toList();
        return new OnlinkCommand(
                        new Command(root.name(), root.group(), commands, root.help()),
                        new Streams(InputStream.nullInputStream(), to, stream(err), terminal))
                .run(arguments, environment);
    }

    /** Replaces the actions that would change this machine. */
    private Command withoutKernel(Command command) {
        Command.Action action = switch (command.name()) {
            case "cleanup" ->
                call -> {
                    cleanups.add(call.location());
                    return 8;
                };
            case "doctor" ->
                call -> {
                    Config config = FreshHost.reader().readWithAnySubnet(call.flags(), call.environment());
                    call.out().println(config.subnets() + " " + call.has(Options.FIX) + " " + call.wantsJson());
                    return 1;
                };
            default -> command.action();
        };
        return new Command(
                command.name(), command.group(), command.options(), action, command.subcommands(), command.help());
    }

    /** Answers for {@link OneAnswer} with these HTTP statuses. */
    private static String[] answers(String statuses, String body) {
        return Stream.of(statuses.split(" ", -1))
                .map(status -> "HTTP/1.1 " + status + " X\r\n\r\n" + body)
                .toArray(String[]::new);
    }

    private static PrintStream stream(ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }

    private static String printed(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void explainTakesANumberAsAName() throws Exception {
        try (OneAnswer agent = new OneAnswer(directory, answers("404 200", "page"))) {
            assertThat(run("explain", "101", "--run-dir=" + directory)).isZero();
            assertThat(agent.pages()).containsExactly("/v1/services.json", "/v1/explain/101");
        }
    }
}
