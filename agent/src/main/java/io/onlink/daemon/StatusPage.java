package io.onlink.daemon;

import io.onlink.agent.PassReport;
import io.onlink.agent.Status;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.probe.Path;
import io.onlink.route.Failure;
import io.onlink.route.Link;
import io.onlink.route.ReconcileResult;
import java.util.List;
import java.util.function.Supplier;

/**
 * The output of {@code onlink status} and {@code onlink paths}. Any thread.
 *
 * <p>Each part of the agent provides its own lines. A part that has not started yet has none.
 */
final class StatusPage {
    volatile Ipv4 nodeIp = Ipv4.ANY;
    volatile Status status = Status.STARTING;

    /** This host's own subnets; none as long as the agent looks for one. */
    volatile List<Prefix> ownSubnets = List.of();

    volatile List<Failure> failures = List.of();
    volatile int tunnelMtu;
    volatile Supplier<String> gossip = StatusPage::nothing;
    volatile Supplier<String> seeds = StatusPage::nothing;
    volatile Supplier<String> subnet = StatusPage::nothing;
    volatile Supplier<String> filter = StatusPage::nothing;
    volatile Supplier<String> host = StatusPage::nothing;
    volatile Supplier<String> pathProblems = StatusPage::nothing;
    volatile Supplier<String> paths = () -> "not probing: the agent is starting\n";
    volatile Supplier<List<Path>> measured = List::of;

    /** Takes the state after a pass. If the kernel could not be read, its last known state stays. */
    void update(PassReport report, String tunnel) {
        status = report.status();
        ReconcileResult result = report.result();
        if (result != null) {
            failures = result.failures();
            tunnelMtu = result.dump().link(tunnel).map(Link::mtu).orElse(0);
        }
    }

    private static String nothing() {
        return "";
    }

    String text() {
        return Status.aligned(gossip.get()
                + seedLine()
                + subnet.get()
                + filter.get()
                + status.text()
                + host.get()
                + pathProblems.get());
    }

    private String seedLine() {
        String text = seeds.get();
        return text.isEmpty() ? "" : "seeds " + text + "\n";
    }
}
