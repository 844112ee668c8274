package io.onlink.control;

import io.onlink.base.config.Seed;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PeerStatus;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Progress;
import io.onlink.feature.report.SeedReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What {@code onlink init} and {@code onlink join} wait for. */
final class ProgressPage {
    private static final int MAX_PINGED = 3;

    private ProgressPage() {}

    /** Probes end at the host, so {@code forwards} has to say whether the packets of workloads pass too. It is empty until that is known. */
    static Progress of(NodeStatus status, List<Seed> seeds, Optional<Boolean> forwards) {
        List<Problem> errors = status.problems().stream()
                .filter(problem -> !problem.isNote())
                // Another host's wait for a subnet does not delay this one.
                .filter(problem ->
                        problem.code() != Code.NO_SUBNET || problem.subject().isEmpty())
                .toList();
        Set<Code> codes = errors.stream().map(Problem::code).collect(Collectors.toSet());
        if (codes.contains(Code.CHOOSING)) {
            return progress(Progress.Stage.WORKING, "choosing a subnet");
        }
        if (!status.ready()) {
            if (!status.viewComplete()
                    && !seeds.isEmpty()
                    && (codes.contains(Code.NO_SEED) || codes.containsAll(Set.of(Code.NO_SUBNET, Code.STARTING)))) {
                return progress(Progress.Stage.WAITING, "waiting for an answer from " + SeedReport.names(seeds));
            }
            return progress(
                    Set.of(Code.STARTING).containsAll(codes) ? Progress.Stage.WORKING : Progress.Stage.WAITING,
                    errors.stream()
                            .filter(one -> one.code() == Code.NO_SUBNET && !codes.contains(Code.STARTING))
                            .map(Problem::text)
                            .findFirst()
                            .orElse(""));
        }
        String joined = StatusPage.joined(status);
        if (status.peers().isEmpty()) {
            return progress(Progress.Stage.ALONE, joined);
        }
        if (forwards.isEmpty()) {
            return progress(Progress.Stage.WORKING, "");
        }
        if (!forwards.get()) {
            return progress(Progress.Stage.UNANSWERED, "waiting until this host forwards the packets of the mesh");
        }
        if (status.peers().stream().anyMatch(PeerStatus::isReachable)) {
            return progress(Progress.Stage.CONNECTED, joined);
        }
        if (status.notProbing().isEmpty()) {
            return progress(Progress.Stage.UNANSWERED, "waiting for the first packet through the tunnel");
        }
        return new Progress(
                Progress.Stage.UNTESTED,
                joined,
                status.peers().stream()
                        .flatMap(peer -> peer.peer().subnets().stream())
                        .map(Prefix::tunnelAddress)
                        .limit(MAX_PINGED)
                        .toList());
    }

    private static Progress progress(Progress.Stage stage, String text) {
        return new Progress(stage, text, List.of());
    }
}
