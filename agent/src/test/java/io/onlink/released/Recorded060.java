package io.onlink.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * This class gives access to recordings of the formats that 0.6.0 has added to the formats in {@link Recorded050}. The
 * README in each directory tells how the files were recorded.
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
