package io.onlink.observe.metrics;

import io.onlink.linux.model.KernelException;

/** A part of the agent that has metrics. */
@FunctionalInterface
public interface Source {
    /**
     * Writes the current values. Called at each scrape, on the scraping thread, so it must be fast.
     *
     * <p>If it throws, the metrics that it has not written keep their last values: Prometheus would take a drop to 0 and
     * back for a burst. The failure is logged once.
     */
    void measure(Readings to) throws KernelException;

    /** Corrects the values of other sources. It is called at each scrape, after all sources have been measured. */
    default void complete(Readings all) {}
}
