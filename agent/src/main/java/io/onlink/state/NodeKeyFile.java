package io.onlink.state;

import io.onlink.config.IoErrors;
import io.onlink.mesh.key.NodeKey;
import io.onlink.mesh.key.NodeKeyPair;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file {@code node-key}: this host's private key and its name. A clone with another name makes a key of its own. */
public final class NodeKeyFile {
    public static final String FILE = "node-key";

    /** Has the key for a new name until the agent has started with it. A failed start under a wrong name must not destroy the old key. */
    public static final String NEXT = "node-key-next";

    private static final int MAX_BYTES = 1024;
    private static final Logger LOG = LoggerFactory.getLogger(NodeKeyFile.class);

    private NodeKeyFile() {}

    /** The stored key, or a new one. A file that cannot be used is logged and stays: a grant may name its key. */
    public static NodeKeyPair readOrCreate(Path directory, String name, Executor disk) {
        try {
            Optional<NodeKeyPair> stored = read(directory, name);
            if (stored.isPresent()) {
                return stored.get();
            }
            Path file = directory.resolve(Files.exists(directory.resolve(FILE)) ? NEXT : FILE);
            return next(directory, name).orElseGet(() -> create(file, name, disk));
        } catch (IOException e) {
            LOG.warn(
                    "ignoring {}: {}; this host has another node key at each start until you repair or delete it",
                    directory.resolve(FILE),
                    IoErrors.text(e));
            return NodeKeyPair.generate(new SecureRandom());
        }
    }

    private static Optional<NodeKeyPair> next(Path directory, String name) {
        try {
            return readFile(directory.resolve(NEXT), name);
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    /** The agent has started with this key. If the key is new, it replaces that of the former name. */
    public static void settle(Path directory, String name, NodeKey key) {
        try {
            if (next(directory, name).filter(next -> next.key().equals(key)).isPresent()) {
                Files.move(directory.resolve(NEXT), directory.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            LOG.warn("cannot write {}: {}", directory.resolve(FILE), IoErrors.text(e));
        }
    }

    private static NodeKeyPair create(Path file, String name, Executor disk) {
        NodeKeyPair keys = NodeKeyPair.generate(new SecureRandom());
        disk.execute(() -> {
            try {
                writeFile(file, name, keys);
            } catch (IOException e) {
                LOG.warn(
                        "cannot write {}: {}; this host has another node key after its next start",
                        file,
                        IoErrors.text(e));
            }
        });
        return keys;
    }

    /** @throws IOException also if the file is damaged */
    public static Optional<NodeKeyPair> read(Path directory, String name) throws IOException {
        return readFile(directory.resolve(FILE), name);
    }

    private static Optional<NodeKeyPair> readFile(Path file, String name) throws IOException {
        try {
            return AtomicFiles.read(file, MAX_BYTES)
                    .map(bytes -> ListFile.decode(FILE, bytes, line -> line))
                    .filter(lines -> lines.size() > 1 && lines.get(1).equals(name))
                    .map(lines -> NodeKeyPair.parse(lines.get(0)));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    public static void write(Path directory, String name, NodeKeyPair keys) throws IOException {
        writeFile(directory.resolve(FILE), name, keys);
    }

    private static void writeFile(Path file, String name, NodeKeyPair keys) throws IOException {
        AtomicFiles.replace(file, ByteBuffer.wrap(ListFile.encode(FILE, List.of(keys.text(), name))));
    }
}
