package io.onlink.command.system;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.SettingsText;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.core.state.AtomicFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A change of a settings file that can be checked, applied and undone. Each write is atomic. */
public final class SettingsEdit {
    private final Path file;
    private final Set<String> keys;
    private final byte[] old;
    private final byte[] edited;

    /** Prepares the change in memory, without writing the file. A key with an empty list of values is removed. */
    public SettingsEdit(Path file, Map<String, List<String>> changes) throws ExitException {
        this.file = file;
        this.keys = Set.copyOf(changes.keySet());
        // This call only serves to refuse a file that is too long.
        var unused = HostFiles.read(file);
        try {
            old = Files.readAllBytes(file);
            byte[] bytes = old;
            for (Map.Entry<String, List<String>> change : changes.entrySet()) {
                bytes = SettingsText.with(bytes, change.getKey(), change.getValue());
            }
            edited = bytes;
        } catch (IOException e) {
            throw ExitException.config("cannot read " + file + ": " + IoErrors.text(e));
        } catch (IllegalArgumentException e) {
            throw ExitException.config(file + " " + e.getMessage() + "; change "
                    + String.join(" and ", changes.keySet()) + " in it by hand");
        }
        if (edited.length > ConfigReader.MAX_FILE_BYTES) {
            throw ExitException.config(
                    file + " would be longer than " + ConfigReader.MAX_FILE_BYTES + " bytes; shorten its comments");
        }
    }

    public boolean changesFile() {
        return !Arrays.equals(old, edited);
    }

    /** Returns the old settings as an agent with this environment reads them, or nothing if they are invalid. */
    public Optional<Config> before(Map<String, String> environment) {
        try {
            return Optional.of(ConfigReader.ofContent(file, old, environment));
        } catch (ConfigException e) {
            return Optional.empty();
        }
    }

    /** What an agent with this environment would read after the change. */
    public Config after(Map<String, String> environment) throws ConfigException {
        try {
            return ConfigReader.ofContent(file, edited, environment);
        } catch (ConfigException e) {
            throw e.withoutOriginOf(keys);
        }
    }

    public void apply() throws ExitException {
        write(edited);
    }

    public void undo() throws ExitException {
        write(old);
    }

    private void write(byte[] content) throws ExitException {
        try {
            if (changesFile()) {
                AtomicFiles.edit(file, content);
            }
        } catch (IOException e) {
            throw new ExitException(
                    ExitException.NOT_WRITTEN,
                    "cannot write " + file + ": " + IoErrors.text(e) + "; the file is as it was");
        }
    }
}
