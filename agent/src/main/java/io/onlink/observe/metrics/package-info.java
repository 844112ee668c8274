/**
 * Metrics for Prometheus. {@link io.onlink.observe.metrics.Metric} lists them all.
 *
 * <p>Each scrape reads every {@link io.onlink.observe.metrics.Source}. Series with known label values start at 0, so that
 * a rate includes the first event. Only series with the label {@code peer} grow with the mesh, up to a limit.
 */
@NullMarked
package io.onlink.observe.metrics;

import org.jspecify.annotations.NullMarked;
