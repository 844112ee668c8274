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
 * The state file {@code keys}: the mesh keys that {@code onlink key rotate} has made. It exists because the agent
 * cannot write the key file; {@code onlink key save} copies the keys there.
 *
 * @param keys the mesh keys, first the one to encrypt with
 * @param replaced the fingerprints of the keys that rotations have replaced, the oldest first. If the key file still
 *     has such a key, the agent uses {@code keys} in its place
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

    /** Returns the mesh keys to use: those of the user's key {@code file}, with {@link #keys} for any replaced key. */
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
     * Returns a copy that makes the agent use the mesh keys {@code next} in place of those in the user's key {@code
     * file}. It marks the file's first key, the key in use and all keys outside {@code next} as replaced. The file's
     * other keys are not marked, so the user can still remove them by editing the file.
     */
    public StoredKeys with(List<MeshKey> next, Keyring file) {
        Set<String> all = new LinkedHashSet<>(replaced);
        Stream.concat(keys.stream(), file.keys().stream())
                .filter(key -> !next.contains(key))
                .forEach(key -> all.add(key.fingerprint()));
        all.add(file.fingerprints().get(0));
        // Under systemd, "file" is a copy from the agent's start. The key file may have got the keys in use since.
        keys.stream().limit(1).forEach(key -> all.add(key.fingerprint()));
        // The key file's fingerprints go last, so that the limit MAX_REPLACED never drops them.
        file.fingerprints().stream().filter(all::remove).forEach(all::add);
        return new StoredKeys(next, List.copyOf(all), rotation);
    }

    public StoredKeys at(String step) {
        return new StoredKeys(keys, replaced, step);
    }

    /** Returns the fingerprints of the replaced mesh keys that are out of use. {@code file} is the user's key file. */
    public List<String> retired(Keyring file) {
        List<String> current = over(file).fingerprints();
        return replaced.stream().filter(one -> !current.contains(one)).toList();
    }

    /** Reads the rotated mesh keys from the state directory; {@link #NONE} without a file. Throws if damaged. */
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
