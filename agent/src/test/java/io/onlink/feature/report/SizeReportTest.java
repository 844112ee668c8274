package io.onlink.feature.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.control.StatusPage;
import io.onlink.control.Statuses;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

class SizeReportTest {
    private static final PassReport PASS =
            Reports.of("event", 1, null, Status.STARTING, new PassReport.Members(0, 0, 0, 0), false, List.of());

    private boolean full = true;
    private final SizeReport report = new SizeReport(() -> full, Statuses.history());

    @Test
    void fullMeshIsAProblemUntilThereIsRoom() {
        report.afterPass(PASS);
        assertThat(StatusPage.text(Statuses.of(report)))
                .contains("the mesh is full, so new hosts are ignored; the routes to the others stay")
                .contains("remove hosts, or split the mesh");

        full = false;
        report.afterPass(PASS);
        assertThat(Statuses.of(report).problems()).isEmpty();
    }
}
