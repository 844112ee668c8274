package io.onlink.feature.meshsettings;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A host's report of a lost line.
 *
 * @param id the {@link SettingsLine#id} of that line
 * @param text tells a user what is lost
 */
public record Loss(String id, String text) {
    private static final Pattern LINE = Pattern.compile("^(" + SettingsLine.ID + ") (.+)$", Pattern.MULTILINE);

    /** Reads the lines that {@link #toString} has written, and skips all others. */
    static Stream<Loss> in(String lines) {
        return LINE.matcher(lines).results().map(line -> new Loss(line.group(1), line.group(2)));
    }

    @Override
    public String toString() {
        return id + " " + text;
    }
}
