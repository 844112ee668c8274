package io.onlink.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFilesTest {
    @TempDir
    Path work;

    private static void write(Path file) throws IOException {
        AtomicFiles.replace(file, ByteBuffer.wrap("7\n".getBytes(StandardCharsets.UTF_8)));
    }

    /** The service of 0.8.0 has left such a link in place of its state directory. */
    @Test
    void stateDirectoryMayBeASymbolicLink() throws IOException {
        Path link = Files.createSymbolicLink(
                work.resolve("onlink"), Files.createDirectories(work.resolve("private/onlink")));
        AtomicFiles.makeDirectory(link);
        write(link.resolve("before"));
        assertThat(work.resolve("private/onlink/before")).hasContent("7\n");
    }

    @Test
    @Tag("netns") // needs root
    void rootsFilesBelongToTheDirectorysOwner() throws IOException {
        Path directory = Files.createDirectory(work.resolve("onlink"));
        Files.setAttribute(directory, "unix:uid", 61234);
        write(directory.resolve("before"));
        assertThat(Files.getAttribute(directory.resolve("before"), "unix:uid")).isEqualTo(61234);
    }

    @Test
    @Tag("netns") // needs root
    void linkInPlaceOfTheNewFileLeavesItsTargetAlone() throws IOException {
        Path directory = Files.createDirectory(work.resolve("onlink"));
        Files.setAttribute(directory, "unix:uid", 61234);
        Path secret = work.resolve("secret");
        write(secret);
        Path link = Files.createSymbolicLink(directory.resolve("before.new"), secret);

        AtomicFiles.setAccess(link, PosixFilePermissions.fromString("rw-------"));
        assertThatThrownBy(() -> AtomicFiles.setAccess(link, PosixFilePermissions.fromString("rw-r--r--")))
                .isInstanceOf(IOException.class);

        assertThat(Files.getAttribute(secret, "unix:uid")).isEqualTo(0);
        assertThat(Files.getPosixFilePermissions(secret)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
}
