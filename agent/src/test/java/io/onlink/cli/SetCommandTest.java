package io.onlink.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Setting;
import io.onlink.cli.query.StoppedAgent;
import io.onlink.cli.setup.Rollout;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Streams;
import io.onlink.command.client.Answers;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With real files and without an agent. The scenario settings has the rest. */
class SetCommandTest {
    private static final String TEXT = "node-name: a\nsubnet: 10.42.1.0/24\ninsecure: true\n";

    @TempDir
    Path work;

    private final Map<String, String> environment = new HashMap<>();
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
    private final Streams streams = new Streams(InputStream.nullInputStream(), out, out, false);
    private final Command root = CommandTable.root(config -> 0, (config, starts) -> List.of());
    private Path file;

    @BeforeEach
    void writeSettings() throws IOException {
        file = Files.writeString(work.resolve("real.yaml"), TEXT);
        environment.put(
                "ONLINK_CONFIG",
                Files.createSymbolicLink(work.resolve("onlink.yaml"), file).toString());
        environment.put("ONLINK_RUN_DIR", work.toString());
        environment.put("ONLINK_STATE_DIR", work.toString());
    }

    private int run(String line) {
        return new OnlinkCommand(root, streams).run(line.split(" ", -1), environment);
    }

    private String printed() {
        return printed.toString(StandardCharsets.UTF_8);
    }

    @Test
    void subnetThatBecomesFixedKeepsWhatItsWorkloadsUse() throws IOException {
        String auto = "node-name: a\nseed: b\ninsecure: true\noverlay-unreachable: false\n";
        Files.writeString(file, auto);

        assertThat(run("set --force subnet=10.50.7.0/24")).as(printed()).isZero();

        assertThat(file)
                .hasContent(
                        auto + "subnet: 10.50.7.0/24\noverlay-cidr: 10.50.0.0/16\nbridge: mybr0\nmasquerade: true\n");
        assertThat(printed()).doesNotContain("other hosts");

        Files.writeString(file, auto);
        assertThat(run("set --force subnet=10.50.7.0/24 bridge=none"))
                .as(printed())
                .isZero();
        assertThat(file).content().doesNotContain("masquerade");
    }

    @Test
    void unsetUndoesSet() throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));

        assertThat(run("set names=true seed=b,c")).as(printed()).isZero();
        assertThat(file).hasContent(TEXT + "names: true\nseed: [b, c]\n");
        assertThat(printed()).contains("names changes from false to true", "no agent runs", "stored invitations");
        assertThat(run("unset seed names")).isZero();
        assertThat(file).hasContent(TEXT);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-r-----");
        assertThat(work.toFile().list()).containsOnly("real.yaml", "onlink.yaml");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            set --dry-run mtu=1400  | 0  | mtu would change from auto to 1400
            set node-name=a         | 0  | was not changed
            unset mtu               | 0  | was not changed
            set                     | 0  | onlink set names=true
            set mtu=1               | 78 | 68 to 65508
            set mtu 1400            | 78 | is not KEY=VALUE
            set mtu=1400 mtu=1300   | 78 | given twice
            set encrpyt=prefer      | 78 | did you mean encrypt?
            unset encrpyt           | 78 | did you mean encrypt?
            unset subnet            | 78 | subnet: missing
            set mtu=1400 --dryrun   | 78 | dryrun
            set state-dir=/srv      | 78 | environment ONLINK_STATE_DIR overrides the file
            set grant=/nonexistent  | 78 | /nonexistent
            set --dry-run --mtu=1400 | 0 | mtu would change from auto to 1400
            set dns=true            | 1  | only with the systemd service
            set dns=maybe           | 78 | neither true nor false
            set dhcp=true           | 78 | dhcp: needs
            set dns=true node-name=a. | 78 | no DNS name
            set dns=true subnet=fd42::/64 | 78 | needs an IPv4 subnet
            set dns=true kubernetes=true | 78 | its own DNS
            set dns=true dhcp=true bridge=br0 subnet=10.42.1.0/29 | 78 | /28 or larger
            set --dry-run udp=off   | 0  | udp would change from auto to never
            set --dry-run nexthops=False | 0 | nexthops would change from auto to never
            set --dry-run guard=never | 0 | guard would change from auto to off
            set --dry-run probe=never | 0 | probe would change from true to false
            config wireguard --wireguard=off | 0 | never
            config relay --relay=never | 0 | off
            set allow+=a:tcp/80,443 | 78 | its own rule: a:tcp/80,a:tcp/443
            set --dry-run seed=192.0.2.1-3 | 0 | ranges are not supported
            config --seed=192.0.2.1-3 | 0 | ranges are not supported
            set --mtu               | 78 | is not KEY=VALUE
            set mtu+=1400           | 78 | mtu is no list
            set seed-=b             | 0  | was not changed
            set lan-=10.0.0.300/24  | 78 | lan:
            set seed+=              | 78 | seed:
            set subnet-=10.42.1.0/24 | 78 | subnet:
            config encrpyt          | 78 | did you mean encrypt?
            set metrics=true        | 78 | onlink set http=node-ip:5115
            unset                   | 78 | give the key
            get encrypt             | 64 | onlink config
            restart                 | 64 | to restart the agent
            """)
    void fileStaysAsItIs(String line, int status, String text) {
        assertThat(run(line)).as(printed()).isEqualTo(status);
        assertThat(printed()).contains(text);
        assertThat(file).hasContent(TEXT);
    }

    @Test
    void newRuleForAnUnknownHostGetsAWarning() {
        assertThat(run("set access=count allow=any:icmp,*:tcp/22@a,10.0.0.0/8:all"))
                .isZero();
        assertThat(run("set allow+=a:udp/53")).isZero();

        assertThat(printed().lines().filter(line -> line.startsWith("warning")))
                .containsExactly(
                        "warning: allow: no known host matches 'any'; 'onlink members' lists the names, and * stands for all hosts");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            set allow=a:tcp/80,a:udp/53 | allow-=a:udp/53 'allow+=*:icmp,a:tcp/22'
            set --allow=a:tcp/80        | 'allow+=*:icmp,a:tcp/22'
            set allow=none              | 'allow+=*:icmp,a:tcp/22,a:tcp/80'
            unset allow access          | access=count 'allow+=*:icmp,a:tcp/22,a:tcp/80'
            unset allow                 | 'allow+=*:icmp,a:tcp/22,a:tcp/80'
            """, quoteCharacter = '"')
    void droppedRulesAreListedWithTheWayBack(String line, String undo) throws IOException {
        Files.writeString(file, TEXT + "access: count\nallow: ['*:icmp', a:tcp/22, a:tcp/80]\n");

        assertThat(run(line)).as(printed()).isZero();

        assertThat(printed())
                .contains("warning: a loses these rules", ":\n  *:icmp\n  a:tcp/22\n")
                .contains("run on a: onlink set " + undo + "\n");
        assertThat(run("set " + undo.replace("'", ""))).isZero();
        assertThat(forScript("config allow").substring(2).split("[,\\s]+", -1))
                .containsExactlyInAnyOrder("*:icmp", "a:tcp/22", "a:tcp/80");
    }

    @Test
    void wayBackEnforcesTheRulesAgain() throws IOException {
        String rules = "access: enforce\nallow: a:icmp\n";
        Files.writeString(file, TEXT + rules);

        assertThat(run("unset access allow")).isZero();
        assertThat(run(printed().replaceFirst("(?s).*run on a: onlink ([^\n]*).*", "$1")))
                .as(printed())
                .isZero();

        assertThat(file).hasContent(TEXT + rules);
    }

    @ParameterizedTest
    @CsvSource({"set allow-=a:tcp/22", "set allow+=a:icmp", "'set allow=a:22/tcp,a:icmp'", "set mtu=1400"})
    void rulesThatStayOrAreNamedGetNoWarning(String line) throws IOException {
        Files.writeString(file, TEXT + "access: count\nallow: a:tcp/22\n");

        assertThat(run(line)).as(printed()).isZero();

        assertThat(printed()).doesNotContain("warning");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            seed-=b,x          | seed has no x, so it was not removed
            seed+=d seed-=x    | seed has no x, so it was not removed
            allow-=a:tcp/22    | allow has no a:tcp/22, so it was not removed
            """)
    void mistypedValueOfARemovalIsNamed(String words, String note) throws IOException {
        Files.writeString(file, TEXT + "seed: [b, c]\n");

        assertThat(run("set " + words)).as(printed()).isZero();

        assertThat(printed()).contains(note);
    }

    @Test
    void ruleForAServiceGetsNoWarning() {
        assertThat(run("set access=count allow+=a*:tcp/5432@db.onlink")).isZero();

        assertThat(printed()).doesNotContain("warning");
    }

    @Test
    void dnsNameInPlaceOfAHostGetsAWarning() {
        assertThat(run("set access=count allow=db.onlink:icmp,*:tcp/22@a.onlink"))
                .isZero();

        assertThat(printed().lines().filter(line -> line.startsWith("warning")))
                .satisfiesExactly(
                        first -> assertThat(first).contains("no known host matches 'db.onlink'"),
                        second -> assertThat(second)
                                .endsWith("'a.onlink' stands for a service; for the host, write 'a'"));
    }

    @Test
    void sourcePortsWithoutEffectGetAWarning() {
        assertThat(run("set udp-ports=16")).isZero();
        assertThat(run("set udp=always")).isZero();
        assertThat(run("set encrypt=prefer")).isZero();

        assertThat(printed().lines().filter(line -> line.startsWith("warning: udp-ports")))
                .satisfiesExactly(
                        first -> assertThat(first).endsWith("run: onlink set udp=always"),
                        second -> assertThat(second).contains("encryption hides the ports"));
    }

    @Test
    void hostThatIsOffStopsRequire() {
        ListFile<KnownNode> nodes = ListFile.nodes(StateDirectory.of(work));
        nodes.keep(List.of(KnownNode.parse("c 192.0.2.3 - NO 0")));

        assertThat(run("set encrypt=require")).isEqualTo(1);
        assertThat(file).hasContent(TEXT);
        assertThat(run("set encrypt=require --force")).isZero();
        assertThat(file).hasContent(TEXT + "encrypt: require\n");
    }

    @Test
    void mistakeInTheFileCanBeRemoved() throws IOException {
        Files.writeString(file, TEXT + "mut: 1400\n");

        assertThat(run("unset mut")).isZero();
        assertThat(file).hasContent(TEXT);
    }

    @Test
    void podGetsTheCommandForItsDaemonSet() {
        environment.put("ONLINK_KUBERNETES", "true");

        assertThat(run("set encrypt=prefer")).isEqualTo(78);
        assertThat(printed()).endsWith("set env daemonset/onlink ONLINK_ENCRYPT=prefer\n");
    }

    @Test
    void lineForOthersHasOnlyTheirNamesAndAddresses() throws Exception {
        Config config = FreshHost.reader().read(List.of("--encrypt=prefer", "--http=192.0.2.1:5115"), environment);
        Rollout rollout = new Rollout(
                Invocation.parse(
                        root.subcommand("set").orElseThrow(),
                        List.of(),
                        Map.of("SUDO_USER", "admin"),
                        streams,
                        StoppedAgent::problem),
                config,
                List.of());

        rollout.print(
                rollout.meshWide(Stream.of(Setting.ENCRYPT, Setting.HTTP, Setting.NODE_NAME)),
                """
                -oProxyCommand\t192.0.2.2\tencrypt=$(reboot)\tnames=false
                c\t192.0.2.3\tencrypt=prefer\tnames=false
                d\t192.0.2.4\tencrypt=off
                e
                """.lines().map(Answers.OtherHost::parse).toList(),
                List.of());

        assertThat(printed())
                .contains("the settings of e are not known")
                .contains("for host in -oProxyCommand=192.0.2.2 d=192.0.2.4; do")
                .contains(" admin@${host#*=} sudo onlink set --brief encrypt=prefer || ")
                .doesNotContain("reboot");
    }

    @Test
    void reportHidesAKeyInTheWrongPlace() throws IOException {
        String key = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
        Files.writeString(file, TEXT + "key-file: " + key + "\nencrypt: " + key + "\n");

        assertThat(run("report")).isZero();
        assertThat(printed())
                .contains("== versions", "no agent is running", "key-file: '(hidden)'", "== log")
                .doesNotContainIgnoringCase(key.substring(0, 12));
    }

    @Test
    void wrongValueNamesNoLineOfTheFile() {
        assertThat(run("set encrypt=true")).isEqualTo(78);
        assertThat(printed()).contains("encrypt: ").doesNotContain("line");
    }

    @Test
    void hostWithoutSettingsIsSentToInit() throws IOException {
        Files.writeString(file, "# nothing yet\n");
        assertThat(run("set names=true")).isEqualTo(78);
        assertThat(printed()).contains("onlink init");
    }

    @Test
    void containerWithoutTheFileIsSentToItsHost() throws IOException {
        Files.delete(file);
        environment.put("IN_ONLINK_IMAGE", "1");
        assertThat(run("set names=true")).isEqualTo(78);
        assertThat(printed()).contains("edit the file on the host");
    }

    @Test
    void podsDoNotAllGetOneName() {
        environment.put("ONLINK_KUBERNETES", "true");
        assertThat(run("set --force node-name=b")).isEqualTo(78);
        assertThat(printed()).contains("name of its Node").doesNotContain("kubectl");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            seed+=d             | [b, c, d]
            --seed+=d,b         | [b, c, d]
            seed+=b:5114        | [b, c]
            seed-=b:5114        | c
            seed-=b seed+=d     | [c, d]
            seed-=b,c           | none
            --seed d            | d
            """)
    void listGrowsAndShrinks(String words, String list) throws IOException {
        Files.writeString(file, TEXT + "seed: [b, c]\n");

        assertThat(run("set " + words)).as(printed()).isZero();

        assertThat(file).hasContent(TEXT + "seed: " + list + "\n");
    }

    /** The exit status and the standard output. */
    private String forScript(String line) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Streams apart = new Streams(streams.in(), new PrintStream(output, true, StandardCharsets.UTF_8), out, false);
        return new OnlinkCommand(root, apart).run(line.split(" ", -1), environment) + " "
                + output.toString(StandardCharsets.UTF_8).strip();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            set --json mtu=1400           | 0 {"changed":true,"changes":[{"key":"mtu","from":"auto","to":"1400"}]}
            set --json --dry-run mtu=1400 | 0 {"changed":true,"changes":[{"key":"mtu","from":"auto","to":"1400"}]}
            set --json node-name=a        | 0 {"changed":false,"changes":[]}
            unset -o json mtu             | 0 {"changed":false,"changes":[]}
            set --json mtu+=1             | 78 {"changed":false,"error":"set: mtu is no list; give mtu=VALUE"}
            config subnet                 | 0 10.42.1.0/24
            config --json mtu             | 0 {"changed":false,"settings":{"mtu":{"value":"auto","source":"default"}}}
            """)
    void scriptGetsOnlyTheResult(String line, String result) {
        assertThat(forScript(line)).isEqualTo(result);
    }

    @Test
    void refusalTellsAScriptTheSafeFirstStep() {
        ListFile.nodes(StateDirectory.of(work)).keep(List.of(KnownNode.parse("c 192.0.2.3 - NO 0")));

        assertThat(forScript("set --json --force links=per-peer mode=gre key=1"))
                .startsWith("0 ");
        assertThat(forScript("set --json key=2"))
                .startsWith("1 {\"changed\":false,")
                .contains("\"first\":[[\"unset\",\"key\"]]");
        assertThat(forScript("set --json key=2 gossip-port=6000")).contains("\"first\":[]");
    }

    @Test
    void fileFromATemplateGetsANote() throws IOException {
        Files.writeString(file, "# Ansible managed\n" + TEXT);

        assertThat(run("set mtu=1400")).isZero();

        assertThat(printed()).contains("make the same change in its template");
    }
}
