package io.onlink.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.http.Endpoint;
import io.onlink.base.http.HttpServer;
import io.onlink.base.http.Response;
import io.onlink.cli.admin.HostCommands;
import io.onlink.cli.query.StoppedAgent;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Streams;
import io.onlink.core.state.StateFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each advice that names {@code onlink set} for an agent with flags, and then the command that {@code set} prints.
 * A stand-in reports the agent's settings. The scenario {@code advice} does the same with real agents and faults.
 */
class AdviceForFlagsTest {
    private static final String LAN = "192.168.75.0/24";

    /** A row has further flags of the agent, the advice, and the settings that then differ. */
    private static final String ADVICE = """
            | set --force subnet=10.42.9.0/24                   | subnet=10.42.9.0/24
            | set --force node-name=a-2                         | node-name=a-2
            | set node-ip=192.0.2.9                             | node-ip=192.0.2.9
            | set public-ip=auto                                | public-ip=auto
            | set http=node-ip:5115                             | http=node-ip:5115
            | set overlay-cidr=10.42.0.0/15                     | overlay-cidr=10.42.0.0/15
            | set forward-rules=true                            | forward-rules=true
            --accept-keys=false | set accept-keys=true          | accept-keys=true
            | set accept-lans=LAN                               | accept-lans=LAN
            | set bridge=mybr0                                  | bridge=mybr0
            | set masquerade=true                               | masquerade=true
            --wireguard=never | set wireguard=auto relay=auto   | wireguard=auto relay=auto
            | set guard=off                                     | guard=off
            | set encrypt=prefer                                | encrypt=prefer
            | set names=true                                    | names=true
            | set udp=always                                    | udp=always
            | set access=count                                  | access=count
            | set service-hosts+=db@a                           | service-hosts=db@a
            | set seed+=192.0.2.2                               | seed=192.0.2.1,192.0.2.2
            --overlay-unreachable | set overlay-unreachable=false | overlay-unreachable=false
            --forward-rules | set --force forward-rules=false   | forward-rules=false
            --ip-forward=false | set ip-forward=true            | ip-forward=true
            --path-mtu=false | set path-mtu=true                | path-mtu=true
            --probe=false | set probe=true                      | probe=true
            --access=count | set shared-rules=true              | shared-rules=true
            --direct=auto | set direct=off                      | direct=off
            --guard=tc | set guard=nftables                     | guard=nftables
            --http=off | set http=auto                          | http=auto
            --http=off | unset http                             | http=auto
            --guard=off | unset guard                           | guard=auto
            --mtu=1500 | unset mtu                              | mtu=auto
            --links=per-peer --mode=gre | unset mode            | mode=ipip
            --bridge=mybr0 | set cni=/etc/cni/net.d             | cni=/etc/cni/net.d
            --encrypt=prefer | set encrypt=require              | encrypt=require
            --access=count --allow=*:icmp | set allow+=b:tcp/80 | allow=*:icmp,b:tcp/80
            """;

    /** Other tests run the advice for these settings: the one for DNS needs the service, the other one a grant. */
    private static final List<String> ELSEWHERE = List.of("set dns=true", "set authority=");

    @TempDir
    Path work;

    private final Map<String, String> environment = new HashMap<>();
    private final List<Config> started = new ArrayList<>();
    private final HttpServer agent = new HttpServer(List.of(
            new Endpoint("GET", "/v1/settings", false, () -> Response.lines(200, settings())),
            new Endpoint("GET", "/v1/require", false, () -> Response.text(200, "safe"))));
    private String printed = "";

    @BeforeEach
    void useOwnFiles() throws IOException {
        Path file = Files.writeString(work.resolve("onlink.yaml"), "# as the package installs it\n");
        environment.putAll(Map.of(
                "ONLINK_CONFIG",
                file.toString(),
                "ONLINK_RUN_DIR",
                work.toString(),
                "ONLINK_STATE_DIR",
                work.toString()));
    }

    @AfterEach
    void stopAgent() throws IOException {
        agent.close();
    }

    private String settings() {
        return last().effective().stream()
                .filter(line -> !line.isDefault())
                .map(line -> line.setting().key() + "\t" + line.origin() + "\t" + line.value() + "\n")
                .collect(Collectors.joining("", last().text(Setting.CONFIG) + "\n", ""));
    }

    private synchronized Config last() {
        return started.get(started.size() - 1);
    }

    private synchronized int start(Config config) {
        started.add(config);
        return 0;
    }

    private int run(String line) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int status = new OnlinkCommand(
                        CommandTable.root(this::start, (config, starts) -> List.of()),
                        new Streams(InputStream.nullInputStream(), out, out, false))
                .run(line.strip().replace("LAN", LAN).split(" +", -1), environment);
        printed = bytes.toString(StandardCharsets.UTF_8);
        return status;
    }

    private void startAgent(String flags) throws IOException {
        String usual = "--node-name a --seed 192.0.2.1 --subnet 10.42.1.0/24 --overlay-cidr 10.42.0.0/16";
        Path key = Files.writeString(work.resolve("key"), "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        assertThat(run("agent " + usual + " --key-file " + key + " " + flags))
                .as(printed)
                .isZero();
        agent.bindUnix(work.resolve("onlink.sock"));
    }

    static Stream<List<String>> advice() {
        return ADVICE.lines()
                .map(row -> Stream.of(row.split("\\|", -1)).map(String::strip).toList());
    }

    @ParameterizedTest
    @MethodSource("advice")
    void printedCommandChangesOnlyTheAdvisedSettings(List<String> row) throws IOException {
        startAgent(row.get(0));
        Config before = last();

        assertThat(run(row.get(1))).as(printed).isEqualTo(78);
        assertThat(printed).contains("\n    onlink agent --").doesNotContain("onlink init", "onlink leave");
        String command = printed.replaceFirst("(?s).*\n    onlink ", "").replace("'", "");
        assertThat(run(command)).as(printed).isZero();

        assertThat(before.differences(last()))
                .map(setting -> setting.key() + "=" + last().text(setting))
                .containsExactlyInAnyOrder(row.get(2).replace("LAN", LAN).split(" ", -1));
        assertThat(work.resolve("onlink.yaml")).hasContent("# as the package installs it");
        assertThat(run(row.get(1) + " --brief")).as(printed).isZero();
        assertThat(printed).isEqualTo(last().nodeName() + " already has these settings\n");
    }

    @Test
    void everyAdviceInTheCodeHasARow() throws IOException {
        Pattern use = Pattern.compile("onlink ((?:un)?set (?:--force )?[a-z][a-z-]+(?:\\+?=[a-z]*|(?=\")))");
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                use.matcher(Files.readString(file)).results().forEach(one -> found.add(one.group(1)));
            }
        }
        List<String> covered = Stream.concat(advice().map(row -> row.get(1)), ELSEWHERE.stream())
                .toList();

        assertThat(found).hasSizeGreaterThan(40).contains("unset mtu", "set allow+=");
        assertThat(found).allSatisfy(one -> assertThat(covered).as(one).anyMatch(row -> row.startsWith(one)));
    }

    @Test
    void unsafeOrWrongChangeGetsNoCommand() throws IOException {
        startAgent("--forward-rules");

        assertThat(run("set mtu=1")).isEqualTo(78);
        assertThat(printed).contains("68 to 65508").doesNotContain("onlink agent", "environment");
        assertThat(run("set forward-rules=false")).isEqualTo(1);
        assertThat(printed).contains("add --force").doesNotContain("onlink agent");
        assertThat(run("set dns=true")).isEqualTo(1);
        assertThat(printed).contains("only with the systemd service").doesNotContain("onlink agent");
        assertThat(run("set")).isZero();
        assertThat(printed).contains("onlink set names=true").doesNotContain("dns=true");
    }

    @Test
    void flagThatOverridesTheFileGetsANewValue() throws IOException {
        Files.writeString(work.resolve("onlink.yaml"), "hold: 2m\n");
        startAgent("--mtu 1400");

        assertThat(run("set mtu=1300")).isEqualTo(78);
        assertThat(printed).endsWith(" --mtu=1300\n").doesNotContain("1400", "--hold");
        assertThat(run("unset mtu hold")).isEqualTo(78);
        assertThat(printed).contains("hold: ", "onlink.yaml line 1; remove it there");
    }

    @Test
    void containerGetsItsNewCommand() throws IOException {
        environment.put("IN_ONLINK_IMAGE", "1");
        startAgent("");

        assertThat(run("set names=true")).isEqualTo(78);
        assertThat(printed)
                .contains("note: the other hosts need the same change", "Create its container again", "\n    agent --")
                .endsWith(" --names=true\n");
    }

    @Test
    void configShowsTheFlagsOfTheRunningAgent() throws IOException {
        startAgent("");

        assertThat(run("config")).as(printed).isZero();
        assertThat(printed).contains("flags of the running agent", "subnet: 10.42.1.0/24  # flag --subnet");
        assertThat(run("config --mtu 1400")).isEqualTo(78);
        assertThat(printed).contains("subnet: missing");
    }

    @Test
    void doctorTakesNoRightsFromTheAgent() throws Exception {
        startAgent("--bridge mybr0 --cni /etc --masquerade --fast-path");
        PrintStream out = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        Invocation call = Invocation.parse(
                CommandTable.root(this::start).subcommand("doctor").orElseThrow(),
                List.of("--fix"),
                environment,
                new Streams(InputStream.nullInputStream(), out, out, false),
                StoppedAgent::problem);

        assertThat(HostCommands.checkedSettings(call).bridge()).contains("mybr0");
        assertThat(HostCommands.checkedSettings(call).cni()).isEmpty();
        assertThat(HostCommands.checkedSettings(call).fastPath()).isFalse();
    }

    @Test
    void stoppedAgentIsNotSentToANewMesh() throws IOException {
        Files.writeString(StateFile.GENERATION.in(work), "1\n");

        assertThat(run("status")).isEqualTo(69);
        assertThat(printed).contains("run 'onlink agent' with the flags").doesNotContain("init", "systemctl");
        assertThat(run("set guard=off seed+=b")).isEqualTo(78);
        assertThat(printed).contains("start it with --guard=off --seed=b\n");
    }
}
