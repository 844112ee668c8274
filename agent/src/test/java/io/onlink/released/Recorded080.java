package io.onlink.released;

import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.feature.grants.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** What a mesh of 0.8.0 has stored and sent. The README in each directory tells how it was recorded. */
public final class Recorded080 {
    public static final Path STATE = Recorded.copyOf("state-9cb9edf5");

    /** The boot id for which the frames of the types 8 and 16 are signed. */
    public static final long RECEIVER = 2;

    public static final Path WIRE = Path.of("src", "test", "resources", "wire-9cb9edf5");

    private Recorded080() {}

    public static List<String> frameNames() throws IOException {
        return lines("frames.txt").map(words -> words[0]).toList();
    }

    public static byte[] frame(String name) throws IOException {
        return bytes("frames.txt", name);
    }

    /** Returns the frame without its type. */
    public static byte[] payload(String name) throws IOException {
        byte[] frame = frame(name);
        return Arrays.copyOfRange(frame, 1, frame.length);
    }

    public static byte[] advertisement(String name) throws IOException {
        return bytes("advertisements.txt", name);
    }

    public static Advertisement h1() throws IOException {
        return AdvertisementCodec.decode(advertisement("h1"));
    }

    /** Returns the node key of h1. */
    public static NodeKeyPair nodeKey() throws IOException {
        return NodeKeyFile.read(STATE, "h1").orElseThrow();
    }

    public static Authority authority() throws IOException {
        return Authority.parse(Files.readString(STATE.resolve("authority.pub")));
    }

    private static byte[] bytes(String file, String name) throws IOException {
        return lines(file)
                .filter(words -> words[0].equals(name))
                .map(words -> HexFormat.of().parseHex(words[1]))
                .findAny()
                .orElseThrow();
    }

    private static Stream<String[]> lines(String file) throws IOException {
        return Files.readAllLines(WIRE.resolve(file)).stream().map(line -> line.split(" ", 2));
    }
}
