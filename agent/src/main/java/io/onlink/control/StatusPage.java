package io.onlink.control;

import io.onlink.agent.PassReport;
import io.onlink.agent.Status;
import io.onlink.http.Response;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.ipsec.PairStatus;
import io.onlink.mesh.NodeName;
import io.onlink.probe.Path;
import io.onlink.route.Failure;
import io.onlink.route.Hop;
import io.onlink.route.ReconcileResult;
import io.onlink.subsystem.Workloads;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The output of {@code onlink status} and {@code onlink paths}. Any thread.
 *
 * <p>Each part of the agent provides its own lines. A part that has not started yet has none.
 */
public final class StatusPage {
    public final Workloads workloads = new Workloads();
    public volatile Ipv4 nodeIp = Ipv4.ANY;
    public volatile Status status = Status.STARTING;

    /** This host's own subnets; none as long as the agent looks for one. */
    public volatile List<Prefix> ownSubnets = List.of();

    public volatile List<Failure> failures = List.of();
    public volatile List<Hop> hops = List.of();
    public volatile Supplier<String> gossip = StatusPage::nothing;
    public volatile Supplier<String> seeds = StatusPage::nothing;
    public volatile Supplier<String> subnet = StatusPage::nothing;
    public volatile Supplier<String> filter = StatusPage::nothing;
    public volatile Supplier<String> overlay = StatusPage::nothing;
    public volatile Supplier<String> host = StatusPage::nothing;
    public volatile Supplier<String> pathProblems = StatusPage::nothing;
    public volatile Supplier<String> paths = () -> "not probing: the agent is starting\n";
    public volatile Supplier<List<Path>> measured = List::of;
    public volatile Supplier<String> encryption = StatusPage::nothing;
    public volatile Supplier<Map<NodeName, PairStatus>> pairs = Map::of;
    public volatile Supplier<Response> rekey = () -> Response.text(503, "the agent is starting; try again");

    /** Takes the state after a pass. If the kernel could not be read, its last known state stays. */
    public void update(PassReport report) {
        status = report.status();
        ReconcileResult result = report.result();
        if (result != null) {
            failures = result.failures();
            hops = result.hops();
        }
    }

    private static String nothing() {
        return "";
    }

    public String text() {
        return Status.aligned(gossip.get()
                + seedLine()
                + subnet.get()
                + filter.get()
                + status.text()
                + encryption.get()
                + pairLines()
                + overlay.get()
                + workloads.text()
                + host.get()
                + pathProblems.get());
    }

    /** A line for each peer that encryption concerns. */
    public String pairLines() {
        return pairs.get().entrySet().stream()
                .filter(pair -> pair.getValue().kind() != PairStatus.Kind.OFF)
                .map(pair -> "encrypt " + pair.getKey() + ": " + pair.getValue().text() + "\n")
                .collect(Collectors.joining());
    }

    private String seedLine() {
        String text = seeds.get();
        return text.isEmpty() ? "" : "seeds " + text + "\n";
    }
}
