package io.onlink.linux.model;

/** The kernel could not be read or changed at all. A single refused change is a {@link Failure} instead. */
public final class KernelException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String text;
    private final String errno;

    /**
     * An error for people.
     *
     * @param message what failed, the kernel's reason, and what to do
     * @param errno its name, such as EPERM; empty if the kernel gave none
     */
    public KernelException(String message, String errno) {
        super(message);
        this.text = message;
        this.errno = errno;
    }

    /** The message, never null. */
    public String text() {
        return text;
    }

    /** Name of the errno, or empty. */
    public String errno() {
        return errno;
    }
}
