package io.onlink.state;

import io.onlink.config.IoErrors;
import io.onlink.mesh.key.NodeKeyPair;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file {@code node-key}: this host's private key and its name. A clone with another name makes a key of its own. */
public final class NodeKeyFile {
    public static final String FILE = "node-key";

    private static final int MAX_BYTES = 1024;
    private static final Logger LOG = LoggerFactory.getLogger(NodeKeyFile.class);

    private NodeKeyFile() {}

    /** The stored key, or a new one. A file that cannot be used is logged and stays: a grant may name its key. */
    public static NodeKeyPair readOrCreate(Path directory, String name, Executor disk) {
        try {
            return read(directory, name).orElseGet(() -> create(directory, name, disk));
        } catch (IOException e) {
            LOG.warn(
                    "ignoring {}: {}; this host has another node key at each start until you repair or delete it",
                    directory.resolve(FILE),
                    IoErrors.text(e));
            return NodeKeyPair.generate(new SecureRandom());
        }
    }

    private static NodeKeyPair create(Path directory, String name, Executor disk) {
        NodeKeyPair keys = NodeKeyPair.generate(new SecureRandom());
        disk.execute(() -> {
            try {
                write(directory, name, keys);
            } catch (IOException e) {
                LOG.warn(
                        "cannot write {}: {}; this host has another node key after its next start",
                        directory.resolve(FILE),
                        IoErrors.text(e));
            }
        });
        return keys;
    }

    /** @throws IOException also if the file is damaged */
    public static Optional<NodeKeyPair> read(Path directory, String name) throws IOException {
        try {
            return AtomicFiles.read(directory.resolve(FILE), MAX_BYTES)
                    .map(bytes -> ListFile.decode(FILE, bytes, line -> line))
                    .filter(lines -> lines.size() > 1 && lines.get(1).equals(name))
                    .map(lines -> NodeKeyPair.parse(lines.get(0)));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    public static void write(Path directory, String name, NodeKeyPair keys) throws IOException {
        AtomicFiles.replace(
                directory.resolve(FILE), ByteBuffer.wrap(ListFile.encode(FILE, List.of(keys.text(), name))));
    }
}
