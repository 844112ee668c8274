package io.onlink.feature.rotation.protocol;

import io.onlink.base.crypto.Keyring;
import io.onlink.core.state.StoredKeys;
import java.io.IOException;

/** The mesh keys of this host. */
public interface KeyStore {
    /** Those of the key file. */
    Keyring fileKeys();

    StoredKeys stored();

    /** Returns when they are on the disk. Frames that are sent after that use them. */
    void store(StoredKeys keys) throws IOException;

    /** The keys that count. */
    default Keyring keyring() {
        return stored().over(fileKeys());
    }
}
