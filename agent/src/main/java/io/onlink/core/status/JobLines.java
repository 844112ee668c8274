package io.onlink.core.status;

/** Defines the lines in which the agent reports a job, such as a key rotation, to the command that started it. */
public final class JobLines {
    /** A line that begins with this character goes to the command's standard output. */
    public static final char OUTPUT = 'o';

    /** A line that begins with this character belongs to the error that ends the command. */
    public static final char ERROR = 'e';

    /** A line that begins with this character has the statement that the authority must sign. */
    public static final char STATEMENT = 's';

    /** A failed job has this statement if {@code onlink forget} may help. */
    public static final String HOSTS_ARE_GONE = "gone";

    /** Only the command knows whether the user has given {@code --authority}, so it fills in this field. */
    private static final String AUTHORITY_FIELD = "{authority}";

    private JobLines() {}

    /** Quotes a command that a line advises, and that the authority must sign in a mesh with grants. */
    public static String advise(String command) {
        return "'" + command + AUTHORITY_FIELD + "'";
    }

    /** Returns the text to print, in which {@code authorityOption} follows each advised command. */
    public static String fill(String text, String authorityOption) {
        return text.replace(AUTHORITY_FIELD, authorityOption);
    }
}
