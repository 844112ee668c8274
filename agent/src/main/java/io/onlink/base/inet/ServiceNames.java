package io.onlink.base.inet;

import java.util.Locale;
import java.util.regex.Pattern;

/** The syntax of the names of services. */
public final class ServiceNames {
    /** The ending of all names in the mesh. */
    public static final String DOMAIN = ".onlink";

    private static final Pattern NAME = Pattern.compile("[a-z0-9_-]{1,63}");

    private ServiceNames() {}

    /** Whether a service can have this name: one DNS label in lower case (RFC 1035 section 2.3.4). */
    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /** The name in a word such as {@code db} or {@code DB.onlink}. Throws {@link IllegalArgumentException} with a message for people. */
    public static String name(String word) {
        String name = withoutDomain(word);
        if (!isName(name)) {
            throw new IllegalArgumentException(
                    "a service has a name of 1 to 63 characters of a-z 0-9 _ - , not '" + word + "'");
        }
        return name;
    }

    /** The word in lower case, and without a final {@link #DOMAIN}. */
    public static String withoutDomain(String word) {
        String lower = word.toLowerCase(Locale.ROOT);
        return lower.endsWith(DOMAIN) ? lower.substring(0, lower.length() - DOMAIN.length()) : lower;
    }
}
