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
 * The file {@code keys}: what {@code onlink key rotate} has left on this host. The agent cannot write the key file.
 *
 * @param keys the mesh keys, first the one to encrypt with
 * @param replaced fingerprints, the oldest first. Such a key in the key file stands for {@code keys}
 * @param rotation the step that this host has last taken, as one line; empty for none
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

    /** The keys that count, given those of the key file. */
    public Keyring over(Keyring file) {
        return file.fingerprints().stream().noneMatch(replaced::contains)
                ? file
                : Keyring.of(file.keys().stream()
                        .flatMap(key -> replaced.contains(key.fingerprint()) ? keys.stream() : Stream.of(key))
                        .distinct()
                        .limit(Keyring.MAX_KEYS)
                        .toList());
    }

    /** After which exactly these keys count. Further keys of the file that are among them can still be deleted by hand. */
    public StoredKeys with(List<MeshKey> next, Keyring file) {
        Set<String> all = new LinkedHashSet<>(replaced);
        Stream.concat(keys.stream(), file.keys().stream())
                .filter(key -> !next.contains(key))
                .forEach(key -> all.add(key.fingerprint()));
        all.add(file.fingerprints().get(0));
        // Those of the file go last, so that they are never forgotten.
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

    /**
     * {@link #NONE} if there is no file.
     *
     * @throws IOException also if it is damaged
     */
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

    /** Returns when it is on the disk. */
    public void write(Path directory) throws IOException {
        List<String> lines = new ArrayList<>();
        keys.forEach(key -> lines.add("key " + key.text()));
        replaced.forEach(fingerprint -> lines.add("replaced " + fingerprint));
        lines.add("rotation " + rotation);
        StateFile.KEYS.write(directory, ListFile.encode(StateFile.KEYS.fileName(), lines));
    }
}
