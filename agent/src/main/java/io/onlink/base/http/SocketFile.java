package io.onlink.base.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/**
 * The file of a unix socket. The socket is bound under a temporary name and renamed after its mode is set. So no client
 * connects before that, and a stale file is replaced atomically.
 */
final class SocketFile {
    private final Path path;
    private final Path staging;

    /** Device and inode of the published file. No other file gets them while the socket is open. */
    private @Nullable Object fileKey;

    SocketFile(Path path) throws IOException {
        this.path = path;
        this.staging = path.resolveSibling(path.getFileName() + ".new");
        int length = staging.toString().getBytes(StandardCharsets.UTF_8).length;
        if (length > Limits.SOCKET_PATH) {
            throw new IOException("the socket path " + path + " is " + (length - Limits.SOCKET_PATH)
                    + " bytes too long for a unix socket; choose a shorter --run-dir");
        }
    }

    Path staging() {
        return staging;
    }

    /** Throws if an agent listens at the path, or if another kind of file is there. */
    void checkFree() throws IOException {
        if (!socketExists(path)) {
            return;
        }
        try (SocketChannel client = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            client.configureBlocking(false);
            client.connect(UnixDomainSocketAddress.of(path));
        } catch (ConnectException e) {
            return; // the agent that made it was killed
        } catch (SocketException e) {
            // EAGAIN is an agent with a full backlog (unix(7)), EACCES another user's socket. Neither is stale.
            throw new IOException(
                    "another agent may be using this run directory: connecting to " + path + " fails with '"
                            + e.getMessage() + "'; stop it, or choose another --run-dir",
                    e);
        }
        throw new IOException("another agent uses this run directory: it answers on " + path
                + "; stop it, or choose another --run-dir");
    }

    /** Removes the temporary file of an agent that was killed while it started. */
    void clearStaging() throws IOException {
        if (socketExists(staging)) {
            Files.delete(staging);
        }
    }

    /** Sets the mode of the bound socket and renames it. */
    void publish(String mode) throws IOException {
        Files.setPosixFilePermissions(staging, PosixFilePermissions.fromString(mode));
        fileKey = keyOf(staging);
        Files.move(staging, path, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Whether the published file is still in its place. */
    boolean isOurs() {
        try {
            return fileKey != null && fileKey.equals(keyOf(path));
        } catch (IOException e) {
            return false;
        }
    }

    private static @Nullable Object keyOf(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .fileKey();
    }

    /** Deletes the file, unless another agent has replaced it. */
    void delete() throws IOException {
        if (isOurs()) {
            Files.deleteIfExists(path);
        }
    }

    private static boolean socketExists(Path file) throws IOException {
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        if (!Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isOther()) {
            throw new IOException(file + " exists and is not a socket; remove it, or choose another --run-dir");
        }
        return true;
    }
}
