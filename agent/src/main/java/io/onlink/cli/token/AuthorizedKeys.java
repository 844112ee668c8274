package io.onlink.cli.token;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.cli.system.SettingsLock;
import io.onlink.cli.system.Undo;
import io.onlink.core.state.AtomicFiles;
import io.onlink.core.status.Problem;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * This class adds and deletes lines in an {@code authorized_keys} file. The other lines keep their bytes, and the file
 * keeps its owner and mode. Each change is atomic, because a damaged file would lock the user out.
 *
 * @param err gets a line if another command is changing the file
 */
record AuthorizedKeys(Path file, PrintStream err) {
    /** Returns the file of the user who runs this command. Java takes the home from the passwd entry, as sshd does. */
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
        change(lines -> {
            boolean unfinished =
                    !lines.isEmpty() && !lines.get(lines.size() - 1).endsWith("\n");
            lines.add((unfinished ? "\n" : "") + line + "\n");
        });
    }

    void delete(Predicate<String> which) throws ExitException {
        if (lines().stream().anyMatch(which)) {
            change(lines -> lines.removeIf(which));
        }
    }

    /** Lets {@code onlink reset} and a purge delete Onlink's lines, which would invite into this host's next mesh. */
    void noteUndo() throws ExitException {
        String path = Problem.word(file.toString());
        String deletion = "LC_ALL=C sed -i --follow-symlinks '/ " + JoinToken.MARK + " /d' " + path;
        Undo.note("authorized_keys", "[ ! -e " + path + " ] || " + deletion);
    }

    private void change(Consumer<List<String>> change) throws ExitException {
        try {
            Path directory = file.resolveSibling("");
            if (!Files.isDirectory(directory)) {
                Files.createDirectory(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
            SettingsLock lock = SettingsLock.take(file, SettingsLock.PATIENCE, err);
            try (lock) {
                List<String> lines = new ArrayList<>(lines());
                change.accept(lines);
                byte[] content = String.join("", lines).getBytes(ISO_8859_1);
                if (Files.exists(file) || Files.isSymbolicLink(file)) {
                    AtomicFiles.edit(file, content);
                } else {
                    AtomicFiles.replace(file, ByteBuffer.wrap(content));
                }
            }
        } catch (IOException e) {
            throw new ExitException(ExitException.NOT_WRITTEN, "cannot write " + file + ": " + IoErrors.text(e));
        }
    }
}
