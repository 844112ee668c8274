package io.onlink.feature.report;

import io.onlink.core.loop.PassReport;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Tells the operator that gossip has no room for more hosts. */
public final class SizeReport implements Subsystem {
    private final BooleanSupplier full;
    private final ProblemLog log;

    /** {@code full} says whether gossip ignores new members. */
    public SizeReport(BooleanSupplier full, History history) {
        this.full = full;
        this.log = new ProblemLog(history);
    }

    @Override
    public void afterPass(PassReport report) {
        log.update(
                full.getAsBoolean()
                        ? List.of(Code.CLAIM
                                .error("the mesh is full, so new hosts are ignored; the routes to the others stay")
                                .advise("remove hosts, or split the mesh"))
                        : List.of());
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        log.current().forEach(to::problem);
    }
}
