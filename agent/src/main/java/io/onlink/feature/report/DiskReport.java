package io.onlink.feature.report;

import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.feature.Subsystem;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;

/** Reports the failed writes of state files. */
public record DiskReport(StateDirectory state) implements Subsystem {
    @Override
    public void describe(NodeStatus.Builder to) {
        state.failure()
                .ifPresent(text ->
                        to.problem(Code.STATE_DIR.note(text).advise("make room on that disk, or make it writable")));
    }

    @Override
    public void measure(Readings to) {
        to.set(Metric.STATE_WRITE_ERRORS, (double) state.failureCount());
    }
}
