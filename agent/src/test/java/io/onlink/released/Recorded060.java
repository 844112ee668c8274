package io.onlink.released;

import java.nio.file.Path;

/**
 * This class gives access to recorded state files in the formats that were new in release 0.6.0.
 * {@link Recorded050} does the same for release 0.5.0. The README next to the recordings tells how they were made.
 */
public final class Recorded060 {
    public static final Path STATE = Recorded.copyOf("state-71243628");

    private Recorded060() {}
}
