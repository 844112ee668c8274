package io.onlink.released;

import java.nio.file.Path;

/** The files and messages that were new in release 0.7.0. The README in each directory tells how they were made. */
public final class Recorded070 {
    public static final Path WIRE = Recorded.WIRE.resolveSibling("wire-562df491");
    public static final Path STATE = Recorded.copyOf(WIRE.resolveSibling("state-562df491"));

    private Recorded070() {}
}
