package io.onlink.core.state;

import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.MeshKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The file {@code keys}: the result of {@code onlink key rotate}. It exists because the agent cannot write the key
 * file.
 *
 * @param keys the mesh keys, first the one to encrypt with
 * @param replaced the fingerprints of replaced keys, the oldest first. Such a key in the key file stands for {@code
 *     keys}
 * @param rotation the step of a rotation that this host has last taken, as one line; empty for none
 */
public record StoredKeys(List<MeshKey> keys, List<String> replaced, String rotation) {
    public static final StoredKeys NONE = new StoredKeys(List.of(), List.of(), "");

    private static final int MAX_REPLACED = 256;
    private static final int MAX_BYTES = 16 * 1024;

    public StoredKeys {
        keys = List.copyOf(keys);
        replaced = List.copyOf(replaced.subList(Math.max(0, replaced.size() - MAX_REPLACED), replaced.size()));
        if (keys.isEmpty() && !replaced.isEmpty()) {
            throw new IllegalArgumentException("it has no key");
        }
    }

    /** Returns the keys in effect: those of the key file, with {@link #keys} in the place of each replaced key. */
    public Keyring over(Keyring file) {
        return file.fingerprints().stream().noneMatch(replaced::contains)
                ? file
                : Keyring.of(file.keys().stream()
                        .flatMap(key -> replaced.contains(key.fingerprint()) ? keys.stream() : Stream.of(key))
                        .distinct()
                        .limit(Keyring.MAX_KEYS)
                        .toList());
    }

    /**
     * Returns a copy that puts exactly {@code next} into effect. A key of {@code next} that the key file has after its
     * first key is not marked as replaced, so a user can still delete it by hand.
     */
    public StoredKeys with(List<MeshKey> next, Keyring file) {
        Set<String> all = new LinkedHashSet<>(replaced);
        Stream.concat(keys.stream(), file.keys().stream())
                .filter(key -> !next.contains(key))
                .forEach(key -> all.add(key.fingerprint()));
        all.add(file.fingerprints().get(0));
        // The key file's fingerprints go last, so that the limit MAX_REPLACED never drops them.
        file.fingerprints().stream().filter(all::remove).forEach(all::add);
        return new StoredKeys(next, List.copyOf(all), rotation);
    }

    public StoredKeys at(String step) {
        return new StoredKeys(keys, replaced, step);
    }

    /** The fingerprints of the mesh's earlier keys. */
    public List<String> retired(Keyring file) {
        List<String> current = over(file).fingerprints();
        return replaced.stream().filter(one -> !current.contains(one)).toList();
    }

    /** Reads the file, or returns {@link #NONE} if there is none. A damaged file causes an {@link IOException}. */
    public static StoredKeys read(Path directory) throws IOException {
        return StateFile.KEYS.read(directory, MAX_BYTES, StoredKeys::decode).orElse(NONE);
    }

    private static StoredKeys decode(byte[] bytes) {
        List<String> lines = ListFile.decode(StateFile.KEYS.fileName(), bytes, line -> line);
        return new StoredKeys(
                values(lines, "key ").map(MeshKey::parse).toList(),
                values(lines, "replaced ").toList(),
                values(lines, "rotation ").findFirst().orElse(""));
    }

    private static Stream<String> values(List<String> lines, String start) {
        return lines.stream().filter(line -> line.startsWith(start)).map(line -> line.substring(start.length()));
    }

    /** Replaces the file {@code keys}, and returns when it is on the disk. */
    public void write(Path directory) throws IOException {
        List<String> lines = new ArrayList<>();
        keys.forEach(key -> lines.add("key " + key.text()));
        replaced.forEach(fingerprint -> lines.add("replaced " + fingerprint));
        lines.add("rotation " + rotation);
        StateFile.KEYS.write(directory, ListFile.encode(StateFile.KEYS.fileName(), lines));
    }
}
