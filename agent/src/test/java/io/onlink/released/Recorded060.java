package io.onlink.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * This class gives access to recorded messages and state files in the formats that were new in release 0.6.0.
 * {@link Recorded050} does the same for release 0.5.0. The README next to the recordings tells how they were made.
 */
public final class Recorded060 {
    public static final Path WIRE = Recorded.WIRE.resolveSibling("wire-71243628");
    public static final Path STATE = Recorded.copyOf(WIRE.resolveSibling("state-71243628"));

    private Recorded060() {}

    public static byte[] advertisement(String name) throws IOException {
        return Files.readAllLines(WIRE.resolve("advertisements.txt")).stream()
                .map(line -> line.split(" ", 2))
                .filter(words -> words[0].equals(name))
                .map(words -> HexFormat.of().parseHex(words[1]))
                .findAny()
                .orElseThrow();
    }
}
