package io.onlink.feature.services.command.containers;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Notices that Podman begins to stop a container. Podman has no event for that, but it writes the state "stopping" into
 * its database before it sends the signal.
 *
 * <p>Each health check writes to that database too, and asking Podman takes two processes. So this class first looks
 * for that state in the bytes of the file. The result only triggers a pass, which then asks Podman.
 */
final class PodmanStops {
    /** Marks a stopping container in the JSON that SQLite and BoltDB store. 8 is libpod's ContainerStateStopping. */
    private static final String STOPPING = "{\"state\":8,";

    /** A Podman database with more bytes than this is not searched, so each write to it triggers a pass. */
    private static final int MAX_BYTES = 16 << 20;

    private List<String> seen = List.of();

    /** Returns the files of SQLite and of BoltDB in this directory of Podman's storage. Only one of them exists. */
    static List<Path> databases(Path storage) {
        return List.of(storage.resolve("db.sql"), storage.resolve("libpod/bolt_state.db"));
    }

    /** Returns whether the database shows a stopping container that the last call did not see. Not thread-safe. */
    boolean hasNews(Path database) {
        try {
            if (Files.size(database) > MAX_BYTES) {
                return true;
            }
            String bytes = Files.readString(database, StandardCharsets.ISO_8859_1);
            List<String> now = new ArrayList<>();
            for (int at = bytes.indexOf(STOPPING); at >= 0; at = bytes.indexOf(STOPPING, at + 1)) {
                // The start of the record identifies the container: it has its directories and its start time.
                now.add(bytes.substring(at, Math.min(bytes.length(), at + 512)));
            }
            boolean news = !seen.containsAll(now);
            seen = now;
            return news;
        } catch (IOException e) {
            return true;
        }
    }
}
