package io.onlink.command.system;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.core.state.StateFile;
import io.onlink.core.state.StoredKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** This host's mesh keys, as a command reads them: the key file, and the state that rotations have stored. */
public record HostKeys(Keyring file, StoredKeys stored) {
    public static HostKeys read(Path keyFile, Path stateDir) throws ExitException {
        try {
            return new HostKeys(parse(HostFiles.read(keyFile), keyFile.toString()), StoredKeys.read(stateDir));
        } catch (IOException e) {
            throw ExitException.config("cannot read " + StateFile.KEYS.in(stateDir) + ": " + IoErrors.text(e));
        }
    }

    /** Parses the text of a key file. {@code source} names the origin of the text in an error message. */
    public static Keyring parse(String text, String source) throws ExitException {
        try {
            return Keyring.of(HostFiles.keys(text).stream().map(MeshKey::parse).toList());
        } catch (IllegalArgumentException e) {
            throw ExitException.config(source + " has no usable mesh key: it " + e.getMessage());
        }
    }

    public Keyring current() {
        return stored.over(file);
    }

    public List<String> retired() {
        return stored.retired(file);
    }
}
