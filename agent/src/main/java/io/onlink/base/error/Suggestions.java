package io.onlink.base.error;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;

/** Suggests a name for a misspelt one. */
public final class Suggestions {
    /** Longer names are not compared: the time grows with the product of the lengths. */
    private static final int MAX_LENGTH = 40;

    private Suggestions() {}

    /** Returns {@code "; did you mean mtu?"}, or an empty string if no name is similar. */
    public static String suggest(String given, Collection<String> names) {
        if (given.length() > MAX_LENGTH) {
            return "";
        }
        String lower = given.toLowerCase(Locale.ROOT);
        return names.stream()
                .filter(name -> distance(lower, name.toLowerCase(Locale.ROOT)) <= tolerance(name))
                .min(Comparator.comparingInt(name -> distance(lower, name.toLowerCase(Locale.ROOT))))
                .map(name -> "; did you mean " + name + "?")
                .orElse("");
    }

    /** The number of wrong letters up to which a name is suggested. */
    private static int tolerance(String name) {
        String key = name.replaceFirst("^(--|ONLINK_)", "");
        return Math.min(3, key.length() / 2);
    }

    /** The number of insertions, deletions, replacements and swaps of neighbours (optimal string alignment). */
    public static int distance(String a, String b) {
        int[][] d = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    d[i][j] = i + j;
                    continue;
                }
                int replacement = d[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                d[i][j] = Math.min(replacement, Math.min(d[i - 1][j], d[i][j - 1]) + 1);
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    d[i][j] = Math.min(d[i][j], d[i - 2][j - 2] + 1);
                }
            }
        }
        return d[a.length()][b.length()];
    }
}
