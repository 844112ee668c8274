package io.onlink.base.error;

/** A command ends without doing its work: one line that names the cause and the next step, and an exit status of sysexits.h. */
public final class ExitException extends Exception {
    private static final long serialVersionUID = 1L;

    /** {@code EX_USAGE}: there is no such command. */
    public static final int USAGE = 64;

    /** {@code EX_UNAVAILABLE}: no agent answers, or something that the agent needs is missing. */
    public static final int UNAVAILABLE = 69;

    /** {@code EX_SOFTWARE}: a bug in Onlink. */
    public static final int FAULT = 70;

    /** {@code EX_IOERR}: the output cannot be written. */
    public static final int NOT_WRITTEN = 74;

    /** {@code EX_NOPERM}: the command needs root or CAP_NET_ADMIN. */
    public static final int NO_PERMISSION = 77;

    /** {@code EX_CONFIG}: a setting, or a file that it names, cannot be used. */
    public static final int CONFIG = 78;

    private final int status;

    public ExitException(int status, String text) {
        super(text);

        this.status = status;
    }

    public static ExitException config(String text) {
        return new ExitException(CONFIG, text);
    }

    public static ExitException unavailable(String text) {
        return new ExitException(UNAVAILABLE, text);
    }

    /** For a kernel error; see {@link #statusOf}. */
    public static ExitException of(String errno, String text) {
        return new ExitException(statusOf(errno), text);
    }

    /** The exit status for a kernel error, given by name such as {@code EPERM}. */
    public static int statusOf(String errno) {
        return errno.equals("EPERM") || errno.equals("EACCES") ? NO_PERMISSION : UNAVAILABLE;
    }

    public String text() {
        return String.valueOf(getMessage());
    }

    public int status() {
        return status;
    }
}
