package io.onlink.feature.names;

import io.onlink.feature.workload.NetworkFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Gives dnsmasq the addresses of the services. It works like a {@link RootRequest}, but root's part is a short script in
 * {@code onlink-units}.
 *
 * <p>{@code onlink-names.service} checks and copies the file {@code services} of the run directory, and reloads dnsmasq.
 */
final class ServicesFile {
    static final String NAME = "services";
    static final String REQUEST = "services.pending";

    private ServicesFile() {}

    /** Asks root to copy this text in the format of hosts(5), unless dnsmasq has it. Returns whether it has. */
    static boolean offer(Path runDir, String text) throws IOException {
        Path copy = ResolverFiles.DIRECTORY.resolve(NAME);
        boolean copied = Files.exists(copy) ? Files.readString(copy).equals(text) : text.isEmpty();
        if (!copied && Files.isDirectory(runDir)) {
            NetworkFiles.write(runDir.resolve(NAME), text);
            NetworkFiles.write(runDir.resolve(REQUEST), "");
        }
        return copied;
    }
}
