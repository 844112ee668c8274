package io.onlink.host.workload;

/**
 * Something that is wrong with the network of this host's workloads.
 *
 * @param text the cause, its effect and what to do
 * @param isNote whether it may be intended, or packets pass anyway
 */
public record Problem(String text, boolean isNote) {
    /** A problem that is no note. */
    public Problem(String text) {
        this(text, false);
    }
}
