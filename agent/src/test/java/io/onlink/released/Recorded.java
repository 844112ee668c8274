package io.onlink.released;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.extension.original.OriginalState;
import io.onlink.feature.grants.Authority;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/** What a mesh of 0.3.0 has stored. The README in its directory tells how it was recorded. */
public final class Recorded {
    public static final Path STATE = copyOf("state-50ab3004");

    private Recorded() {}

    /** The agent refuses state that a group can write, and the files of a checkout may have that mode. */
    public static Path copyOf(String folder) {
        try (Stream<Path> files = Files.list(Path.of("src", "test", "resources", folder))) {
            Path copy = Files.createTempDirectory(Path.of("target"), "state");
            for (Path file : files.toList()) {
                Files.write(copy.resolve(file.getFileName()), Files.readAllBytes(file));
            }
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Of h1. */
    public static NodeKeyPair nodeKey() throws IOException {
        return NodeKeyFile.read(STATE, "h1").orElseThrow();
    }

    public static Authority authority() throws IOException {
        return Authority.parse(Files.readString(STATE.resolve("authority.pub")));
    }

    /** Opens a copy of the file {@code before} in {@code directory}, as if its agent had run in this namespace. */
    public static OriginalState notes(Path state, Path directory) throws IOException {
        Files.writeString(
                directory.resolve("before"),
                Files.readString(state.resolve("before"))
                        .replaceFirst("here = .*", Matcher.quoteReplacement("here = " + ProcFiles.here())));
        return OriginalState.in(directory);
    }

    public static Ipv4 nodeIp(int host) {
        return Ipv4.parse("198.51.100." + host);
    }
}
