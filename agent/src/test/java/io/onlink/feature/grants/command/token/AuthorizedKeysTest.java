package io.onlink.feature.grants.command.token;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.command.system.Programs;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AuthorizedKeysTest {
    private static final String ADMIN = "ssh-ed25519 BBBB caf\u00e9\r\n";
    private static final String TOKEN = "restrict,command=\"onlink invite\" ssh-ed25519 AAAA onlink-token-1 trial";
    private static final String EMPTIED = "#" + " ".repeat(TOKEN.length() - 1);

    private Path file;
    private AuthorizedKeys keys;

    @BeforeEach
    void chooseFile(@TempDir Path home) {
        file = home.resolve("it's .ssh/authorized_keys");
        keys = new AuthorizedKeys(file, System.err);
    }

    private void write(String text) throws Exception {
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text, ISO_8859_1);
    }

    private void disableToken() throws Exception {
        keys.disable(line -> line.startsWith(TOKEN), AuthorizedKeys.EMPTY_COMMENT);
    }

    @Test
    void firstLineCreatesAPrivateFile() throws Exception {
        keys.add(TOKEN);

        assertThat(file).hasContent(TOKEN);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void newLineDoesNotRunIntoAnUnfinishedOne() throws Exception {
        write("ssh-ed25519 BBBB admin");

        keys.add("token");

        assertThat(Files.readString(file)).isEqualTo("ssh-ed25519 BBBB admin\ntoken\n");
    }

    @Test
    void repeatedTrialsDoNotLengthenTheFile() throws Exception {
        write("#\n" + ADMIN);

        for (int i = 0; i < 3; i++) {
            keys.add(TOKEN);
            assertThat(keys.lines()).containsExactly("#\n", ADMIN, TOKEN + "\n");
            disableToken();
        }

        assertThat(keys.lines()).containsExactly("#\n", ADMIN, EMPTIED + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"command", "purge"})
    void programThatHasTheFileOpenLosesNoLine(String remover) throws Exception {
        write(ADMIN + TOKEN + "\n" + ADMIN + TOKEN + "\n");

        try (OutputStream other = Files.newOutputStream(file, StandardOpenOption.APPEND)) {
            if (remover.equals("command")) {
                disableToken();
            } else {
                assertThat(Programs.shell(keys.undoScript())).isEqualTo(new Programs.Result(0, ""));
            }
            other.write("late\n".getBytes(ISO_8859_1));
        }

        assertThat(keys.lines()).containsExactly(ADMIN, EMPTIED + "\n", ADMIN, EMPTIED + "\n", "late\n");
    }

    @Test
    void purgeKeepsTheRevocationsThatRefuseOpenConnections() throws Exception {
        String revocation = "# onlink-token-1 revoked 63c1dd95 web-* without-id\n";
        write(revocation);

        assertThat(Programs.shell(keys.undoScript()).status()).isZero();

        assertThat(keys.lines()).containsExactly(revocation);
    }

    @Test
    void programThatAppendsMeanwhileLosesNoLine() throws Exception {
        write("");
        CompletableFuture<Programs.Result> other = CompletableFuture.supplyAsync(
                () -> Programs.shell("for i in $(seq 3000); do echo \"key $i\" >>\"" + file + "\"; done"));

        do {
            keys.add(TOKEN);
            disableToken();
        } while (!other.isDone());

        List<String> lines = new ArrayList<>(Files.readAllLines(file));
        lines.remove(EMPTIED);
        assertThat(lines).hasSize(3000).allMatch(line -> line.matches("key [0-9]+"));
    }
}
