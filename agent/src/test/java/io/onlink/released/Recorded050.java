package io.onlink.released;

import java.nio.file.Path;

/** What 0.5.0 has added to the formats in {@link Recorded040}. Its README tells how it was recorded. */
public final class Recorded050 {
    public static final Path STATE = Recorded.copyOf("state-99ede2ba");

    private Recorded050() {}
}
