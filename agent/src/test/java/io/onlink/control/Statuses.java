package io.onlink.control;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.feature.report.LoopStatus;
import io.onlink.observe.history.History;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;

/** The status of the host a, for tests. */
public final class Statuses {
    public static final NodeStatus.Self A =
            new NodeStatus.Self("a", Ipv4.parse("172.16.165.33"), List.of(Prefix.parse("10.42.1.0/24")), "test", "off");

    private Statuses() {}

    public static History history() {
        return new History(InstantSource.system());
    }

    /** What these subsystems say. */
    public static NodeStatus of(Subsystem... subsystems) {
        NodeStatus.Builder status = new NodeStatus.Builder(A, true);
        Stream.of(subsystems).forEach(subsystem -> subsystem.describe(status));
        return status.build();
    }

    /** The loop's part of the status after a pass. The result may be null. */
    public static Subsystem loop(Status status, ReconcileResult result) {
        LoopStatus loop = new LoopStatus("a", "tunl0", false, history());
        loop.afterPass(Reports.of("event", 0, result, status, new PassReport.Members(0, 0, 0, 0), false, List.of()));
        return loop;
    }

    /** The lines of {@code onlink status} that these subsystems had in the first releases. */
    public static String text(Subsystem... subsystems) {
        return StatusPage.text(of(subsystems)).replaceAll("(?m)^(status|problem|note|fix|carrier) .*\n", "");
    }

    public static String text(Status status) {
        return text(loop(status, null));
    }
}
