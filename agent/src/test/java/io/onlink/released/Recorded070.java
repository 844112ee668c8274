package io.onlink.released;

import java.nio.file.Path;

/** The files that were new in release 0.7.0. The README in its directory tells how they were made. */
public final class Recorded070 {
    public static final Path STATE = Recorded.copyOf("state-562df491");

    private Recorded070() {}
}
