package io.onlink.feature.grants.command.token;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.error.ExitException;
import io.onlink.command.system.Programs;
import io.onlink.feature.grants.TokenSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class UserDataTest {
    private static final SshKey KEY = new SshKey("ssh-ed25519", "AAAA");
    private static final UserData DATA =
            UserData.create(TokenSummary.parse("63c1dd95 web-* never"), KEY, "PRIVATE\nKEY\n", inviter("a", 1));

    @TempDir
    Path root;

    private static UserData.Inviter inviter(String name, int number) {
        return new UserData.Inviter(name, "192.0.2." + number, 22, new SshKey("ssh-ed25519", "HOST" + number));
    }

    /** Writes the files of the user data as cloud-init does, but below the test's directory. */
    private void writeFiles(UserData data) throws IOException {
        String text = data.text().replace("/var/lib", root.toString());
        Map<?, ?> yaml = (Map<?, ?>) new Load(LoadSettings.builder().build()).loadFromString(text);
        Files.createDirectories(root.resolve("onlink-join"));
        for (Object entry : (List<?>) yaml.get("write_files")) {
            Map<?, ?> file = (Map<?, ?>) entry;
            Files.writeString(Path.of((String) file.get("path")), (String) file.get("content"));
        }
    }

    /** Runs a script with shell functions in place of ssh, onlink, sleep and sync, so it sends nothing. */
    private Programs.Result run(String script, String ssh, String onlink) {
        return Programs.shell("ssh() { " + ssh + "; }; onlink() { " + onlink
                + "; }; sleep() { echo \"slept $1\"; }; sync() { :; }; . " + root.resolve(script));
    }

    @Test
    void additionsKeepTheirSpecialCharacters() throws ExitException {
        String text = DATA.text() + "# caf\u00e9\u00a0\u200d\n";
        assertThat(UserData.read(text.getBytes(UTF_8)).text()).isEqualTo(text);
    }

    @Test
    void wrongEncodingIsNamed() {
        assertThatThrownBy(() -> UserData.read(DATA.text().getBytes(UTF_16LE)))
                .isInstanceOf(ExitException.class)
                .hasMessageContaining("UTF-16 without a byte-order mark");
        assertThatThrownBy(() -> UserData.read((DATA.text() + "# caf\u00e9\n").getBytes(ISO_8859_1)))
                .hasMessage("the user data has a character that is not UTF-8; save it as UTF-8");
    }

    @Test
    void hostTriesForFifteenMinutesAndAgainAfterABoot() throws IOException {
        writeFiles(DATA.with(inviter("b", 2)));

        Programs.Result first = run("onlink-join/join", "echo half an answer; return 255", "true");

        assertThat(first.status()).isOne();
        assertThat(first.output().lines().filter("slept 10"::equals)).hasSize(90);
        assertThat(root.resolve("onlink-join/key")).hasContent("PRIVATE\nKEY\n");

        Programs.Result second = run("cloud/scripts/per-boot/onlink-join", "grep HOST2 known_hosts", "echo $*; cat");

        assertThat(second.output()).endsWith("join --ephemeral --open-firewall\ninviter ssh-ed25519 HOST2");
        assertThat(second.status()).isZero();
        assertThat(root.resolve("onlink-join")).doesNotExist();
        assertThat(root.resolve("cloud/scripts/per-boot")).isEmptyDirectory();
    }

    @Test
    void failedJoinIsRepeatedWhenTheInviterGivesNoSecondGrant() throws IOException {
        writeFiles(DATA);

        Programs.Result result = run("onlink-join/join", "mkdir asked && echo grant", "! mkdir failed && cat");

        assertThat(result.output()).contains("slept").endsWith("grant");
        assertThat(result.status()).isZero();
    }

    /** Runs the step of onlink-join.service, with stand-ins as {@link #run} has them. */
    private Programs.Result runEarly(String ssh, String systemctl) {
        return Programs.shell("ssh() { " + ssh + "; }; onlink() { echo joined; }; sync() { :; };"
                + " systemctl() { " + systemctl + "; }; set -- join-early " + root.resolve("onlink-join/join") + " "
                + root.resolve("cloud-config.txt")
                + "; . src/main/launcher/onlink-units");
    }

    @Test
    void earlyJoinLeavesTheCommandsOfTheUserToCloudInit() throws Exception {
        writeFiles(UserData.parse(DATA.text().replace("follow here.\n", "follow here.\n      echo application\n")));

        Programs.Result early = runEarly("echo grant", "false");

        assertThat(early.status()).isZero();
        assertThat(early.output()).endsWith("joined");
        assertThat(root.resolve("cloud/scripts/per-boot")).isEmptyDirectory();
        assertThat(run("onlink-join/join", "return 255", "cat"))
                .isEqualTo(new Programs.Result(0, "grant\napplication"));
        assertThat(root.resolve("onlink-join")).doesNotExist();
    }

    /** cloud-init has written the user data to a file in this layout. A job is that of a unit that waits. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            runcmd:,- JOIN,- later                | ''  | true
            packages:,- dnsmasq,runcmd:,- JOIN    | ''  | false
            runcmd:,- hostname web,- JOIN         | ''  | false
            packages:,- dnsmasq,runcmd:,- JOIN    | job | true
            """)
    void preparationsComeFirstUnlessTheBootWaitsForTheSubnet(String lines, String job, boolean early) throws Exception {
        writeFiles(DATA);
        Files.writeString(
                root.resolve("cloud-config.txt"), lines.replace(',', '\n').replace("JOIN", root + "/onlink-join/join"));

        Programs.Result result = runEarly("echo grant", "echo " + job);

        assertThat(result.status()).isZero();
        assertThat(result.output().endsWith("joined")).isEqualTo(early);
    }

    @Test
    void failedEarlyJoinDoesNotDelayCloudInit() throws Exception {
        writeFiles(DATA);

        assertThat(runEarly("return 255", "true"))
                .isEqualTo(new Programs.Result(0, "onlink-join: asking a at 192.0.2.1 for an invitation"));
    }

    @Test
    void furtherInviterKeepsTheAdditionsOfTheUser() throws Exception {
        String own = "  - docker compose up -d # caf\u00e9\n";
        UserData saved = UserData.read(("\uFEFF" + (DATA.text() + own).replace("\n", "\r\n")).getBytes(UTF_16LE));

        UserData both = saved.with(inviter("b", 2)).with(inviter("a", 3));

        writeFiles(both);
        assertThat(root.resolve("onlink-join/inviters"))
                .hasContent("a 192.0.2.3 22 ssh-ed25519 HOST3\nb 192.0.2.2 22 ssh-ed25519 HOST2\n");
        assertThat(both.text()).startsWith("#cloud-config\n").endsWith(own);
        assertThat(both.token()).isEqualTo(DATA.token());
        assertThat(both.publicKey()).isEqualTo(KEY);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            web-*          | a",pty*
            never          | 2030",pty
            AAAA           | AAAA,x
            onlink-token-1 | onlink-token-2
            """)
    void changedHeadReachesNoAuthorizedKeys(String word, String replacement) {
        assertThatThrownBy(() -> UserData.parse(DATA.text().replace(word, replacement)))
                .hasMessageContaining("give it the output of 'onlink token create'");
    }
}
