package io.onlink.released;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.feature.grants.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;

/** What 0.4.0 has added to the formats in {@link Recorded}. The README in each directory tells how it was recorded. */
public final class Recorded040 {
    public static final Path WIRE = Recorded.WIRE.resolveSibling("wire-b6b00899");
    public static final Path STATE = Recorded.copyOf(WIRE.resolveSibling("state-b6b00899"));

    /** The two addresses of h5, which is behind shared NAT. */
    public static final Ipv4 PLACEHOLDER = Ipv4.parse("198.19.130.16");

    public static final Ipv4 PRIVATE_IP = Ipv4.parse("192.168.1.5");

    private Recorded040() {}

    public static byte[] frame(String name) throws IOException {
        return bytes("frames.txt", name);
    }

    /** The frame without its type. */
    public static byte[] payload(String name) throws IOException {
        byte[] frame = frame(name);
        return Arrays.copyOfRange(frame, 1, frame.length);
    }

    public static byte[] advertisement(String name) throws IOException {
        return bytes("advertisements.txt", name);
    }

    private static byte[] bytes(String file, String name) throws IOException {
        return Files.readAllLines(WIRE.resolve(file)).stream()
                .map(line -> line.split(" ", 2))
                .filter(words -> words[0].equals(name))
                .map(words -> HexFormat.of().parseHex(words[1]))
                .findAny()
                .orElseThrow();
    }

    /** Of h1. */
    public static NodeKeyPair nodeKey() throws IOException {
        return NodeKeyFile.read(STATE, "h1").orElseThrow();
    }

    public static Authority authority() throws IOException {
        return Authority.parse(Files.readString(WIRE.resolve("authority.pub")));
    }
}
