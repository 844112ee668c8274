package io.onlink.command.system;

import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Lets one command at a time change a settings file. Two would undo each other's work. */
public final class SettingsLock implements AutoCloseable {
    /** How long a command waits for another command to release the lock. */
    public static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Duration RETRY = Duration.ofMillis(100);

    private final Path path;
    private final FileChannel channel;

    private SettingsLock(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    /**
     * Takes the lock of this settings file.
     *
     * @throws ExitException if another command keeps the lock for longer than {@code patience}, or if the lock cannot
     * be written
     */
    public static SettingsLock take(Path file, Duration patience, PrintStream err) throws ExitException {
        Path path = file.resolveSibling(".onlink.lock");
        long start = System.nanoTime();
        try {
            for (boolean first = true; ; first = false) {
                Optional<SettingsLock> lock = attempt(path);
                if (lock.isPresent()) {
                    return lock.get();
                }
                if (System.nanoTime() - start >= patience.toNanos()) {
                    throw ExitException.unavailable("another command is still changing the settings; try again");
                }
                if (first) {
                    err.println("waiting for another command that changes the settings");
                }
                LockSupport.parkNanos(RETRY.toNanos());
            }
        } catch (IOException e) {
            throw notWritten(path, e);
        }
    }

    /**
     * Tries once to take the lock. A holder deletes the lock file on release, so a lock counts only if the path still
     * leads to the file that was opened.
     */
    private static Optional<SettingsLock> attempt(Path path) throws IOException {
        try {
            // Only the owner may open the file, because any user who can read it could hold the lock.
            Files.createFile(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException e) {
            // Another command holds the lock, or was killed and left the file behind.
        }
        Optional<Object> before = identity(path);
        FileChannel channel;
        try {
            channel = FileChannel.open(path, StandardOpenOption.WRITE);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        if (channel.tryLock() != null && before.isPresent() && before.equals(identity(path))) {
            return Optional.of(new SettingsLock(path, channel));
        }
        channel.close();
        return Optional.empty();
    }

    private static Optional<Object> identity(Path path) throws IOException {
        try {
            return Optional.of(Files.getAttribute(path, "unix:ino"));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    private static ExitException notWritten(Path path, IOException e) {
        return new ExitException(ExitException.NOT_WRITTEN, "cannot write " + path + ": " + IoErrors.text(e));
    }

    @Override
    public void close() throws ExitException {
        try (channel) {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw notWritten(path, e);
        }
    }
}
