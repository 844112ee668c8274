package io.onlink.feature.report;

import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;

/** Reports the failed writes of state files. */
public record DiskReport(StateDirectory state) implements Subsystem {
    @Override
    public void describe(NodeStatus.Builder to) {
        state.problem().ifPresent(to::problem);
    }

    @Override
    public void measure(Readings to) {
        to.set(Metric.STATE_WRITE_ERRORS, (double) state.failureCount());
    }
}
