package io.onlink.core.state;

import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads and writes the files of {@link PeerCacheFile} and {@link RejoinFile} without their threads, for the simulation. */
public final class BareFiles {
    private BareFiles() {}

    /** Writes the peer cache. Failures are ignored. */
    public static void write(Path directory, List<Advertisement> peers) {
        write(directory, "view", PeerCacheFile.encode(peers));
    }

    /** Writes the rejoin addresses. Failures are ignored. */
    public static void writePlaces(Path directory, List<Contact> addresses) {
        write(directory, "places", RejoinFile.encode(addresses));
    }

    /** The rejoin addresses in the file. */
    public static List<Contact> places(Path directory) {
        return RejoinFile.read(directory);
    }

    private static void write(Path directory, String name, byte[] bytes) {
        try {
            Files.createDirectories(directory);
            Files.write(directory.resolve(name), bytes);
        } catch (IOException full) {
            // The agent counts and repeats failed writes; the simulation needs neither.
            return;
        }
    }
}
