package io.onlink.base.crypto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyFileTest {
    private static final String ONE =
            Base64.getEncoder().encodeToString("0123456789abcdef0123456789abcdef".getBytes(UTF_8));
    private static final String TWO =
            Base64.getEncoder().encodeToString("another key of this length, yes!".getBytes(UTF_8));

    @TempDir
    Path directory;

    private Path file(String text, String mode) throws IOException {
        Path file = directory.resolve("key");
        Files.deleteIfExists(file);
        Files.writeString(file, text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    private KeyFile keyFile(String text) throws IOException {
        return new KeyFile(file(text, "rw-------"), null);
    }

    @Test
    void firstKeyEncryptsAndCommentsAreIgnored() throws Exception {
        Keyring keyring =
                keyFile("# new\n" + ONE + "\n\n  " + TWO + "  \r\n# old\n").read();
        assertThat(keyring.keys()).containsExactly(MeshKey.parse(ONE), MeshKey.parse(TWO));
        assertThat(keyring.sealing()).isEqualTo(MeshKey.parse(ONE));
        assertThat(keyring.find(MeshKey.parse(TWO).id())).isEqualTo(MeshKey.parse(TWO));
        assertThat(keyring.find(1)).isNull();
        assertThat(keyring.secret()).isTrue();
    }

    /** As Windows editors and mail programs save it. */
    @Test
    void fileMayHaveAByteOrderMark() throws Exception {
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            KeyFile file = keyFile("");
            Files.write(
                    directory.resolve("key"),
                    ("\ufeff" + ONE + "\u00a0\r\n\u201c" + TWO + "\u201d\r\n").getBytes(charset));
            assertThat(file.read().keys()).containsExactly(MeshKey.parse(ONE), MeshKey.parse(TWO));
        }
    }

    @Test
    void latin1InACommentIsHarmless() throws Exception {
        KeyFile file = keyFile("");
        Files.writeString(directory.resolve("key"), "# caf\u00e9\n" + ONE + "\n", ISO_8859_1);
        assertThat(file.read().keys()).containsExactly(MeshKey.parse(ONE));
    }

    @Test
    void keyAppendedInUtf16IsNamed() throws Exception {
        KeyFile file = keyFile(ONE + "\n");
        Files.writeString(directory.resolve("key"), TWO + "\r\n", UTF_16LE, StandardOpenOption.APPEND);
        assertThatThrownBy(file::read)
                .isInstanceOf(BadKeyFile.class)
                .hasMessageContaining("mixes UTF-8 and UTF-16")
                .hasMessageContaining("onlink keygen");
    }

    @Test
    void newKeysAreOneLineAndUnique() throws Exception {
        String text = MeshKey.newText(new SecureRandom());
        assertThat(text).hasSize(44).isNotEqualTo(MeshKey.newText(new SecureRandom()));
        assertThat(keyFile(text + "\n").read().keys()).containsExactly(MeshKey.parse(text));
    }

    /** The first eight digits of {@code printf %s 0123456789abcdef0123456789abcdef | sha256sum}. */
    @Test
    void printsOnlyFingerprints() throws Exception {
        assertThat(MeshKey.parse(ONE)).hasToString("3eb1bd43");
        assertThat(keyFile(ONE + "\n" + TWO).read())
                .hasToString("[3eb1bd43, " + MeshKey.parse(TWO).fingerprint() + "]");
        assertThat(Keyring.INSECURE.secret()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-r-----", "rw----r--", "rw--w----", "rw-----w-", "rw---x---", "rwxrwxrwx"})
    void rejectsAFileThatOthersCanAccess(String mode) throws IOException {
        Path file = file(ONE, mode);
        assertThatThrownBy(() -> new KeyFile(file, null).read())
                .isInstanceOf(BadKeyFile.class)
                .hasMessageContaining("(" + mode + "), so other users can access it; run: chmod 600 " + file);
    }

    @Test
    void systemdCredentialMayBeGroupReadable() throws Exception {
        Path file = file(ONE, "r--r-----");
        assertThat(new KeyFile(file, directory).read().keys()).hasSize(1);
        assertThatThrownBy(() -> new KeyFile(file, directory.resolve("other")).read())
                .hasMessageContaining("has mode 440");
        Path loose = file(ONE, "r--r--r--");
        assertThatThrownBy(() -> new KeyFile(loose, directory).read()).hasMessageContaining("has mode 444");
    }

    @Test
    @Tag("netns") // only root can give a file away
    void rejectsAFileOfAnotherUser() throws IOException {
        Path file = file(ONE, "rw-------");
        Files.setAttribute(file, "unix:uid", 65534, LinkOption.NOFOLLOW_LINKS);
        assertThatThrownBy(() -> new KeyFile(file, null).read())
                .hasMessageContaining("belongs to user 65534; run: chown root " + file);
    }

    @Test
    void mountedSecretIsReadAgainAfterAnUpdate() throws Exception {
        KeyFile secret =
                new KeyFile(Files.createSymbolicLink(directory.resolve("secret"), Path.of("..data/key")), null);
        for (String key : List.of(ONE, TWO)) {
            Path version = Files.createTempDirectory(directory, "..");
            Files.move(file(key, "r--------"), version.resolve("key"));
            Files.deleteIfExists(directory.resolve("..data"));
            Files.createSymbolicLink(directory.resolve("..data"), version.getFileName());
            assertThat(secret.changed()).isTrue();
            assertThat(secret.read()).hasToString(keyFile(key).read().toString());
            assertThat(secret.changed()).isFalse();
        }
    }

    @Test
    void rejectsLinksDirectoriesAndMissingFiles() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("link"), file(ONE, "rw-------"));
        assertThatThrownBy(() -> new KeyFile(link, null).read()).hasMessageContaining("is a symbolic link");
        assertThatThrownBy(() -> new KeyFile(directory, null).read()).hasMessageContaining("is not a regular file");
        assertThatThrownBy(() -> new KeyFile(directory.resolve("none"), null).read())
                .hasMessageContaining("does not exist; create it with '(umask 077; onlink keygen > ");
    }

    @Test
    void errorNamesTheLineButNotItsContent() throws IOException {
        for (String line : List.of("secret!", ONE.substring(4), ONE + "AAAA", "c2hvcnQ=")) {
            KeyFile file = keyFile(TWO + "\n" + line + "\n");
            assertThatThrownBy(file::read)
                    .hasMessageContaining("line 2 is ")
                    .hasMessageContaining("onlink keygen")
                    .satisfies(e -> assertThat(e.getMessage()).doesNotContain(line, TWO));
        }
    }

    @Test
    void rejectsEmptyLongAndDuplicateKeyLists() throws IOException {
        KeyFile empty = keyFile("# no key\n");
        assertThatThrownBy(empty::read).hasMessageContaining("holds 0 keys, not 1 to 8");
        KeyFile twice = keyFile(ONE + "\n" + ONE);
        assertThatThrownBy(twice::read).hasMessageContaining("holds the same key twice");
        StringBuilder many = new StringBuilder();
        for (int i = 0; i < 9; i++) {
            many.append(MeshKey.newText(new SecureRandom())).append('\n');
        }
        KeyFile nine = keyFile(many.toString());
        assertThatThrownBy(nine::read).hasMessageContaining("holds 9 keys, not 1 to 8");
        KeyFile large = keyFile("#".repeat(KeyFile.MAX_BYTES + 1));
        assertThatThrownBy(large::read).hasMessageContaining("is longer than 4096 bytes");
    }

    @Test
    void noticesEachChangeOnce() throws Exception {
        KeyFile file = keyFile(ONE);
        assertThat(file.changed()).isTrue();
        file.read();
        assertThat(file.changed()).isFalse();
        file(TWO, "rw-------");
        assertThat(file.changed()).isTrue();
        assertThat(file.read().keys()).containsExactly(MeshKey.parse(TWO));
        file("nonsense", "rw-------");
        assertThat(file.changed()).isTrue();
        assertThatThrownBy(file::read).isInstanceOf(BadKeyFile.class);
        assertThat(file.changed()).as("reported once").isFalse();
        Files.delete(directory.resolve("key"));
        assertThat(file.changed()).isTrue();
        assertThatThrownBy(file::read).isInstanceOf(BadKeyFile.class);
        assertThat(file.changed()).isFalse();
    }

    /** Reading {@code /proc/self/mem} from offset 0 gives an I/O error. */
    @Test
    void fileWithAnIoErrorIsReadAgain() {
        KeyFile file = new KeyFile(Path.of("/proc/self/mem"), null);
        assertThatThrownBy(file::read).hasMessageContaining("cannot be read (Input/output error)");
        assertThat(file.changed()).isTrue();
    }

    /** As when a disk is unmounted. The agent checks the file every two seconds and must not log each time. */
    @Test
    void inaccessibleFileIsReportedOnce() throws Exception {
        Path mount = Files.createDirectory(directory.resolve("mount"));
        Path aside = directory.resolve("aside");
        keyFile(ONE);
        Files.move(directory.resolve("key"), mount.resolve("key"));
        KeyFile file = new KeyFile(mount.resolve("key"), null);
        file.read();
        Files.move(mount, aside);
        Files.createSymbolicLink(mount, mount);
        assertThat(file.changed()).isTrue();
        assertThatThrownBy(file::read).isInstanceOf(BadKeyFile.class).hasMessageContaining("levels of symbolic links");
        assertThat(file.changed()).isFalse();
        Files.delete(mount);
        Files.move(aside, mount);
        assertThat(file.changed()).isTrue();
        assertThat(file.read().keys()).containsExactly(MeshKey.parse(ONE));
    }
}
