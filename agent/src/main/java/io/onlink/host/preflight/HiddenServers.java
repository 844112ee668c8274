package io.onlink.host.preflight;

import io.onlink.base.config.Config;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.nio.file.Path;
import java.util.List;

/**
 * Reports the servers that this host used at the agent's start, for as long as a route of the mesh hides them. A hidden
 * connection soon ends, and no new one can begin. So the connections are read only once, and a restart forgets those
 * that have ended.
 */
public final class HiddenServers implements Subsystem {
    private static final String ACCEPT = "if that is intended, end such connections and restart the agent; otherwise ";

    private final Overlaps atStart;
    private final ProblemLog problems;

    /** Reads the host whose root directory this is. The unreachable routes must be in the kernel already. */
    public HiddenServers(Config config, LinuxKernel kernel, Path root, History history) throws KernelException {
        this.atStart = new Overlaps(config, kernel, root, false);
        this.problems = new ProblemLog(history);
        judge(kernel.dump(), List.of());
    }

    @Override
    public void afterPass(PassReport report) {
        ReconcileResult result = report.result();
        if (result != null) {
            judge(result.dump(), result.view().peers());
        }
    }

    void judge(Dump dump, List<Peer> peers) {
        problems.update(atStart.hidden(dump.table().unreachable(), atStart.bridged(dump), peers).stream()
                .map(one -> one.isNote() ? one : one.run(ACCEPT + one.advice(), one.command()))
                .toList());
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        problems.current().forEach(to::problem);
    }

    @Override
    public void measure(Readings to) {
        for (Problem problem : problems.current()) {
            if (!problem.isNote()) {
                to.add(Metric.HOST_OBSTACLES, 1, problem.code().label());
            }
        }
    }
}
