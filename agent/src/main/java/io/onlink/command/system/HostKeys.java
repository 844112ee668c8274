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

/** The mesh keys of this host, for a command: those of the key file, and what rotations have made of them. */
public record HostKeys(Keyring file, StoredKeys stored) {
    public static HostKeys read(Path keyFile, Path stateDir) throws ExitException {
        try {
            return new HostKeys(parse(HostFiles.read(keyFile), keyFile.toString()), StoredKeys.read(stateDir));
        } catch (IOException e) {
            throw ExitException.config("cannot read " + StateFile.KEYS.in(stateDir) + ": " + IoErrors.text(e));
        }
    }

    /** {@code source} is for the message of an error. */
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
