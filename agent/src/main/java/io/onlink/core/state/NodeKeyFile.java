package io.onlink.core.state;

import io.onlink.base.error.IoErrors;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state file {@code node-key}: this host's private node key, and the host name for which it was made. A clone of
 * the host has another name, so it ignores the copied key and makes its own.
 */
public final class NodeKeyFile {
    private static final StateFile FILE = StateFile.NODE_KEY;

    /**
     * The file for the new key after the host's name has changed. It replaces {@code node-key} only after a successful
     * start, so a start under a wrong name does not destroy the old key.
     */
    private static final StateFile NEXT = StateFile.NODE_KEY_NEXT;

    private static final int MAX_BYTES = 1024;
    private static final Logger LOG = LoggerFactory.getLogger(NodeKeyFile.class);

    private NodeKeyFile() {}

    /**
     * Returns the node key stored for this host name, or creates and stores one. An unusable file is logged but not
     * replaced, because a grant may name its key; this run then uses a temporary key.
     */
    public static NodeKeyPair readOrCreate(StateDirectory state, String name) {
        Path directory = state.path();
        try {
            Optional<NodeKeyPair> stored = read(directory, name);
            if (stored.isPresent()) {
                return stored.get();
            }
            StateFile file = Files.exists(FILE.in(directory)) ? NEXT : FILE;
            return next(directory, name).orElseGet(() -> create(state, file, name));
        } catch (IOException e) {
            LOG.warn(
                    "ignoring {}: {}; this host has another node key at each start until you repair or delete it",
                    FILE.in(directory),
                    IoErrors.text(e));
            return NodeKeyPair.generate(new SecureRandom());
        }
    }

    private static Optional<NodeKeyPair> next(Path directory, String name) {
        try {
            return readFile(NEXT, directory, name::equals);
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    /**
     * Makes {@code key} the stored node key, if {@link #readOrCreate} has created it for the new host name {@code
     * name}. The old key is then lost, so call this only after a successful start.
     */
    public static void settle(StateDirectory state, String name, NodeKey key) {
        state.now(() -> {
            if (next(state.path(), name).filter(next -> next.key().equals(key)).isPresent()) {
                state.attempt(
                        FILE,
                        directory ->
                                Files.move(NEXT.in(directory), FILE.in(directory), StandardCopyOption.ATOMIC_MOVE));
            }
        });
    }

    private static NodeKeyPair create(StateDirectory state, StateFile file, String name) {
        NodeKeyPair keys = NodeKeyPair.generate(new SecureRandom());
        state.now(file, directory -> file.write(directory, encode(name, keys)));
        return keys;
    }

    /** Returns the node key; empty unless it is stored under this host name. A damaged file causes an exception. */
    public static Optional<NodeKeyPair> read(Path directory, String name) throws IOException {
        return readFile(FILE, directory, name::equals);
    }

    /** Returns the stored node key, whatever host name is stored with it. A host renamed by a grant keeps it. */
    public static Optional<NodeKeyPair> readAny(Path directory) throws IOException {
        return readFile(FILE, directory, stored -> true);
    }

    /** Returns the host name that is stored with the node key, which is the name in the agent's last run. */
    public static Optional<String> name(Path directory) throws IOException {
        return FILE.read(directory, MAX_BYTES, bytes -> ListFile.decode(FILE.fileName(), bytes, line -> line))
                .flatMap(lines -> lines.stream().skip(1).findFirst());
    }

    private static Optional<NodeKeyPair> readFile(StateFile file, Path directory, Predicate<String> name)
            throws IOException {
        return file.read(
                        directory,
                        MAX_BYTES,
                        bytes -> Optional.of(ListFile.decode(FILE.fileName(), bytes, line -> line))
                                .filter(lines -> lines.size() > 1 && name.test(lines.get(1)))
                                .map(lines -> NodeKeyPair.parse(lines.get(0))))
                .orElse(Optional.empty());
    }

    public static void write(Path directory, String name, NodeKeyPair keys) throws IOException {
        FILE.write(directory, encode(name, keys));
    }

    private static byte[] encode(String name, NodeKeyPair keys) {
        return ListFile.encode(FILE.fileName(), List.of(keys.text(), name));
    }
}
