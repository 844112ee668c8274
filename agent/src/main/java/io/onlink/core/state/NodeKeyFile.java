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

/** The file {@code node-key}: this host's private key and name. A clone with another name makes its own key. */
public final class NodeKeyFile {
    private static final StateFile FILE = StateFile.NODE_KEY;

    /** Holds a renamed host's key until the agent starts with it, so a start under a wrong name destroys no key. */
    private static final StateFile NEXT = StateFile.NODE_KEY_NEXT;

    private static final int MAX_BYTES = 1024;
    private static final Logger LOG = LoggerFactory.getLogger(NodeKeyFile.class);

    private NodeKeyFile() {}

    /** Returns the stored key, or a new one. An unusable file is logged and kept, because a grant may name its key. */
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

    /** Records that the agent has started with this key. A key made for a new name then replaces the old key. */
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

    /** Returns the key stored for this name, if any. A damaged file also causes an {@link IOException}. */
    public static Optional<NodeKeyPair> read(Path directory, String name) throws IOException {
        return readFile(FILE, directory, name::equals);
    }

    /** Returns the stored key, whatever name it is stored under. A host that is renamed by a grant keeps that key. */
    public static Optional<NodeKeyPair> readAny(Path directory) throws IOException {
        return readFile(FILE, directory, stored -> true);
    }

    /** Returns the host's name in the last run of the agent. */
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
