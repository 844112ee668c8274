package io.onlink.feature.report;

import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * This record says which hosts this host misses after a pass, and when that is an error.
 *
 * @param known the claims of the peers, heard or not
 * @param waitingSince for each host that has found no subnet, when this agent first saw that, by {@link
 *     System#nanoTime}
 */
record MissingHosts(Status status, Collection<Advertisement> known, Map<NodeName, Long> waitingSince) {
    static final MissingHosts NONE = new MissingHosts(Status.STARTING, List.of(), Map.of());

    /** Each new host wants no subnet for a moment. After this time, it cannot find one. */
    static final Duration CHOICE = Duration.ofSeconds(15);

    private static final String OWN_NETWORK = "check this host's network with 'ip -br link', 'ip route' and 'ping'";

    /** Returns the state after the next pass. */
    MissingHosts after(PassReport report, long now) {
        Map<NodeName, Long> waiting = new TreeMap<>();
        for (Advertisement node : report.news().known()) {
            if (node.subnets().isEmpty()
                    && node.reservations().wanted().isEmpty()
                    && !report.status().silent().containsKey(node.name())) {
                waiting.put(node.name(), waitingSince.getOrDefault(node.name(), now));
            }
        }
        return new MissingHosts(report.status(), report.news().known(), waiting);
    }

    /** Returns the sorted names of the hosts that have looked for a subnet for longer than {@link #CHOICE}. */
    List<NodeName> withoutSubnet(long now) {
        return waitingSince.entrySet().stream()
                .filter(host -> now - host.getValue() >= CHOICE.toNanos())
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Returns the errors and notes.
     *
     * @param gone the lasting hosts that have lost their routes without leaving
     * @param forgetsHere whether {@code onlink forget} works on this host
     */
    List<Problem> problems(List<NodeName> gone, boolean forgetsHere, long now) {
        List<Problem> problems = new ArrayList<>();
        List<NodeName> stuck = withoutSubnet(now);
        List<NodeName> waiting = stuck.isEmpty() ? List.copyOf(waitingSince.keySet()) : stuck;
        if (!waiting.isEmpty()) {
            Problem problem = Code.NO_SUBNET
                    .error("no subnet is chosen yet on " + Problem.some(waiting))
                    .about(waiting.get(0))
                    .advise("'onlink status' there says why");
            problems.add(stuck.isEmpty() ? problem.asNote() : problem);
        }
        if (status.viewComplete() && !gone.isEmpty()) {
            problems.add(gone(gone, forgetsHere));
        }
        deafness().ifPresent(problems::add);
        return problems;
    }

    private Problem gone(List<NodeName> gone, boolean forgetsHere) {
        boolean one = gone.size() == 1;
        String forGood = one ? "if it is gone for good" : "if they are gone for good";
        String forget = forGood + ", run '" + Problem.forget(gone) + "'"
                + (forgetsHere ? "" : " on the authority's host" + Problem.LOST_AUTHORITY);
        boolean lostAll = known.stream().allMatch(Advertisement::isEphemeral);
        if (lostAll && one) {
            return Code.ISOLATED
                    .error("this host has lost " + gone.get(0) + ", its only lasting peer: either this host's network"
                            + " has failed, or " + gone.get(0) + " is down")
                    .advise(OWN_NETWORK + ". If that works, check " + gone.get(0) + "; " + forget);
        }
        if (lostAll) {
            return Code.ISOLATED
                    .error("this host has lost all its lasting peers: " + Problem.some(gone))
                    .advise(OWN_NETWORK + ". If that works, check those hosts; " + forget);
        }
        Problem note =
                Code.HOSTS_GONE.note(Problem.some(gone) + (one ? " is" : " are") + " gone without leaving the mesh");
        return forgetsHere ? note.run(forGood, Problem.forget(gone)) : note.advise(forget);
    }

    /** One silent agent has probably stopped. If all of several are silent, the cause is probably on this host. */
    private Optional<Problem> deafness() {
        if (known.size() < 2 || status.silent().size() < known.size() || status.guarded() + status.cachedPeers() > 0) {
            return Optional.empty();
        }
        return Optional.of(Code.ISOLATED
                .error("this host hears no other agent, so it cannot reach new hosts, and they cannot reach it")
                .advise("check that this host's network passes the gossip port, UDP and TCP. If it does, check that"
                        + " the other agents run"));
    }
}
