package io.onlink.feature.lan;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.Lan;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells the operator which host is the gateway of each LAN, and why a LAN gets no route on this host. */
public final class LanReport implements Subsystem {
    private final Config config;
    private final ProblemLog problems;
    private volatile List<Lan> lans = List.of();

    public LanReport(Config config, History history) {
        this.config = config;
        this.problems = new ProblemLog(history);
    }

    @Override
    public void afterPass(PassReport report) {
        ReconcileResult result = report.result();
        if (result == null) {
            return;
        }
        lans = result.view().lans();
        Stream<Problem> detached = config.lans().stream()
                .filter(lan -> !result.dump().isAttachedTo(lan))
                .map(this::detached);
        problems.update(Stream.concat(detached, lans.stream().flatMap(lan -> problem(lan).stream()))
                .toList());
    }

    /**
     * Reports that this host has no address in a LAN that it should offer. That is only a note if another host offers
     * the LAN, because a health check may have moved the address there.
     */
    private Problem detached(Prefix lan) {
        String text = "this host does not offer " + lan + " now, because no working link has an address there";
        return lans.stream()
                .filter(other -> other.prefix().equals(lan) && other.use() != Lan.Use.INVALID)
                .findFirst()
                .map(other -> Code.LAN.note(text + "; " + other.gateways().get(0) + " offers it"))
                .orElse(Code.LAN.error(text))
                .advise("see 'ip -br address'");
    }

    private Optional<Problem> problem(Lan lan) {
        NodeName gateway = lan.gateways().get(0);
        String offers = gateway + " offers the LAN " + lan.prefix();
        return switch (lan.use()) {
            case ROUTED, CONNECTED -> Optional.empty();
            case COVERS_LOCAL ->
                Optional.of(Code.LAN
                        .error(offers + ", which gets no route here, because it contains a network of this host")
                        .about(gateway)
                        .advise("see 'ip -br address', and let " + gateway
                                + " offer only the parts that this host does not use"));
            case NOT_ACCEPTED ->
                Optional.of(Code.LAN
                        .note(offers + ", which this host does not accept")
                        .run(
                                "to reach it",
                                "onlink set accept-lans="
                                        + Stream.concat(config.acceptLans().stream(), Stream.of(lan.prefix()))
                                                .map(Prefix::toString)
                                                .collect(Collectors.joining(","))));
            case INVALID ->
                Optional.of(Code.LAN
                        .error(offers + ", which overlaps overlay-cidr or another LAN, or is not in its grant")
                        .about(gateway)
                        .advise("correct the setting lan on " + gateway + ", or sign a grant that has it"));
        };
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        for (Lan lan : lans) {
            if (lan.use() != Lan.Use.INVALID) {
                String standby = lan.gateways().stream()
                        .skip(1)
                        .map(name -> ", standby " + name)
                        .collect(Collectors.joining());
                to.fact("lan", lan.prefix() + ": gateway " + lan.gateways().get(0) + standby);
            }
        }
        problems.current().forEach(to::problem);
    }
}
