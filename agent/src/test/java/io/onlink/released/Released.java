package io.onlink.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Reads the lists of released names. */
public final class Released {
    private Released() {}

    public static List<String> names(String file) {
        try {
            return Files.readAllLines(Path.of("src", "test", "resources", "released", file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
