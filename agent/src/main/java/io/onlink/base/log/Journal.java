package io.onlink.base.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The journal of systemd, if standard error leads there. It adds the time to each line, and reads a priority from its start (sd-daemon(3)). */
public final class Journal {
    // The priorities of syslog(3).
    public static final int ERROR = 3;
    static final int WARNING = 4;
    static final int INFO = 6;
    static final int DEBUG = 7;

    static final boolean CONNECTED = isStream(System.getenv("JOURNAL_STREAM"), Path.of("/proc/self/fd/2"));

    private Journal() {}

    /** Children inherit the variable even if their output leads elsewhere, so device and inode must match (systemd.exec(5)). */
    static boolean isStream(@Nullable String variable, Path stream) {
        try {
            return variable != null
                    && variable.equals(
                            Files.getAttribute(stream, "unix:dev") + ":" + Files.getAttribute(stream, "unix:ino"));
        } catch (IOException e) {
            return false;
        }
    }

    /** The text for standard error: with the priority before each line if that is the journal, and otherwise unchanged. */
    public static String marked(int priority, String text) {
        return CONNECTED ? text.replaceAll("(?md)^", "<" + priority + ">") : text;
    }
}
