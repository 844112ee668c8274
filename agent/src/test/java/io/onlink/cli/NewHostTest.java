package io.onlink.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.cli.admin.Invitation;
import io.onlink.cli.admin.MonitoringCommand;
import io.onlink.cli.query.StoppedAgent;
import io.onlink.cli.setup.InitCommand;
import io.onlink.cli.setup.OneAnswer;
import io.onlink.cli.setup.Preflight;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Outcome;
import io.onlink.command.call.Streams;
import io.onlink.command.system.HostKeys;
import io.onlink.command.system.Service;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StoredKeys;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.linux.Namespace;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code onlink init}, {@code invite} and {@code join}, with real files and without agents. */
class NewHostTest {
    private static final String KEY = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private static final String OTHER_KEY = "IAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

    /** Settings that all hosts of the mesh share, as an agent sends them. */
    private static final String MESH = "overlay-cidr=10.50.0.0/16\nseed=172.16.0.1\nseed=172.16.0.2\nbridge=mybr0\n";

    /** The status of an agent that has joined the mesh. */
    private static final String JOINED =
            "{\"self\":{\"node_ip\":\"172.16.0.1\",\"subnets\":[\"10.50.1.0/24\"]},\"peers\":[]}";

    private static final Preflight HEALTHY = (config, starts) -> List.of();

    @TempDir
    Path work;

    private final Map<String, String> environment = new HashMap<>();
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private String statusPage = "";

    @Test
    void initWritesShortSettingsAndAKey() throws Exception {
        assertThat(init("--http=off")).as(printed(err)).isZero();
        assertThat(file("a/onlink.yaml"))
                .hasContent("""
                # Settings of this host's Onlink agent. All others have defaults: onlink agent --help

                # This host's IPv4 address on the underlay
                node-ip: 172.16.0.1

                # The network behind this node
                subnet: 10.50.1.0/24

                # The prefixes in which all subnets of the mesh must lie
                overlay-cidr: 10.50.0.0/16

                # Whether packets for overlay-cidr that have no route into the mesh are refused
                overlay-unreachable: true

                # The file with the mesh's keys, one per line as 'onlink keygen' prints them
                key-file: DIR/key

                # The address on which health, metrics and the list of hosts for Prometheus are served over HTTP, or off
                http: off

                # A bridge to create for workloads, with the first address of the first subnet of each IP version
                bridge: mybr0

                # Whether to translate addresses at the edge of the mesh
                masquerade: true

                # The directory of the control socket onlink.sock and of subnet.env
                run-dir: DIR

                # The directory for files that survive a reboot
                state-dir: DIR/state
                """.replace("DIR", file("a").toString()));
        assertThat(permissions("a/key")).isEqualTo("rw-------");
        assertThat(permissions("a/onlink.yaml")).isEqualTo("rw-r--r--");
        assertThat(permissions("a")).isEqualTo("rwxr-xr-x");
        assertThat(Files.readString(file("a/key"))).matches("[A-Za-z0-9+/]{43}=\n");
        assertThat(printed(out))
                .contains("    onlink agent --config " + file("a/onlink.yaml") + "\n")
                .endsWith("    ssh root@172.16.0.1 onlink invite | ssh root@NEW-HOST onlink join\n");
    }

    @Test
    void initWritesOnlyWhatTheUserHasChosen() throws Exception {
        assertThat(run(
                        "",
                        "init",
                        "a",
                        "--node-ip=172.16.0.1",
                        "--overlay-cidr=10.50.0.0/16",
                        "--state-dir=" + file("a/state")))
                .isZero();
        assertThat(new FactsFile(StateDirectory.of(file("a/state"))).get(FactsFile.Fact.NEW_KEY))
                .containsExactly(
                        MeshKey.parse(Files.readString(file("a/key")).strip()).fingerprint());
        assertThat(Files.readAllLines(file("a/onlink.yaml")))
                .filteredOn(line -> line.matches("(?!node-ip|key-file|run-dir|state-dir)[a-z].*"))
                .containsExactly("subnet: auto", "overlay-cidr: 10.50.0.0/16");
    }

    @Test
    void metricsIsShortForHttpAtTheNodeIp() throws Exception {
        assertThat(init("--metrics", "--http=off")).isEqualTo(78);
        assertThat(init("--metrics", "--gossip-port=5115")).isEqualTo(78);
        assertThat(printed(err)).contains("give only one of them", "port 5115 is also the gossip port");

        assertThat(init("--metrics")).as(printed(err)).isZero();
        assertThat(init("--metrics")).isZero();
        assertThat(file("a/onlink.yaml")).content().contains("\nhttp: node-ip:5115\n");
    }

    @Test
    void monitoringWritesADirectoryThatNeedsNoEditing() throws Exception {
        assertThat(monitoring()).as(printed(err)).isZero();

        assertThat(printed(err)).endsWith("onlink: warning: b is missing\n");
        assertThat(file("m/prometheus/prometheus.yml")).content().contains("url: http://172.16.0.1:5115/targets\n");
        for (String directory : List.of("runbooks", "grafana/dashboards")) {
            assertThat(file("m/" + directory).toFile().list())
                    .containsExactlyInAnyOrder(Path.of("../grafana", directory.replace("grafana/", ""))
                            .toFile()
                            .list());
        }
        assertThat(Pattern.compile("- (\\./[^:]+):")
                        .matcher(Files.readString(file("m/compose.yaml")))
                        .results())
                .hasSize(5)
                .allSatisfy(mount -> assertThat(file("m/" + mount.group(1))).isNotEmptyDirectory());
        assertThat(MonitoringCommand.files("").values()).noneMatch(text -> text.contains("onlink.example"));
    }

    @Test
    void monitoringKeepsEditedFilesUnlessTold() throws Exception {
        assertThat(monitoring() + monitoring()).isZero();
        Files.writeString(file("m/compose.yaml"), "mine");

        assertThat(monitoring()).isOne();
        assertThat(printed(err)).contains("has other versions of compose.yaml; nothing was changed");
        assertThat(file("m/compose.yaml")).hasContent("mine");
        assertThat(monitoring("--yes")).isZero();
        assertThat(file("m/compose.yaml")).content().contains("services:");
    }

    @Test
    void monitoringKeepsItsWebhookUntilAnotherChoice() throws Exception {
        assertThat(monitoring("--webhook", "https://hooks.test/a?token=$x&y='z'") + monitoring())
                .isZero();
        assertThat(file("m/notifications"))
                .hasContent("# onlink notifications 1\nwebhook https://hooks.test/a?token=$x&y='z'");
        assertThat(file("m/alertmanager/alertmanager.yml"))
                .content()
                .contains("url: \"https://hooks.test/a?token=$x&y='z'\"\n");
        assertThat(Files.getPosixFilePermissions(file("m/notifications")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(Files.getPosixFilePermissions(file("m/alertmanager")))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        assertThat(file("m/compose.yaml")).content().contains("- ./alertmanager/alertmanager.yml:");
        assertThat(file("m/compose.yaml")).content().containsPattern("(?s)\n  alertmanager:\n.*\nvolumes:");
        assertThat(file("m/compose.yaml"))
                .content()
                .containsOnlyOnce("\nvolumes:\n")
                .contains("- alertmanager:/alertmanager\n", "name: onlink-monitoring_alertmanager\n");
        assertThat(file("m/prometheus/prometheus.yml")).content().contains("[\"127.0.0.1:9093\"]");

        assertThat(monitoring("--alertmanager", "https://[fd00::9]:443/am", "--yes") + monitoring())
                .isZero();
        assertThat(file("m/compose.yaml")).content().doesNotContain("alertmanager");
        assertThat(file("m/prometheus/prometheus.yml"))
                .content()
                .contains("scheme: https\n", "path_prefix: \"/am\"\n", "[\"[fd00::9]:443\"]");

        assertThat(monitoring("--alertmanager", "none", "--yes") + monitoring()).isZero();
        assertThat(file("m/prometheus/prometheus.yml")).content().doesNotContain("alerting");
    }

    @Test
    void monitoringRefusesAWrongChoiceBeforeItWrites() throws Exception {
        Files.writeString(file("onlink.yaml"), "");
        for (String flags : List.of(
                "--webhook=hooks.test/a",
                "--webhook=http://a/{{x}}",
                "--alertmanager=http://me:pw@a",
                "--webhook=http://a --alertmanager=http://b")) {
            assertThat(new OnlinkCommand(CommandTable.root(config -> 0), streams(""))
                            .run(
                                    ("monitoring " + file("m") + " " + flags).split(" ", -1),
                                    Map.of("ONLINK_CONFIG", file("onlink.yaml").toString())))
                    .as(flags)
                    .isEqualTo(78);
        }
        assertThat(file("m")).doesNotExist();
    }

    private int monitoring(String... flags) throws Exception {
        Files.deleteIfExists(file("onlink.sock"));
        try (OneAnswer agent =
                new OneAnswer(work, "HTTP/1.1 200 OK\r\n\r\nhttp://172.16.0.1:5115/targets\nb is missing\n")) {
            Files.writeString(file("onlink.yaml"), "");
            String[] words = Stream.concat(
                            Stream.of("monitoring", file("m").toString(), "--run-dir=" + work), Stream.of(flags))
                    .toArray(String[]::new);
            int status = new OnlinkCommand(CommandTable.root(config -> 0), streams(""))
                    .run(words, Map.of("ONLINK_CONFIG", file("onlink.yaml").toString()));
            assertThat(agent.request()).startsWith("GET /v1/monitoring ");
            return status;
        }
    }

    @Test
    void initKeepsWhatExists() throws Exception {
        Files.createDirectories(file("a"));
        Files.writeString(file("a/key"), KEY + "\n");
        Files.writeString(
                file("a/onlink.yaml"), "# 'onlink init' and 'onlink join' write this file.\n\n  #subnet: auto\n");
        assertThat(init()).as(printed(err)).isZero();
        assertThat(file("a/key")).hasContent(KEY + "\n");
        String settings = Files.readString(file("a/onlink.yaml"));
        assertThat(settings).contains("\nsubnet: 10.50.1.0/24\n");

        assertThat(init()).isZero();
        assertThat(init("--encrypt=require", "--bridge=mybr0")).isEqualTo(78);
        assertThat(printed(err))
                .contains(
                        "with encrypt: auto, not require. Nothing was changed.",
                        "run: onlink set encrypt=require --config ");
        assertThat(file("a/onlink.yaml")).hasContent(settings);
    }

    @Test
    void initNeitherAsksAboutEncryptionNorNamesIt() throws Exception {
        Invocation call = Invocation.parse(
                CommandTable.root(config -> 0).subcommand("init").orElseThrow(),
                List.of(
                        "--node-ip=172.16.0.1",
                        "--key-file=" + file("key"),
                        "--run-dir=" + work,
                        "--state-dir=" + work),
                Map.of("ONLINK_CONFIG", file("onlink.yaml").toString()),
                streams(""),
                StoppedAgent::problem);
        assertThat(new InitCommand(call, HEALTHY, question -> {
                            throw new AssertionError(question);
                        })
                        .run(new Outcome()))
                .isZero();
        assertThat(file("onlink.yaml")).content().doesNotContain("\nencrypt:");
    }

    @Test
    void joinTakesCarriersEncryptionAndSeveralSubnets() throws Exception {
        String mesh = MESH + "encrypt=require\nlinks=per-peer\nmode=gre\nkey=7\ntos=0xb8\n";
        String invitation = invite(mesh, "--subnet", "10.50.2.0/24, 10.50.3.0/24", "--subnet=10.50.4.0/24");
        assertThat(run(invitation, "join", "b")).as(printed(err)).isZero();
        assertThat(Files.readAllLines(file("b/onlink.yaml")))
                .contains(
                        "encrypt: require",
                        "mode: gre",
                        "key: 7",
                        "tos: 0xb8",
                        "subnet: [10.50.2.0/24, 10.50.3.0/24, 10.50.4.0/24]");
        assertThat(run("", "config", "b")).as(printed(err)).isZero();
    }

    @Test
    void flagWithoutValueIsWrittenAsTrue() throws Exception {
        assertThat(join("b", invite(MESH + "masquerade=false\n"), "--masquerade", "--probe", "no"))
                .as(printed(err))
                .isZero();
        assertThat(init("--masquerade", "--probe", "no")).as(printed(err)).isZero();
        for (String host : List.of("a", "b")) {
            assertThat(Files.readAllLines(file(host + "/onlink.yaml"))).contains("masquerade: true", "probe: false");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--node-name=null",
                "--node-name=-",
                "--node-name=1e3",
                "--state-dir=DIR/a: b",
                "--state-dir=DIR/a,b",
                "--state-dir=DIR/a\"'\\#[b]:"
            })
    void anyValueIsReadBack(String template) {
        String flag = template.replace("DIR", work.toString());
        assertThat(init(flag)).as(printed(err)).isZero();
        assertThat(run("", "config", "a")).as(printed(err)).isZero();
        assertThat(printed(out)).contains("\n" + flag.substring(2).replace("=", ": ") + "  # " + file("a/onlink.yaml"));
    }

    @Test
    void refusalChangesNothing() {
        Preflight refusing = (config, starts) -> {
            throw ExitException.config("no");
        };
        String[] words = {
            "init",
            "--node-ip=172.16.0.1",
            "--key-file=" + file("a/key"),
            "--run-dir=" + work,
            "--config=" + file("a/onlink.yaml")
        };
        assertThat(new OnlinkCommand(CommandTable.root(config -> 0, refusing), streams("")).run(words, Map.of()))
                .isEqualTo(78);
        assertThat(work).isEmptyDirectory();
    }

    @Test
    void sudoUserGetsACommandThatWorks() {
        String[] words = {
            "init",
            "--node-ip=172.16.0.1",
            "--key-file=" + file("key"),
            "--run-dir=" + work,
            "--state-dir=" + work,
            "--config=" + file("onlink.yaml")
        };
        assertThat(new OnlinkCommand(CommandTable.root(config -> 0, HEALTHY), streams(""))
                        .run(words, Map.of("SUDO_USER", "admin")))
                .isZero();
        assertThat(printed(out))
                .endsWith("    ssh admin@172.16.0.1 sudo onlink invite | ssh admin@NEW-HOST sudo onlink join\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"key-file=/other", "insecure=true", "run-dir=/run/other", "state-dir=/srv/other"})
    void serviceRefusesWhatItCannotRun(String flag) throws Exception {
        List<String> flags = new ArrayList<>(List.of("--config=/dev/null", "--node-name=a", "--subnet=10.50.1.0/24"));
        assertThat(Service.objection(FreshHost.reader().read(flags, Map.of()))).isEmpty();
        flags.add("--" + flag);
        assertThat(Service.objection(FreshHost.reader().read(flags, Map.of())).orElseThrow())
                .startsWith(flag.replaceFirst("=.*", ": "));
    }

    @Test
    void configFlagNamesTheFileToWrite() {
        assertThat(init("--config", file("other.yaml").toString()))
                .as(printed(err))
                .isZero();
        assertThat(file("other.yaml"))
                .content()
                .contains("\nsubnet: 10.50.1.0/24\n")
                .doesNotContain("config:");
        assertThat(file("a/onlink.yaml")).doesNotExist();
    }

    @Test
    void joinWritesSettingsAndKey() throws Exception {
        String invitation = invite(MESH);
        assertThat(invitation)
                .startsWith("# This is as secret as the mesh key: ")
                .doesNotContain(KEY);
        assertThat(join("b", invitation)).as(printed(err)).isZero();
        assertThat(file("b/onlink.yaml")).content().contains("""
                subnet: 10.50.2.0/24

                # A node through which this node joins the mesh
                seed: [172.16.0.1, 172.16.0.2]

                # The prefixes in which all subnets of the mesh must lie
                overlay-cidr: 10.50.0.0/16

                # Whether packets for overlay-cidr that have no route into the mesh are refused
                overlay-unreachable: true
                """).contains("\nbridge: mybr0\n");
        assertThat(file("b/key")).hasContent(KEY + "\n");
        assertThat(permissions("b/key")).isEqualTo("rw-------");
        assertThat(run("", "config", "b")).as(printed(err)).isZero();
    }

    @Test
    void joiningTwiceChangesNothing() throws Exception {
        String invitation = invite(MESH);
        assertThat(join("b", invitation)).isZero();
        String settings = Files.readString(file("b/onlink.yaml"));
        out.reset();
        assertThat(join("b", invitation)).isZero();
        assertThat(join("b", invitation, "--mtu=1400")).isEqualTo(78);
        assertThat(printed(err)).contains("with mtu: auto, not 1400.");
        assertThat(run("", "init", "b")).isEqualTo(78);
        assertThat(printed(err)).contains("To add other hosts, run 'onlink invite | ssh");
        assertThat(printed(out))
                .startsWith("this host already has settings for this mesh; " + file("b/onlink.yaml")
                        + " was not changed\n");
        assertThat(file("b/onlink.yaml")).hasContent(settings);
    }

    private void rotate(String host) throws Exception {
        StoredKeys.NONE
                .with(List.of(MeshKey.parse(OTHER_KEY)), HostKeys.parse(KEY, ""))
                .write(file(host + "/state"));
    }

    @Test
    void hostThatWasLeftBehindReturns() throws Exception {
        String old = invite(MESH);
        assertThat(join("b", old)).isZero();
        rotate("a");
        String invitation = invite(MESH);

        assertThat(join("b", invitation) + join("c", invitation))
                .as(printed(err))
                .isZero();

        assertThat(printed(out)).containsOnlyOnce("this host was left behind or removed");
        for (String host : List.of("b", "c")) {
            // An old invitation changes nothing.
            assertThat(join(host, old)).as(printed(err)).isZero();
            assertThat(file(host + "/key")).hasContent(OTHER_KEY + "\n");
        }
    }

    private List<String> addedSeeds() {
        return new FactsFile(StateDirectory.of(file("b/state"))).get(FactsFile.Fact.SEED);
    }

    @Test
    void hostThatIsOutGetsSeedsAndDifferences() throws Exception {
        assertThat(join("b", invite(MESH))).isZero();
        String settings = Files.readString(file("b/onlink.yaml"));
        assertThat(settings).contains("\npublic-ip: auto\n");
        assertThat(join("b", invite(MESH + "seed=172.16.0.9\nencrypt=require\n")))
                .as(printed(err))
                .isZero();
        assertThat(addedSeeds()).containsExactly("172.16.0.9:5114");
        assertThat(printed(out))
                .containsOnlyOnce("warning")
                .contains("the setting encrypt is auto here, but require in the invitation");
        assertThat(file("b/onlink.yaml")).hasContent(settings);
    }

    @Test
    void healthyHostIsComparedWithMembersAndStaysUnchanged() throws Exception {
        assertThat(join("b", invite(MESH))).isZero();
        String invitation = invite(MESH + "seed=172.16.0.9\n");
        String ok = "HTTP/1.1 200 OK\r\n\r\n";
        try (OneAnswer agent =
                new OneAnswer(file("b"), ok, ok, ok + "CONNECTED\tconnected", ok + "relay=auto\nencrypt=off\n")) {
            assertThat(join("b", invitation)).as(printed(err)).isZero();
            assertThat(agent.pages()).containsExactly("/v1/connected", "/livez", "/v1/progress", "/v1/shared");
        }
        assertThat(addedSeeds()).isEmpty();
        assertThat(printed(out)).contains("was not changed", "the setting relay is repair here, but auto");
    }

    @Test
    void returningHostAsksForItsSubnetAgain() throws Exception {
        String[] flags = {"--node-name=b", "--state-dir=" + file("b/state")};
        assertThat(run(invite(MESH), "join", "b", flags)).isZero();
        NodeStateFile state = new NodeStateFile(file("b/state"), new NodeName("b"));
        state.keep(1, 1, List.of(Prefix.parse("10.50.2.0/24")));
        Files.createFile(file("b/state/view"));
        Files.createFile(file("b/state/nodes"));
        rotate("a");
        assertThat(run(invite(MESH), "join", "b", flags)).isZero();
        assertThat(state.subnets()).hasToString("[10.50.2.0/24]");
        assertThat(state.seniority(state.subnets())).isZero();
        assertThat(file("b/state/nodes")).doesNotExist();
    }

    @Test
    void cloneOfTheFirstHostLosesItsRank() throws Exception {
        assertThat(join("b", invite(MESH), "--node-name=b")).isZero();
        List<Prefix> subnets = List.of(Prefix.parse("10.50.2.0/24"));
        NodeStateFile state = new NodeStateFile(file("b/state"), new NodeName("b"));
        state.keep(1, 1, subnets);
        assertThat(join("b", invite(MESH + "seed=172.16.0.9\n"))).isZero();
        assertThat(state.seniority(subnets)).isZero();
    }

    @Test
    void onlyAGrantThatDoesNotWorkIsReplaced() throws Exception {
        statusPage = JOINED;
        String authority = file("authority").toString();
        assertThat(run("", "authority", "", "init", authority)).isZero();
        String mesh = MESH + "authority=" + authority + "/authority.pub\n";
        String[] ofB = {"--authority", authority, "--node-name=b", "--node-ip=172.16.0.7", "--subnet=10.50.2.0/24"};
        String old = invite(mesh, ofB);
        String foreign = invite(mesh, "--authority", authority, "--node-name=c", "--node-ip=172.16.0.7");
        assertThat(old).contains("private node key, which no rotation changes");
        assertThat(join("b", invite(mesh, ofB), "--node-ip=172.16.0.7")).isZero();
        String grant = Files.readString(file("b/grant"));

        assertThat(join("b", old, "--node-ip=172.16.0.7")).isZero();
        Files.delete(file("b/state/node-key"));
        assertThat(join("b", foreign, "--node-ip=172.16.0.7")).isZero();
        assertThat(file("b/grant")).hasContent(grant);
        assertThat(join("b", old, "--node-ip=172.16.0.7")).isZero();
        assertThat(file("b/grant")).content().isNotEqualTo(grant);

        environment.put("IN_ONLINK_IMAGE", "1");
        assertThat(join("c", foreign, "--node-ip=172.16.0.7"))
                .as("in a container without the volume")
                .isEqualTo(78);
        assertThat(printed(err)).contains("lacks the volume of the agent");
        assertThat(file("c")).doesNotExist();
    }

    @Test
    void statusSaysWhyNoAgentRuns() throws Exception {
        assertThat(join("b", invite(MESH), "--node-name=b")).isZero();
        new FactsFile(StateDirectory.of(file("b/state"))).write(FactsFile.Fact.ALONE, List.of("no answer from a"));
        assertThat(run("", "status", "b")).isEqualTo(69);
        assertThat(printed(err)).contains("in the last run of the agent, there was no answer from a\n");

        NodeKey key = NodeKeyFile.readOrCreate(StateDirectory.of(file("b/state")), "b")
                .key();
        ListFile<Removal> removals = ListFile.removed(StateDirectory.of(file("b/state")));
        removals.keep(List.of(Removal.parse("b 172.16.0.7 " + key + " NO 0 -")));
        assertThat(run("", "status", "b")).isEqualTo(69);
        assertThat(printed(err)).contains("this host was removed from the mesh; to bring it back, run 'onlink invite");

        Files.writeString(file("b/onlink.yaml"), "mtu: large\n", StandardOpenOption.APPEND);
        assertThat(run("", "status", "b")).isEqualTo(69);
        assertThat(printed(err)).contains("the settings file has a mistake: mtu: ");
    }

    @Test
    void damagedFirstPartOfAnInvitationIsRefused() throws Exception {
        rotate("a");
        assertThat(join("b", invite(MESH).replace("retired=6", "retired=7"))).isEqualTo(78);
        assertThat(printed(err)).contains("damaged on its way");
    }

    @Test
    void keySaveWritesTheKeysThatCount() throws Exception {
        assertThat(join("b", invite(MESH))).isZero();
        rotate("b");
        assertThat(run("", "key", "b", "save")).as(printed(err)).isZero();
        assertThat(file("b/key")).hasContent(OTHER_KEY + "\n");
        assertThat(permissions("b/key")).isEqualTo("rw-------");
    }

    @Test
    void joinKeepsOtherSettings() throws Exception {
        String invitation = invite(MESH);
        Files.createDirectories(file("b"));
        Files.writeString(file("b/onlink.yaml"), "subnet: 10.42.1.0/24\n");
        String command = "onlink reset --config " + file("b/onlink.yaml");
        assertThat(join("b", invitation)).isEqualTo(78);
        assertThat(printed(err))
                .startsWith("onlink: this host already has settings. ")
                .endsWith(command + "\n");
        err.reset();
        Files.writeString(file("b/key"), OTHER_KEY);
        assertThat(join("b", invitation)).isEqualTo(78);
        assertThat(printed(err))
                .startsWith(
                        "onlink: the invitation has the key 630dcd29, but this host has settings for another mesh, with the key ")
                .endsWith(command + "\n");
        assertThat(file("b/onlink.yaml")).hasContent("subnet: 10.42.1.0/24\n");
        assertThat(file("b/key")).hasContent(OTHER_KEY);
    }

    @Test
    void invitationIsNoArgument() throws Exception {
        String[] words = invite(MESH).lines().reduce("", (a, b) -> b).split(" ", -1);
        assertThat(run("", "join", "b", words[0])).isEqualTo(64);
        assertThat(printed(err)).startsWith("onlink: an invitation is secret, ").doesNotContain("key-file=");
        assertThat(file("b")).doesNotExist();
    }

    @Test
    void joinWithAnAddressNamesBothWaysIn() {
        assertThat(run("", "join", "b", "192.0.2.1")).isEqualTo(78);
        assertThat(printed(err))
                .contains("ssh root@MEMBER onlink invite | onlink join\n", "onlink agent --seed MEMBER\n");
        assertThat(file("b")).doesNotExist();
    }

    @Test
    void badInputChangesNothing() {
        assertThat(join("b", "")).isEqualTo(78);
        assertThat(join("b", "hello")).isEqualTo(78);
        assertThat(printed(err).lines())
                .containsExactly(
                        "onlink: there is no input; 'onlink invite' on a host of the mesh prints one",
                        "onlink: the input is not an invitation; 'onlink invite' on a host of the mesh prints one");
        assertThat(file("b")).doesNotExist();
    }

    @Test
    void agentWithOtherSettingsIsNotReplaced() throws Exception {
        String invitation = invite(MESH);
        Files.createDirectories(file("b"));
        try (OneAnswer agent = new OneAnswer(file("b"), "HTTP/1.1 200 OK\r\n\r\nalive\n")) {
            assertThat(join("b", invitation)).isEqualTo(69);
            assertThat(agent.request()).startsWith("GET /livez");
        }
        assertThat(printed(err))
                .startsWith("onlink: an agent with other settings is running on this host, and 'onlink set'")
                .contains("to stop the agent, ")
                .doesNotContain("leave");
        assertThat(file("b/onlink.yaml")).doesNotExist();
    }

    @Test
    void inviteNeedsAnAgent() {
        assertThat(run("", "invite", "a")).isEqualTo(69);
        assertThat(printed(err))
                .startsWith("onlink: no agent is running at " + file("a") + "; this host has no settings yet");
    }

    @Test
    void invitationContainsAGrant() throws Exception {
        statusPage = JOINED;
        String authority = file("authority").toString();
        assertThat(run("", "authority", "", "init", authority)).isZero();
        String mesh = MESH + "authority=" + authority + "/authority.pub\n";
        String[] host = {"--authority", authority, "--node-name=b", "--node-ip=172.16.0.7", "--subnet=10.50.2.0/24"};
        String invitation = invite(mesh, host);
        assertThat(join("b", invitation, "--node-ip=172.16.0.7"))
                .as(printed(err))
                .isZero();
        assertThat(file("b/onlink.yaml")).content().contains("\nnode-name: b\n", "\ngrant: " + file("b/grant") + "\n");
        assertThat(file("b/authority.pub")).hasSameTextualContentAs(file("authority/authority.pub"));
        out.reset();
        assertThat(run(
                        "",
                        "authority",
                        "",
                        "show",
                        file("b/grant").toString(),
                        "--authority",
                        authority + "/authority.pub"))
                .isZero();
        assertThat(printed(out))
                .startsWith("node    b\nnode-ip 172.16.0.7\nnode-ip "
                        + Placeholder.of(NodeKeyFile.read(file("b/state"), "b")
                                .orElseThrow()
                                .key()) + "\nsubnet  10.50.2.0/24\n")
                .contains("\nnode-key "
                        + NodeKeyFile.read(file("b/state"), "b")
                                .orElseThrow()
                                .key()
                                .fingerprint());

        assertThat(invite(mesh)).isEmpty();
        assertThat(invite(mesh, "--authority", authority)).isEmpty();
        String other = file("other").toString();
        assertThat(run("", "authority", "", "init", other)).isZero();
        host[1] = other;
        assertThat(invite(mesh, host)).isEmpty();
        assertThat(printed(err))
                .contains("hosts need a grant in this mesh", "onlink: " + other + " is not the authority of this mesh");
    }

    @ParameterizedTest
    @CsvSource({
        "a/authority, 172.16.0.1, true, this host has a new grant",
        "other, 172.16.0.1, true, not signed by this mesh's authority",
        "a/authority, 172.16.0.7, true, does not fit this host",
        "a/authority, 172.16.0.1, false, for another node key"
    })
    void renewalMustFitTheHost(String signer, String address, boolean ownKey, String expected) throws Exception {
        assertThat(init("--grants", "--node-name=a")).as(printed(err)).isZero();
        assertThat(run("", "authority", "", "init", file("other").toString())).isZero();
        NodeKeyPair key = ownKey
                ? NodeKeyFile.read(file("a/state"), "a").orElseThrow()
                : NodeKeyPair.generate(new SplittableRandom(1));
        AuthorityDirectory authority = new AuthorityDirectory(file(signer));
        String grant = authority.sign(
                new Grant(
                        "a",
                        List.of(Ipv4.parse(address)),
                        List.of(Prefix.parse("10.50.0.0/23")),
                        Optional.of(key.key().fingerprint())),
                Optional.empty());
        String renewal = new Invitation(
                        List.of("overlay-cidr=10.50.0.0/16"),
                        Map.of(
                                Setting.KEY_FILE,
                                Files.readString(file("a/key")),
                                Setting.AUTHORITY,
                                authority.publicKey(),
                                Setting.GRANT,
                                grant))
                .text();

        int status = run(renewal, "join", "a");

        assertThat(printed(out) + printed(err)).contains(expected);
        assertThat(Files.readString(file("a/grant")).equals(grant)).isEqualTo(status == 0);
        assertThat(join("b", renewal)).isEqualTo(78);
        assertThat(printed(err)).contains("only renews the grant of a member");
    }

    @Test
    @Tag("netns")
    void hostAtAnotherAddressThanItsGrantWritesNothing() throws Exception {
        assertThat(init("--grants")).as(printed(err)).isZero();
        AuthorityDirectory authority = new AuthorityDirectory(file("a/authority"));
        String grant = authority.sign(
                new Grant(
                        "b",
                        List.of(Ipv4.parse("203.0.113.7")),
                        List.of(Prefix.parse("10.50.2.0/24")),
                        Optional.empty()),
                Optional.empty());
        String invitation = new Invitation(
                        List.of("overlay-cidr=10.50.0.0/16", "node-name=b", "seed=172.16.0.1"),
                        Map.of(Setting.KEY_FILE, KEY, Setting.AUTHORITY, authority.publicKey(), Setting.GRANT, grant))
                .text();

        Namespace.inside(() -> {
            Namespace.feed("ip -batch -", "link add lan up type bridge\naddress add 172.16.0.9/24 dev lan\n");
            assertThat(join("b", invitation)).isEqualTo(78);
        });

        assertThat(printed(err)).contains("the grant is for [203.0.113.7]", "--node-ip 172.16.0.9");
        assertThat(file("b/onlink.yaml")).doesNotExist();
    }

    @Test
    void nameThatDiffersOnlyInCaseIsRefusedWithoutGrantsToo() throws Exception {
        assertThat(invite(MESH, "--node-name=A")).isEmpty();
        assertThat(printed(err)).contains("differs from the host a only in case");
    }

    @Test
    void authorityOfAnEarlierMeshIsNotUsed() throws Exception {
        assertThat(init("--grants")).as(printed(err)).isZero();
        for (String name : List.of("onlink.yaml", "authority.pub", "grant")) {
            Files.delete(file("a/" + name));
        }
        Files.move(file("a/state"), file("earlier"));

        assertThat(init("--grants")).isEqualTo(78);
        assertThat(init()).isZero();
        assertThat(init("--grants")).isEqualTo(78);
        assertThat(printed(err).lines())
                .filteredOn(line -> line.contains("belongs to an earlier mesh"))
                .hasSize(2);
        assertThat(invite(MESH, "--node-name=x")).contains("node-name=x");
    }

    @ParameterizedTest
    @CsvSource({
        "web-*, ''",
        "web-*, 2001:db8::1 1 ::1 22",
        "*, 192.0.2.9 1 192.0.2.1 22",
        "web-* 192.0.2.7, 192.0.2.9 1 192.0.2.1 22",
        "web-* --renew, 192.0.2.9 1 192.0.2.1 22"
    })
    void groupTakesOnlyTheAddressOfItsConnection(String arguments, String connection) throws Exception {
        assertThat(init("--grants")).as(printed(err)).isZero();
        environment.put("SSH_CONNECTION", connection);

        assertThat(invite(MESH + "authority=" + file("a/authority.pub") + "\n", arguments.split(" ", -1)))
                .isEmpty();
        assertThat(printed(err)).contains("is for the forced command");
    }

    @Test
    void invitationCarriesTheHostsOfServices() throws Exception {
        assertThat(join("b", invite(MESH + "service-hosts=*@db-*\nservice-hosts=ca@ops\n")))
                .as(printed(err))
                .isZero();

        assertThat(file("b/onlink.yaml")).content().contains("*@db-*", "ca@ops");
    }

    @ParameterizedTest
    @CsvSource({
        "--grants, b, a grant is for one address",
        "--grants, b 192.0.2.2, does not know the members yet",
        "--http=off, b 192.0.2.2, has no authority"
    })
    void noGrantIsSignedWithoutTheFactsForIt(String flag, String arguments, String reason) throws Exception {
        assertThat(init(flag)).as(printed(err)).isZero();

        assertThat(invite(
                        MESH + (flag.equals("--grants") ? "authority=" + file("a/authority.pub") + "\n" : ""),
                        arguments.split(" ", -1)))
                .isEmpty();
        assertThat(printed(err)).contains(reason);
    }

    @Test
    void meshNeverGetsASecondAuthority() throws Exception {
        assertThat(init("--grants", "--authority=/other.pub", "--grant=/other")).isEqualTo(78);
        assertThat(printed(err)).contains("--grants creates the authority");
        assertThat(init("--grants")).as(printed(err)).isZero();
        Files.move(file("a/authority"), file("lost"));

        assertThat(init("--grants")).isEqualTo(78);
        assertThat(printed(err)).contains("has an authority already");
        assertThat(file("a/authority")).doesNotExist();
    }

    @Test
    void newHostWaitsUntilTheMeshChecksGrants() throws Exception {
        assertThat(init("--grants")).as(printed(err)).isZero();

        assertThat(invite(MESH, "b", "192.0.2.2")).isEmpty();
        assertThat(printed(err)).contains("does not check grants yet");
    }

    private int init(String... more) {
        List<String> flags = new ArrayList<>(List.of("--node-ip=172.16.0.1", "--subnet=10.50.1.0/24"));
        flags.add("--overlay-cidr=10.50.0.0/16");
        if (Stream.of(more).noneMatch(flag -> flag.startsWith("--state-dir"))) {
            flags.add("--state-dir=" + file("a/state"));
        }
        flags.addAll(List.of(more));
        return run("", "init", "a", flags.toArray(String[]::new));
    }

    /** What {@code onlink invite} prints on host a, whose agent answers with these lines. */
    private String invite(String mesh, String... flags) throws Exception {
        Files.createDirectories(file("a"));
        Files.writeString(file("a/key"), "# made by a test\n" + KEY + "\n");
        String answer = mesh + Setting.KEY_FILE.key() + "=" + file("a/key") + "\n";
        out.reset();
        String ok = "HTTP/1.1 200 OK\r\n\r\n";
        String settings = Stream.of(
                        "node-name=a",
                        "node-ip=172.16.0.1",
                        "subnet=10.50.1.0/24",
                        "overlay-cidr=10.50.0.0/16",
                        "key-file=" + file("a/key"),
                        "state-dir=" + file("a/state"))
                .map(setting -> "\n" + setting.replace("=", "\tfile\t"))
                .collect(Collectors.joining());

        try (OneAnswer agent = new OneAnswer(
                file("a"), ok + answer, ok + "\n" + file("a/state"), ok + settings, ok + statusPage, ok, ok)) {
            int status = run("", "invite", "a", flags);
            assertThat(agent.request()).startsWith("GET /v1/mesh ");
            assertThat(status == 0).isEqualTo(out.size() > 0);
        }
        Files.delete(file("a/onlink.sock"));
        return printed(out);
    }

    private int join(String host, String invitation, String... flags) {
        List<String> all = new ArrayList<>(List.of("--subnet", "10.50.2.0/24"));
        all.addAll(List.of(flags));
        all.add("--state-dir=" + file(host + "/state"));
        return run(invitation, "join", host, all.toArray(String[]::new));
    }

    /** Runs a command with the files of a host; an empty host has none. */
    private int run(String input, String command, String host, String... flags) {
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(List.of(flags));
        if (!host.isEmpty()) {
            words.addAll(List.of("--run-dir", file(host).toString()));
            words.addAll(
                    command.matches("config|invite|status")
                            ? List.of()
                            : List.of("--key-file", file(host + "/key").toString()));
        }
        environment.put("ONLINK_CONFIG", file(host + "/onlink.yaml").toString());
        return new OnlinkCommand(CommandTable.root(config -> 0, HEALTHY), streams(input))
                .run(words.toArray(String[]::new), environment);
    }

    private Streams streams(String input) {
        return new Streams(
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                false);
    }

    private Path file(String name) {
        return work.resolve(name);
    }

    private String permissions(String name) throws Exception {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file(name)));
    }

    private static String printed(ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
