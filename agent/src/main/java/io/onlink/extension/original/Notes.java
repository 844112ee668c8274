package io.onlink.extension.original;

/**
 * Keeps the original values of sysctls, so that {@code onlink cleanup} can restore them. A sysctl's name is its path
 * below {@code net/ipv4}. Any thread may call these methods.
 */
public interface Notes {
    /** Records the original value of a sysctl, unless a value is already recorded. */
    void noteSysctl(String name, int value);

    /** Returns whether an original value is recorded for the sysctl {@code name}. */
    boolean hasChanged(String name);
}
