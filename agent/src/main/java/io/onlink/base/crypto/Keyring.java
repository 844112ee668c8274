package io.onlink.base.crypto;

import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The mesh keys of an agent. It encrypts with the first and decrypts with all of them. Immutable. */
public final class Keyring {
    /** Maximum number of keys. Replacing a key needs two at a time. */
    public static final int MAX_KEYS = 8;

    /** The keyring of a mesh that runs without a key file. Its only key is public. */
    public static final Keyring INSECURE = new Keyring(List.of(MeshKey.ofText("onlink without a key")), false);

    private final MeshKey[] keys;
    private final boolean secret;

    private Keyring(List<MeshKey> keys, boolean secret) {
        if (keys.isEmpty() || keys.size() > MAX_KEYS) {
            throw new IllegalArgumentException("holds " + keys.size() + " keys, not 1 to " + MAX_KEYS);
        }
        if (keys.stream().map(MeshKey::id).distinct().count() < keys.size()) {
            throw new IllegalArgumentException("holds the same key twice");
        }
        this.keys = keys.toArray(MeshKey[]::new);
        this.secret = secret;
    }

    /**
     * A keyring of 1 to {@value #MAX_KEYS} keys.
     *
     * @throws IllegalArgumentException if there are too few or too many keys, or one is there twice
     */
    public static Keyring of(List<MeshKey> keys) {
        return new Keyring(keys, true);
    }

    /** False if this is {@link #INSECURE}. */
    public boolean secret() {
        return secret;
    }

    /** All keys. The first is the one to encrypt with. */
    public List<MeshKey> keys() {
        return List.of(keys);
    }

    /** The fingerprints of all keys, in the same order. */
    public List<String> fingerprints() {
        return keys().stream().map(MeshKey::fingerprint).toList();
    }

    /** The keys themselves, as a key file has them. */
    public String text() {
        return keys().stream().map(key -> key.text() + "\n").collect(Collectors.joining());
    }

    MeshKey sealing() {
        return keys[0];
    }

    /** The key with this id, or null. Called for each foreign packet, so it allocates nothing. */
    @Nullable
    MeshKey find(int id) {
        for (MeshKey key : keys) {
            if (key.id() == id) {
                return key;
            }
        }
        return null;
    }

    /** The fingerprints. */
    @Override
    public String toString() {
        return keys().toString();
    }
}
