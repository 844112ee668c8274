package io.onlink.feature.hostcheck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.log.LogLines;
import io.onlink.control.Statuses;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.Hops;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.observe.metrics.Scrapes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class HostChecksTest {
    private static final PassReport PASS = Reports.of(
            "event",
            0,
            Hops.result(PeerView.EMPTY, List.of(), List.of(), true),
            Status.STARTING,
            new PassReport.Members(0, 0, 0, 0),
            false,
            List.of());
    private static final Problem RULE = Code.FIREWALL_INPUT.error("a rule drops ESP");

    private final AtomicReference<Forwarding> told = new AtomicReference<>();

    @Test
    void slowCheckDoesNotDelayTheLoop() {
        Semaphore slow = new Semaphore(0);
        AtomicInteger checks = new AtomicInteger();
        try (HostChecks host = new HostChecks(
                (result, paths) -> {
                    checks.incrementAndGet();
                    slow.acquireUninterruptibly();
                    return new HostChecks.Findings(List.of(RULE), Forwarding.UNCHECKED);
                },
                told::set,
                () -> {},
                Statuses.history())) {
            host.afterPass(PASS);
            await().until(slow::hasQueuedThreads);
            for (int i = 0; i < 100; i++) {
                host.afterPass(PASS);
            }
            slow.release(100);
            await().until(() -> Statuses.of(host).problems().equals(List.of(RULE)));
            assertThat(checks).hasValueLessThan(3);
            assertThat(Scrapes.lines(host)).contains("onlink_host_obstacles{kind=\"firewall_input\"} 1.0");
        }
    }

    @Test
    void faultInACheckIsAProblemAndKeepsTheFindings() {
        AtomicInteger checks = new AtomicInteger();
        try (LogLines log = new LogLines(HostChecks.class);
                HostChecks host = new HostChecks(
                        (result, paths) -> {
                            if (checks.incrementAndGet() > 1) {
                                throw new IllegalStateException("thrown by the test");
                            }
                            return new HostChecks.Findings(List.of(RULE), Forwarding.UNCHECKED);
                        },
                        told::set,
                        () -> {},
                        Statuses.history())) {
            await().atMost(Duration.ofSeconds(30)).until(() -> {
                host.afterPass(PASS);
                return checks.get() > 2;
            });
            assertThat(Statuses.of(host).problems())
                    .map(Problem::text)
                    .containsExactly(RULE.text(), "the checks of this host fail: IllegalStateException");
            assertThat(log.taken()).hasSize(1);
            assertThat(told).hasValue(Forwarding.ASSUMED);
        }
    }
}
