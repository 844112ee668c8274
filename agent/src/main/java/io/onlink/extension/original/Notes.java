package io.onlink.extension.original;

/** The original values of sysctls, for {@code onlink cleanup}. Names are paths below {@code net/ipv4}. Any thread. */
public interface Notes {
    /** Notes the value of a sysctl, unless there is a note for it. */
    void noteSysctl(String name, int value);

    /** Whether there is a note for it. */
    boolean hasChanged(String name);
}
