package io.onlink.feature.hostcheck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.log.LogLines;
import io.onlink.control.Statuses;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.Hops;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.PeerLinks;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.core.route.plan.Way;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.path.probe.Forwarding;
import io.onlink.linux.model.Table;
import io.onlink.linux.model.Via;
import io.onlink.observe.metrics.Scrapes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
            await().until(() -> {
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

    @Test
    void overloadDoesNotDelayTheCheckForTrials() {
        AtomicInteger checks = new AtomicInteger();
        try (HostChecks host = new HostChecks(
                (result, paths) -> new HostChecks.Findings(List.of(), Forwarding.UNCHECKED),
                forwarding -> checks.incrementAndGet(),
                () -> {},
                Statuses.history())) {
            host.slowDownBy(() -> Duration.ofMinutes(1).toNanos());
            host.afterPass(PASS);
            await().until(() -> checks.get() == 1);
            host.afterPass(withBetterCarrier());
            await().atMost(Duration.ofSeconds(60)).until(() -> checks.get() == 2);
        }
    }

    private static final class Better implements Carrier {
        @Override
        public Format format() {
            return new Format(9, "better", 0, SharedIpip.FORMAT.families(), Optional.empty());
        }

        @Override
        public Optional<Way> to(Peer peer, PathFacts facts, PeerLinks links) {
            return Optional.empty();
        }
    }

    private static PassReport withBetterCarrier() {
        Peer b = new Peer(new NodeName("b"), Ipv4.parse("192.0.2.2"), List.of(Prefix.parse("10.42.2.0/24")));
        Way tunnel = Hops.ipip(b).way();
        Hop hop = new Hop(
                b, tunnel, List.of(Way.of(new Better(), b.nodeIp(), Via.peerLink("ol-b")), tunnel), false, 1480);
        ReconcileResult empty = Hops.result(PeerView.EMPTY, List.of(), List.of(), true);
        ReconcileResult result = new ReconcileResult(
                PeerView.EMPTY, Plan.EMPTY, empty.dump(), Table.EMPTY, List.of(), List.of(), true, List.of(hop), 1480);
        return Reports.of("event", 0, result, Status.STARTING, new PassReport.Members(0, 0, 0, 0), false, List.of());
    }
}
