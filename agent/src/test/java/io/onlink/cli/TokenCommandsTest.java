package io.onlink.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.cli.FakeAgent.Result;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import io.onlink.feature.grants.TokenReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** These tests run commands against an {@code authorized_keys} file. The lab has the commands that need an sshd. */
class TokenCommandsTest {
    private static final String WEB = "63c1dd95";
    private static final String JOB = "4a8d8134";

    private final String realHome = System.getProperty("user.home");
    private Path home;
    private Path keys;
    private FakeAgent mesh;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        home = directory;
        keys = Files.createDirectory(home.resolve(".ssh")).resolve("authorized_keys");
        System.setProperty("user.home", home.toString());
        mesh = new FakeAgent(directory);
    }

    @AfterEach
    void stop() throws IOException {
        System.setProperty("user.home", realHome);
        mesh.close();
    }

    /** Returns a line as people wrote it by hand. The key AAAA has the ID {@link #WEB}, and BBBB has {@link #JOB}. */
    private String token(String group, String key, int year) {
        return "restrict,expiry-time=\"" + year + "06011200\",command=\"onlink invite " + group + " --config "
                + home.resolve("onlink.yaml") + "\" ssh-ed25519 " + key + " onlink-join\n";
    }

    private TokenReport agentAt(String day) {
        return new TokenReport(home.resolve("state"), InstantSource.fixed(Instant.parse(day + "T12:00:00Z")));
    }

    private List<String> notesAt(String day) {
        NodeStatus.Builder status =
                new NodeStatus.Builder(new NodeStatus.Self("a", Ipv4.ANY, List.of(), "", "off"), true);
        agentAt(day).describe(status);
        return status.build().causes().stream().map(Problem::text).toList();
    }

    @ParameterizedTest
    @CsvSource({WEB, "web-*"})
    void revocationKeepsEveryOtherByteAndTheLink(String word) throws IOException {
        String before = "# caf\u00e9\r\n\nssh-rsa CCCC command=\"onlink invite\"\n#" + token("'web-*'", "AAAA", 2999)
                + "command=\"onlink invite 'web-*' --config /srv/other.yaml\" ssh-ed25519 DDDD\n";
        String after = token("'job-*'", "BBBB", 2999) + "ssh-ed25519 EEEE without a line break";
        Path real =
                Files.writeString(home.resolve("real"), before + token("'web-*'", "AAAA", 2999) + after, ISO_8859_1);
        Files.setPosixFilePermissions(real, PosixFilePermissions.fromString("rw-r-----"));
        Files.createSymbolicLink(keys, real);

        assertThat(mesh.run("token revoke " + word).out()).startsWith("Revoked the join token " + WEB + " for web-*.");

        String comment = "# onlink-token-1 revoked " + WEB + " web-* without-id";
        int padding = token("'web-*'", "AAAA", 2999).length() - comment.length() - 1;
        assertThat(Files.readString(real, ISO_8859_1)).isEqualTo(before + comment + " ".repeat(padding) + "\n" + after);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(real)))
                .isEqualTo("rw-r-----");
        assertThat(keys).isSymbolicLink();
        assertThat(mesh.run("token revoke " + word).status()).isZero();
        assertThat(mesh.run("token revoke " + word.substring(1)).status()).isOne();
    }

    /** Returns a line whose command passes its ID, as {@code token create} writes it. */
    private String tokenWithId(String key, String id, int year) {
        return token("'web-*'", key, year).replace("onlink invite", "env JOIN_TOKEN_ID=" + id + " onlink invite");
    }

    /** Runs the forced command for the group web-* on a connection that sshd has already accepted. */
    private Result overOpenConnection(String id) {
        return mesh.run("invite web-*", Map.of("JOIN_TOKEN_ID", id, "SSH_CONNECTION", "192.0.2.9 4000 192.0.2.1 22"));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            63c1dd95, token revoke 63c1dd95
            63c1dd95, remove web-* --yes
            63c1dd95, expiry
            63c1dd95, deletion by hand
            '',       token revoke 63c1dd95
            '',       remove web-* --yes
            '',       expiry
            """)
    void endedTokenGetsNoInvitationOverAnOpenConnection(String id, String end) throws IOException {
        String line = id.isEmpty() ? token("'web-*'", "AAAA", 2999) : tokenWithId("AAAA", id, 2999);
        String successor = tokenWithId("BBBB", JOB, 2999);
        Files.writeString(keys, line + successor);
        assertThat(overOpenConnection(id).status()).isZero();

        switch (end) {
            case "expiry" -> Files.writeString(keys, line.replace("=\"2999", "=\"2020") + successor);
            case "deletion by hand" -> Files.writeString(keys, successor);
            default -> assertThat(mesh.run(end).out()).contains("Revoked").doesNotContain("still open");
        }
        String list = Files.readString(mesh.authority.resolve("grants"));
        Result refused = overOpenConnection(id);

        assertThat(refused.status()).isEqualTo(77);
        assertThat(refused.out()).isEmpty();
        assertThat(refused.err()).contains("revoked or expired");
        assertThat(mesh.authority.resolve("grants")).hasContent(list);
        assertThat(overOpenConnection(JOB).status()).isEqualTo(end.startsWith("remove") ? 77 : 0);
    }

    @ParameterizedTest
    @CsvSource({"--yes", "--keep-key"})
    void removedGroupGetsNoInvitationByAnyLine(String flag) throws IOException {
        assertThat(overOpenConnection("").status()).isZero();
        mesh.run("remove web-* " + flag);

        assertThat(overOpenConnection(""))
                .extracting(Result::status, Result::out)
                .containsExactly(77, "");
        Files.writeString(keys, token("'web-*'", "AAAA", 2999));
        assertThat(mesh.run("token list").out()).contains("its group was removed");

        mesh.listGroup("web-*");
        assertThat(overOpenConnection("").status()).isZero();
    }

    @Test
    void revocationSparesATokenInAnotherFile() throws IOException {
        Files.writeString(keys, tokenWithId("AAAA", WEB, 2999));

        mesh.run("token revoke " + WEB);

        assertThat(overOpenConnection("").status()).isZero();
    }

    @Test
    void tokenThatIsRevokedWhileItsCommandRunsGetsNoInvitation() throws IOException {
        Files.writeString(keys, tokenWithId("AAAA", WEB, 2999));
        mesh.beforeAnswer =
                () -> assertThat(!Files.exists(keys) || keys.toFile().delete()).isTrue();

        assertThat(overOpenConnection(WEB))
                .extracting(Result::status, Result::out)
                .containsExactly(77, "");
    }

    @ParameterizedTest
    @CsvSource({"''", "web-*"})
    void revocationSaysHowToEndConnectionsThatItCannotRefuse(String group) throws IOException {
        Files.writeString(keys, token(group, "AAAA", 2999) + token(group, "BBBB", 2999));

        assertThat(mesh.run("token revoke " + WEB).out())
                .contains("still open with the join token " + WEB, "run: pkill -f '^sshd(-session)?: root\\b'");
    }

    @Test
    void handMadeTokenIsUncheckedWhichIsNoProblem() throws IOException {
        Files.writeString(keys, token("'web-*'", "AAAA", 2999));

        assertThat(mesh.run("token list").out()).endsWith("2999-06-01  unchecked\n");
        assertThat(mesh.run("token list --json").out())
                .containsPattern("\"problem\": ?\"\", ?\"state\": ?\"unchecked\"");
    }

    @Test
    void listSaysWhyATokenDoesNotWork() throws IOException {
        Files.writeString(keys, token("'web-*'", "AAAA", 2020) + token("", "BBBB", 2999));

        assertThat(mesh.run("token list").out()).isEqualTo("""
                ID        GROUP  EXPIRES     STATE
                63c1dd95  web-*  2020-06-01  expired on 2020-06-01
                4a8d8134  -      2999-06-01  does not work, because it was made for a mesh without grants
                """);
        Files.move(mesh.authority, home.resolve("moved"));
        assertThat(mesh.run("token list --json").out()).contains("this host does not have the authority");
    }

    @Test
    void statusNotesAHandMadeTokenFromItsLastWeekUntilItIsDeleted() throws IOException {
        Files.writeString(keys, token("'web-*'", "AAAA", 2999));
        mesh.run("status");

        assertThat(notesAt("2999-05-24")).isEmpty();
        assertThat(notesAt("2999-05-26")).containsExactly("the join token " + WEB + " for web-* expires on 2999-06-01");
        assertThat(notesAt("2999-06-03")).containsExactly("the join token " + WEB + " for web-* expired on 2999-06-01");
        assertThat(agentAt("2999-05-26").addTo(Map.of())).isEqualTo(Map.of(Report.TOKENS, WEB + " web-*"));
        assertThat(agentAt("2999-06-03").addTo(Map.of())).isEmpty();

        Files.writeString(keys, "");
        mesh.run("status");
        assertThat(notesAt("2999-06-03")).isEmpty();
    }

    @Test
    void removalNamesTheUnexpiredTokensOfAllMembers() throws IOException {
        Files.writeString(keys, token("'web-*'", "AAAA", 2999) + token("'job-*'", "BBBB", 2020));
        mesh.otherHosts = "c\t192.0.2.3\tjoin tokens=0badcafe db-*,$(reboot) x*\n";
        mesh.run("invite b 192.0.2.2");

        assertThat(mesh.run("remove b --yes").out())
                .contains("to revoke it: onlink token revoke " + WEB)
                .contains("run on c: onlink token revoke 0badcafe", "run on c: onlink token list")
                .contains("end the connections there", "pkill")
                .doesNotContain(JOB, "reboot");
    }

    @Test
    void revocationNamesTheMembersThatItCannotAsk() throws IOException {
        Files.writeString(keys, token("'web-*'", "AAAA", 2999));
        mesh.otherHosts = "b\nc\t192.0.2.3\tnames=false\n";

        assertThat(mesh.run("token revoke web-*").out()).contains("cannot ask b for tokens");
    }

    @Test
    void listNamesAFullPool() throws IOException {
        Files.writeString(keys, token("'web-*'", "AAAA", 2999));
        Ipv4 address = Ipv4.parse("192.0.2.9");
        Prefix pool = Prefix.parse("10.50.7.0/24");
        NodeKey key = mesh.token("web-* --subnet=" + pool, address)
                .invitation()
                .extras()
                .nodeKey()
                .orElseThrow()
                .key();
        assertThat(mesh.run("token list").out()).doesNotContain("full");

        mesh.members.put("web-0a1b2c3d", new FakeAgent.Member("web-0a1b2c3d", key, address, pool, true, true));

        assertThat(mesh.run("token list").out()).contains("its pool is full");
    }

    @Test
    void removedGroupLosesOnlyItsOwnTokens() throws IOException {
        Files.writeString(keys, token("'web-*'", "AAAA", 2999) + token("'job-*'", "BBBB", 2999));
        mesh.token("job-*", Ipv4.parse("192.0.2.9"));

        assertThat(mesh.run("remove job-* --yes").out()).contains("Revoked the join token " + JOB);
        assertThat(Files.readAllLines(keys))
                .map(String::strip)
                .containsExactly(
                        token("'web-*'", "AAAA", 2999).strip(),
                        "# onlink-token-1 revoked " + JOB + " job-* without-id");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            create                              | give a group, in quotes
            create web                          | give a group, in quotes
            create x";id;*                      | give a group, in quotes
            create web-* --expires 0            | not a number of days
            create web-* --address a;b          | neither an IPv4 address nor a DNS name
            create web-* --authority /srv/a"b   | cannot name /srv/a"b
            add                                 | no second inviter
            revoke                              | give the ID or the group
            """)
    void wrongInputChangesNothing(String words, String message) {
        Result result = mesh.run("token " + words);

        assertThat(result.err()).contains(message);
        assertThat(result.status()).isEqualTo(78);
        assertThat(keys).doesNotExist();
    }
}
