package io.onlink.released;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.feature.grants.Authority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** What a mesh of 0.3.0 has stored and sent. The README in each directory tells how it was recorded. */
public final class Recorded {
    public static final Path WIRE = Path.of("src", "test", "resources", "wire-50ab3004");
    public static final Path STATE = copyOf(WIRE.resolveSibling("state-50ab3004"));

    /** The boot id for which the frames of the types 8 and 16 are signed. */
    public static final long RECEIVER = 2;

    private Recorded() {}

    /** The agent refuses state that a group can write, and the files of a checkout may have that mode. */
    static Path copyOf(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            Path copy = Files.createTempDirectory(Path.of("target"), "state");
            for (Path file : files.toList()) {
                Files.write(copy.resolve(file.getFileName()), Files.readAllBytes(file));
            }
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static List<String> frameNames() throws IOException {
        return frames().map(words -> words[0]).toList();
    }

    public static byte[] frame(String name) throws IOException {
        return frames().filter(words -> words[0].equals(name))
                .map(words -> HexFormat.of().parseHex(words[1]))
                .findAny()
                .orElseThrow();
    }

    private static Stream<String[]> frames() throws IOException {
        return Files.readAllLines(WIRE.resolve("frames.txt")).stream().map(line -> line.split(" ", 2));
    }

    /** The frame without its type. */
    public static byte[] payload(String name) throws IOException {
        byte[] frame = frame(name);
        return Arrays.copyOfRange(frame, 1, frame.length);
    }

    /** Of h1. */
    public static byte[] advertisement() throws IOException {
        return HexFormat.of()
                .parseHex(Files.readString(WIRE.resolve("advertisement.txt")).strip());
    }

    public static Advertisement h1() throws IOException {
        return AdvertisementCodec.decode(advertisement());
    }

    /** Of h1. */
    public static NodeKeyPair nodeKey() throws IOException {
        return NodeKeyFile.read(STATE, "h1").orElseThrow();
    }

    public static Authority authority() throws IOException {
        return Authority.parse(Files.readString(WIRE.resolve("authority.pub")));
    }

    public static Ipv4 nodeIp(int host) {
        return Ipv4.parse("198.51.100." + host);
    }
}
