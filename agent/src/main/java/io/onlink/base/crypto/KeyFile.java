package io.onlink.base.crypto;

import io.onlink.base.config.InputText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A file with mesh keys, one on each line, as {@code onlink keygen} prints them. Empty lines and lines that begin with
 * {@code #} are ignored.
 *
 * <p>The file must be a regular file, owned by root or by the agent's user, without permissions for anyone else. Only a
 * systemd credential may be readable by its group: systemd grants access through an ACL, and the ACL's mask appears as
 * the group permissions.
 */
public final class KeyFile {
    private static final String FORM = "; a key is the line of 44 characters that 'onlink keygen' prints";

    /** Maximum size in bytes. */
    public static final int MAX_BYTES = 4096;

    private static final int FILE_TYPE = 0170000;
    private static final int REGULAR = 0100000;
    private static final int SYMLINK = 0120000;
    private static final int GROUP_AND_OTHERS = 0077;
    private static final int GROUP_READ = 0040;

    private final Path path;
    private final boolean credential;

    /** Attributes of the file when it was last read. Null if unknown, or if the same file should be read again. */
    private @Nullable Map<String, Object> lastRead;

    /** Takes the path, and the value of systemd's {@code CREDENTIALS_DIRECTORY} if it is set. */
    public KeyFile(Path path, @Nullable Path credentials) {
        this.path = path;
        this.credential = credentials != null && path.normalize().startsWith(credentials) && !path.equals(credentials);
    }

    /**
     * Whether the file has changed since it was last read. Also true if reading failed with an I/O error, which may be
     * temporary.
     */
    public boolean changed() {
        try {
            return !attributes().equals(lastRead);
        } catch (IOException e) {
            return lastRead != null;
        }
    }

    /**
     * Reads all keys.
     *
     * @throws BadKeyFile if any part of the file cannot be used
     */
    public Keyring read() throws BadKeyFile {
        lastRead = null; // changed() stays false for as long as the attributes cannot be read
        try {
            Map<String, Object> before = attributes();
            lastRead = before;
            check(before);
            byte[] bytes = bytes();
            try {
                if (!attributes().equals(before)) {
                    throw bad("changed while it was read; write a new file and rename it to this one");
                }
                return parse(bytes);
            } finally {
                Arrays.fill(bytes, (byte) 0);
            }
        } catch (NoSuchFileException e) {
            lastRead = null;
            throw bad(
                    "does not exist; create it with '(umask 077; onlink keygen > " + path
                            + ")' on one host and copy it to all others; in a running mesh, run 'onlink key save' on a member and copy its file");
        } catch (AccessDeniedException e) {
            throw bad("permission denied; the file must belong to the user that the agent runs as");
        } catch (IOException e) {
            lastRead = null;
            throw bad(
                    "cannot be read (" + e.getMessage() + "); the file must belong to the user that the agent runs as");
        }
    }

    /** Follows only the links of a Kubernetes volume, which lead through {@code ..data} to the present version of a Secret. */
    private Path file() throws IOException {
        return Files.isSymbolicLink(path) && Files.readSymbolicLink(path).startsWith("..data")
                ? path.resolveSibling(Files.readSymbolicLink(path))
                : path;
    }

    private Map<String, Object> attributes() throws IOException {
        return Files.readAttributes(
                file(), "unix:mode,uid,ino,dev,size,lastModifiedTime,ctime", LinkOption.NOFOLLOW_LINKS);
    }

    private void check(Map<String, Object> file) throws BadKeyFile, IOException {
        int mode = (int) number(file, "mode");
        long owner = number(file, "uid");
        long ownUser = number(Files.readAttributes(Path.of("/proc/self"), "unix:uid"), "uid");
        if ((mode & FILE_TYPE) == SYMLINK) {
            throw bad("is a symbolic link; give the path of the file itself");
        }
        if ((mode & FILE_TYPE) != REGULAR) {
            throw bad("is not a regular file");
        }
        if (owner != 0 && owner != ownUser) {
            throw bad("belongs to user " + owner + "; run: chown root " + path);
        }
        int excess = mode & GROUP_AND_OTHERS & (credential ? ~GROUP_READ : ~0);
        if (excess != 0) {
            throw bad("has mode " + Integer.toOctalString(mode & 0777) + " ("
                    + PosixFilePermissions.toString(Files.getPosixFilePermissions(file(), LinkOption.NOFOLLOW_LINKS))
                    + "), so other users can access it; run: chmod 600 " + path);
        }
        if (number(file, "size") > MAX_BYTES) {
            throw bad("is longer than " + MAX_BYTES + " bytes, so it is not a key file");
        }
    }

    private static long number(Map<String, Object> attributes, String name) {
        return attributes.get(name) instanceof Number number ? number.longValue() : -1;
    }

    private byte[] bytes() throws IOException {
        OpenOption[] options = {StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS};
        try (InputStream in = Files.newInputStream(file(), options)) {
            return in.readNBytes(MAX_BYTES);
        }
    }

    private Keyring parse(byte[] bytes) throws BadKeyFile {
        List<MeshKey> keys = new ArrayList<>();
        List<String> lines;
        try {
            lines = InputText.decode(bytes).lines().toList();
        } catch (IllegalArgumentException e) {
            throw bad(e.getMessage() + FORM);
        }
        for (int i = 0; i < lines.size(); i++) {
            String line = InputText.value(lines.get(i));
            if (!line.isEmpty() && !line.startsWith("#")) {
                try {
                    keys.add(MeshKey.parse(line));
                } catch (IllegalArgumentException e) {
                    throw bad("line " + (i + 1) + " " + e.getMessage() + FORM);
                }
            }
        }
        try {
            return Keyring.of(keys);
        } catch (IllegalArgumentException e) {
            throw bad(e.getMessage() + "; put one key on each line, first the one to encrypt with");
        }
    }

    private BadKeyFile bad(String what) {
        return new BadKeyFile("key file " + path + ": " + what);
    }
}
