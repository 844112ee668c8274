package io.onlink.feature.grants.command.token;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.command.system.SettingsLock;
import io.onlink.command.system.Undo;
import io.onlink.core.status.Problem;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.Predicate;

/**
 * Adds and disables lines in an {@code authorized_keys} file. Other programs append to that file without a lock, and
 * they would lose lines if the file were replaced or shortened. So a line is overwritten by a comment of the same
 * length, and no other byte moves. A new line takes the place of an empty comment if it fits.
 *
 * @param err gets a message if this command must wait for another command that is changing the file
 */
record AuthorizedKeys(Path file, PrintStream err) {
    static final String EMPTY_COMMENT = "#";

    /** Returns the {@code authorized_keys} of the current user. Java takes the home from passwd, as sshd does. */
    static AuthorizedKeys ofThisUser(PrintStream err) {
        return new AuthorizedKeys(Path.of(System.getProperty("user.home"), ".ssh", "authorized_keys"), err);
    }

    /** Returns the lines, each with its line break. A missing file has none. */
    List<String> lines() throws ExitException {
        try {
            String text = Files.readString(file, ISO_8859_1);
            return text.isEmpty() ? List.of() : List.of(text.split("(?<=\n)", 0));
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            throw ExitException.config("cannot read " + file + ": " + IoErrors.text(e));
        }
    }

    void add(String line) throws ExitException {
        try {
            create(file.resolveSibling(""), true);
            create(file, false);
            SettingsLock lock = SettingsLock.take(file, SettingsLock.PATIENCE, err);
            try (lock) {
                if (!overwriteFirst(old -> old.length() >= line.length() && old.matches("# ++"), line)) {
                    String text = String.join("", lines());
                    String start = text.isEmpty() || text.endsWith("\n") ? "" : "\n";
                    Files.writeString(
                            file, start + line + "\n", ISO_8859_1, StandardOpenOption.APPEND, StandardOpenOption.SYNC);
                }
            }
        } catch (IOException e) {
            throw notWritten(e);
        }
    }

    /** Overwrites each matching line with the comment, which begins with "#" and is cut to the line's length. */
    void disable(Predicate<String> which, String comment) throws ExitException {
        if (lines().stream().noneMatch(which)) {
            return;
        }
        SettingsLock lock = SettingsLock.take(file, SettingsLock.PATIENCE, err);
        try (lock) {
            while (overwriteFirst(old -> !old.startsWith("#") && which.test(old), comment)) {
                // Repeat, because the file can have several matching lines.
            }
        } catch (IOException e) {
            throw notWritten(e);
        }
    }

    /**
     * Overwrites the first matching line with the text, which is padded or cut to the same length. Returns false if no
     * line matches. {@code which} gets the lines without their line breaks.
     */
    private boolean overwriteFirst(Predicate<String> which, String text) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            byte[] content = new byte[Math.toIntExact(open.length())];
            open.readFully(content);
            long offset = 0;
            for (String old : new String(content, ISO_8859_1).split("\n", -1)) {
                if (which.test(old)) {
                    byte[] bytes = (text + " ".repeat(old.length())).getBytes(ISO_8859_1);
                    // The line is a comment until it is complete. sshd must never read a key without its options.
                    open.seek(offset);
                    open.write('#');
                    open.write(bytes, 1, old.length() - 1);
                    open.seek(offset);
                    open.write(bytes[0]);
                    open.getFD().sync();
                    return true;
                }
                offset += old.length() + 1;
            }
            return false;
        }
    }

    /**
     * Stores the {@link #undoScript} for {@code onlink reset} and a purge of the package. Without it, old tokens would
     * invite into this host's next mesh.
     */
    void noteUndo() throws ExitException {
        Undo.note("authorized_keys", undoScript());
    }

    /** Returns a shell script that turns Onlink's keys into empty comments. A purge runs it without Java. */
    String undoScript() {
        return """
                export LC_ALL=C
                file=%s
                [ ! -e "$file" ] || grep -ab '^[^#].* %s ' "$file" | while IFS= read -r found; do
                  line=${found#*:}
                  printf "%%-${#line}s" '#' | dd of="$file" bs=1 seek="${found%%%%:*}" conv=notrunc status=none || exit
                done""".formatted(Problem.word(file.toString()), JoinToken.MARK);
    }

    private static void create(Path path, boolean directory) throws IOException {
        var mode = PosixFilePermissions.asFileAttribute(
                PosixFilePermissions.fromString(directory ? "rwx------" : "rw-------"));
        try {
            var unused = directory ? Files.createDirectory(path, mode) : Files.createFile(path, mode);
        } catch (FileAlreadyExistsException e) {
            // An existing file keeps its owner and mode.
        }
    }

    private ExitException notWritten(IOException cause) {
        return new ExitException(ExitException.NOT_WRITTEN, "cannot write " + file + ": " + IoErrors.text(cause));
    }
}
