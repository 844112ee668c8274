package io.onlink.base.config;

import java.util.regex.Pattern;

/**
 * A problem with a setting, for people.
 *
 * @param setting its key, or the unknown name that was given
 * @param origin where it came from: {@code flag --mtu}, {@code environment ONLINK_MTU}, {@code
 *     /etc/onlink/onlink.yaml line 7} or {@code default}
 * @param text the cause and what to do
 * @param isUnknownFlag whether the problem is a flag that the command does not have
 */
public record SettingError(String setting, String origin, String text, boolean isUnknownFlag) {
    /** A longer part, in characters, loses its middle: the end says what is wrong. */
    private static final int MAX_LENGTH = 300;

    private static final int KEPT_START = 100;

    /** Shown by number: many of them look like another character or like nothing. */
    private static final Pattern OTHER = Pattern.compile("[^\\x20-\\x7e]");

    public SettingError {
        setting = printable(setting);
        origin = printable(origin);
        text = printable(text);
    }

    private static String printable(String text) {
        String ascii = OTHER.matcher(text)
                .replaceAll(match -> String.format("<U+%04X>", match.group().codePointAt(0)));
        int end = ascii.length() - (MAX_LENGTH - KEPT_START);
        return ascii.length() > MAX_LENGTH ? ascii.substring(0, KEPT_START) + "..." + ascii.substring(end) : ascii;
    }

    @Override
    public String toString() {
        return setting + ": " + text + (origin.equals(Origin.DEFAULT.text()) ? "" : " (" + origin + ")");
    }
}
