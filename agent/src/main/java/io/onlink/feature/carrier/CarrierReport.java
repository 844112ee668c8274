package io.onlink.feature.carrier;

import io.onlink.base.inet.Family;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Carrier;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.Outer;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Says for which peers and families the setting for a carrier is not in effect. Any thread. */
public final class CarrierReport implements Subsystem {
    /** Enough for the offers, a repeated handshake of WireGuard and three trials. */
    private static final long SETTLE = TimeUnit.SECONDS.toNanos(20);

    private final List<Carrier> carriers;
    private final LongSupplier clock;
    private final ProblemLog log;

    /** For each gap the peers, and since when they have it. */
    private volatile Map<Gap, Map<NodeName, Long>> gaps = Map.of();

    private enum Cause {
        FAMILY,
        PEER,
        UNTRIED,
        TRIALS
    }

    /** {@code exposed} means that the wanted carrier encrypts, and the one in use does not. */
    private record Gap(Carrier wanted, Family family, String inUse, boolean exposed, Cause cause) {}

    /** The clock is monotonic and counts nanoseconds. */
    public CarrierReport(Carriers carriers, LongSupplier clock, History history) {
        this.carriers = carriers.list();
        this.clock = clock;
        this.log = new ProblemLog(history);
    }

    @Override
    public void afterPass(PassReport report) {
        ReconcileResult result = report.result();
        if (result == null) {
            return;
        }
        long time = clock.getAsLong();
        Map<Gap, Map<NodeName, Long>> now = new LinkedHashMap<>();
        for (Carrier wanted : carriers) {
            for (Hop hop : wanted.setting().isEmpty() ? List.<Hop>of() : result.hops()) {
                NodeName peer = hop.peer().name();
                // A path that is down has a problem of its own.
                if (!isServed(wanted, hop) && report.paths().inUse(peer, hop.family()) != Trial.FAILS) {
                    Gap gap = new Gap(
                            wanted,
                            hop.family(),
                            hop.carrier(),
                            wanted.wireGuard().isPresent() && !hop.encrypted(),
                            cause(wanted, hop, report.paths()));
                    now.computeIfAbsent(gap, any -> new TreeMap<>())
                            .put(peer, gaps.getOrDefault(gap, Map.of()).getOrDefault(peer, time));
                }
            }
        }
        gaps = now;
        log.update(problems());
    }

    /** A better carrier counts too. Relays and encryption have their own notes, and direct routes need a neighbour. */
    private boolean isServed(Carrier wanted, Hop hop) {
        Carrier used = hop.way().carrier();
        return used.format().equals(wanted.format())
                || carriers.indexOf(used) < carriers.indexOf(wanted)
                || hop.way().isRelayed()
                || hop.peer().nat().separates()
                || (hop.peer().wantsEsp() && wanted.features().contains(Feature.SIT))
                || (wanted.needsNeighbour()
                        && hop.ways().stream().noneMatch(way -> way.carrier().equals(wanted)));
    }

    private static Cause cause(Carrier wanted, Hop hop, ProbeResults paths) {
        if (!wanted.format().families().contains(hop.family())) {
            return Cause.FAMILY;
        }
        if (Collections.disjoint(wanted.features(), hop.peer().features())) {
            return Cause.PEER;
        }
        return paths.trial(hop.peer().name(), hop.family(), wanted.format().id()) == Trial.FAILS
                ? Cause.TRIALS
                : Cause.UNTRIED;
    }

    private List<Problem> problems() {
        long time = clock.getAsLong();
        List<Problem> problems = new ArrayList<>();
        gaps.forEach((gap, since) -> {
            List<NodeName> peers = since.entrySet().stream()
                    .filter(peer -> time - peer.getValue() >= SETTLE)
                    .map(Map.Entry::getKey)
                    .toList();
            if (!peers.isEmpty()) {
                problems.add(problem(gap, peers));
            }
        });
        return problems;
    }

    private static Problem problem(Gap gap, List<NodeName> peers) {
        String text = "'" + gap.wanted.setting() + "' is not in effect for " + gap.family
                + (gap.cause == Cause.FAMILY ? "" : " to " + Problem.some(peers)) + ", which uses " + gap.inUse
                + (gap.exposed ? " and is not encrypted" : "") + ": ";
        String packets = gap.wanted.format().outer().map(Outer::toString).orElse("the addresses of the subnets");
        return switch (gap.cause) {
            case FAMILY -> Code.NOT_IN_EFFECT.note(text + "that carrier is for the other family only");
            case PEER ->
                Code.NOT_IN_EFFECT
                        .note(text + "the other host does not offer that carrier")
                        .advise("compare settings and versions with 'onlink members'");
            case UNTRIED -> Code.NOT_IN_EFFECT.note(text + "the trials of that carrier have no result yet");
            case TRIALS -> {
                Problem problem = Code.NOT_IN_EFFECT
                        .error(text + "no trial of that carrier passes")
                        .advise(
                                "the network must allow " + packets
                                        + ", and both hosts must forward on its link; 'onlink status' on each names the rules that are in the way");
                yield gap.exposed ? problem : problem.asNote();
            }
        };
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        problems().forEach(to::problem);
    }
}
