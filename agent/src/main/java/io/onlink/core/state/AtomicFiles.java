package io.onlink.core.state;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Reads and writes files that are complete or absent, never partial, and writable by their owner only. */
public final class AtomicFiles {
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    private AtomicFiles() {}

    /** Replaces the file: writes a new one beside it, syncs it to the disk, renames it, and syncs the directory. */
    public static void replace(Path file, ByteBuffer content) throws IOException {
        replace(file, content, "rw-------");
    }

    /** Replaces the file atomically, and gives it these permissions, such as {@code rw-r--r--}. */
    public static void replace(Path file, ByteBuffer content, String permissions) throws IOException {
        Path directory = directory(file);
        makeDirectory(directory);
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        Set<OpenOption> options =
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        try {
            try (FileChannel channel =
                    FileChannel.open(fresh, options, PosixFilePermissions.asFileAttribute(OWNER_ONLY))) {
                while (content.hasRemaining()) {
                    channel.write(content);
                }
                channel.force(true);
            }
            setAccess(fresh, PosixFilePermissions.fromString(permissions));
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            remove(fresh, e);
            throw e;
        }
        sync(directory);
    }

    /** Replaces a user's file atomically. Its owner, permissions, extended attributes and symbolic links stay. */
    public static void edit(Path path, byte[] content) throws IOException {
        Path file = path.toRealPath();
        Path fresh = file.resolveSibling("." + file.getFileName() + ".onlink");
        try {
            Files.copy(file, fresh, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
            Files.write(
                    fresh,
                    content,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.SYNC,
                    LinkOption.NOFOLLOW_LINKS);
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            remove(fresh, e);
            throw e;
        }
        sync(directory(file));
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /**
     * Creates the directory and its parents unless it exists. Unlike {@link Files#createDirectories} before Java
     * 17.0.14, it accepts a symbolic link to a directory.
     */
    public static void makeDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
        }
    }

    /**
     * Sets a new file's permissions. If root owns the file, gives it to the directory's owner, so that the agent can
     * use it. Follows no symbolic link, because the directory's owner could put one in the file's place at any time.
     */
    static void setAccess(Path fresh, Set<PosixFilePermission> permissions) throws IOException {
        PosixFileAttributeView file =
                Files.getFileAttributeView(fresh, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (!permissions.equals(OWNER_ONLY)) {
            file.setPermissions(permissions);
        }
        UserPrincipal owner = Files.getOwner(directory(fresh));
        if (Files.getAttribute(fresh, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(0)
                && !file.getOwner().equals(owner)) {
            try {
                file.setOwner(owner);
            } catch (IOException refused) {
                // Root without CAP_CHOWN, as in a container: the file is complete, and remains root's.
            }
        }
    }

    /** Deletes the temporary file of the write that has failed with {@code why}, to free its disk space. */
    private static void remove(Path fresh, IOException why) {
        try {
            Files.deleteIfExists(fresh);
        } catch (IOException e) {
            why.addSuppressed(e);
        }
    }

    private static Path directory(Path file) {
        Path parent = file.getParent();
        return parent == null ? Path.of(".") : parent;
    }

    /**
     * Returns the file's content; empty if there is no file.
     *
     * @throws IOException if it is unreadable, not a regular file, longer than {@code max} bytes, or writable by others
     */
    public static Optional<byte[]> read(Path file, int max) throws IOException {
        PosixFileAttributes attributes;
        try {
            attributes = Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        if (!attributes.isRegularFile()) {
            throw new IOException("it is not a regular file");
        }
        Set<PosixFilePermission> others = new HashSet<>(attributes.permissions());
        others.retainAll(Set.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE));
        if (!others.isEmpty()) {
            throw new IOException("users other than its owner can write it (run: chmod 600 " + file + ")");
        }
        try (InputStream in = Files.newInputStream(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            byte[] bytes = in.readNBytes(max + 1);
            if (bytes.length > max) {
                throw new IOException("it is longer than " + max + " bytes");
            }
            return Optional.of(bytes);
        }
    }
}
