package io.onlink.command.system;

import io.onlink.base.config.InputText;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.core.state.AtomicFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the host's small text files for a command, mostly in {@code /etc}. Writes are atomic, and each error
 * names its file.
 */
public final class HostFiles {
    private static final int MAX_BYTES = 64 * 1024;

    private HostFiles() {}

    /** Reads a file that a user may have saved for Onlink, such as settings, keys or a grant. See {@link InputText}. */
    public static String read(Path file) throws ExitException {
        try {
            return InputText.decode(bytes(file));
        } catch (IllegalArgumentException e) {
            throw ExitException.config(file + " " + e.getMessage());
        }
    }

    /** Reads a file of another program, or one that no user edits. No byte in it is an error. */
    public static String readUtf8(Path file) throws ExitException {
        return new String(bytes(file), StandardCharsets.UTF_8);
    }

    static byte[] bytes(Path file) throws ExitException {
        try {
            return InputText.bytes(file, MAX_BYTES);
        } catch (IOException e) {
            throw ExitException.config("cannot read " + file + ": " + IoErrors.text(e));
        } catch (IllegalArgumentException e) {
            throw ExitException.config(file + " " + e.getMessage());
        }
    }

    /** Writes a file that only root can read. */
    public static void writeSecret(Path file, String text) throws ExitException {
        write(file, text, "rw-------");
    }

    /** Writes a file that all users can read: the agent's service does not run as root. */
    public static void writePublic(Path file, String text) throws ExitException {
        write(file, text, "rw-r--r--");
    }

    private static void write(Path file, String text, String permissions) throws ExitException {
        try {
            makeDirectory(file.toAbsolutePath().getParent());
            AtomicFiles.replace(file, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)), permissions);
        } catch (IOException e) {
            throw ExitException.config("cannot write " + file + ": " + IoErrors.text(e));
        }
    }

    /** Creates a directory and its missing parents. All users can read them, whatever the umask is. */
    public static void makeDirectory(@Nullable Path directory) throws IOException {
        if (directory != null && !Files.isDirectory(directory)) {
            makeDirectory(directory.getParent());
            AtomicFiles.makeDirectory(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    /** Creates a directory if it is missing, and lets only its owner enter it. */
    public static void makePrivateDirectory(Path directory) throws ExitException {
        try {
            makeDirectory(directory.toAbsolutePath());
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
        } catch (IOException e) {
            throw ExitException.config("cannot write " + directory + ": " + IoErrors.text(e));
        }
    }

    public static boolean has(Path file, String text) throws ExitException {
        return Files.isReadable(file) && readUtf8(file).equals(text);
    }

    /** Writes a file that all users can read, unless it already has this text. Returns whether it was written. */
    public static boolean update(Path file, String text) throws ExitException {
        boolean differs = !has(file, text);
        if (differs) {
            writePublic(file, text);
        }
        return differs;
    }

    /** Makes {@code file} a symbolic link to {@code target}, and replaces an existing file of that name. */
    public static void link(Path file, Path target) throws ExitException {
        try {
            if (!Files.isSymbolicLink(file) || !Files.readSymbolicLink(file).equals(target)) {
                makeDirectory(file.getParent());
                Files.deleteIfExists(file);
                Files.createSymbolicLink(file, target);
            }
        } catch (IOException e) {
            throw ExitException.config("cannot write " + file + ": " + IoErrors.text(e));
        }
    }

    /** Deletes a file, and returns whether it existed. */
    public static boolean delete(Path file) throws ExitException {
        try {
            return Files.deleteIfExists(file);
        } catch (IOException e) {
            throw ExitException.unavailable("cannot delete " + file + ": " + IoErrors.text(e));
        }
    }

    /** Deletes a directory with all its content. It follows no symbolic link. */
    public static void deleteTree(Path top) throws ExitException {
        if (Files.isDirectory(top, LinkOption.NOFOLLOW_LINKS)) {
            for (String name : Objects.requireNonNullElse(top.toFile().list(), new String[0])) {
                deleteTree(top.resolve(name));
            }
        }
        delete(top);
    }

    /** The lines of a key file that contain keys; none if there is no file. */
    public static List<String> keys(Path file) throws ExitException {
        return Files.exists(file) ? keys(read(file)) : List.of();
    }

    /** Returns the lines of a key file's text that hold keys, without comments and blank lines. */
    public static List<String> keys(String text) {
        return text.lines()
                .map(InputText::value)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }
}
