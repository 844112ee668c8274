package io.onlink.feature.report;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PeerStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Via;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The loop's part of the status: peers, routes and refused claims. */
public final class LoopStatus implements Subsystem {
    private final String name;
    private final String tunnel;
    private final boolean auto;
    private final ProblemLog problems;

    private volatile Status status = Status.STARTING;

    /** If the kernel could not be read, these keep their last known state. */
    private volatile List<Hop> hops = List.of();

    private volatile Map<Prefix, Failure> missing = Map.of();

    /** {@code name} is this node's, and {@code auto} says whether the agent chooses its subnet. */
    public LoopStatus(String name, String tunnel, boolean auto, History history) {
        this.name = name;
        this.tunnel = tunnel;
        this.auto = auto;
        this.problems = new ProblemLog(history);
    }

    @Override
    public void afterPass(PassReport report) {
        ReconcileResult result = report.result();
        if (result != null) {
            hops = result.hops();
            missing = result.missing();
        }
        status = report.status();
        problems.update(status.problems());
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        Status now = status;
        to.readyIf(now.ready() && !now.view().hasLost(name));
        to.view(now.view(), now.viewComplete(), now.silent());
        to.fact("tunnel", now.tunnelUp() ? "up" : "down");
        to.fact(
                "view",
                now.viewComplete()
                        ? "complete"
                        : auto && now.equals(Status.STARTING)
                                ? "incomplete: this host has no subnet yet"
                                : "incomplete: waiting for a seed");
        if (now.cachedPeers() > 0) {
            to.fact("cached", now.cachedPeers() + " of the peers are from the previous run and not confirmed yet");
        }
        to.fact("routes", now.routesInstalled() + " of " + now.routesDesired());
        List<NodeName> asked = now.view().absent().stream().map(Peer::name).toList();
        if (!asked.isEmpty()) {
            to.fact(
                    "absent",
                    Problem.some(asked) + ": a route to one address stays for up to ten minutes, to notice a return");
        }
        if (now.guarded() > 0) {
            to.fact("isolated", "no other node is heard; keeping the routes of " + now.guarded() + " peers");
        }
        now.problems().forEach(to::problem);
        boolean nameLost = now.problems().stream().anyMatch(problem -> problem.code() == Code.NAME_IN_USE);
        now.view().reportedBy(name).stream()
                .filter(claim -> !nameLost || claim.reason() != Rejection.Reason.OWN_NAME)
                .forEach(claim -> to.problem(isOfOtherFamily(claim, to.self()) ? otherFamily(claim) : refused(claim)));
        for (Peer peer : to.detailed(now.view().peers(), Peer::name)) {
            Optional.ofNullable(now.silent().get(peer.name())).ifPresent(state -> to.problem(silent(peer, state)));
        }
        if (!to.wantsPeers()) {
            return;
        }
        for (Hop hop : to.detailed(hops, one -> one.peer().name())) {
            to.route(hop.peer().name(), route(hop));
            if (!now.tunnelUp()) {
                hop.peer().destinations().forEach(subnet -> to.unrouted(subnet, "the tunnel " + tunnel + " is down"));
            }
        }
        if (now.tunnelUp()) {
            missing.forEach((subnet, failure) -> to.unrouted(
                    subnet,
                    failure.foreign()
                            ? "another program has a route to " + subnet
                                    + "; delete it, or keep the subnet out of the mesh"
                            : failure.toString()));
        }
    }

    private PeerStatus.Route route(Hop hop) {
        Via via = hop.way().via();
        return new PeerStatus.Route(
                hop.family(),
                hop.carrier(),
                via.linkOr(tunnel),
                via.text(hop.way().endpoint()) + (via.isTunnel() ? " dev " + tunnel : ""),
                hop.peer().mtu() == 0 ? hop.maxMtu() : hop.peer().mtu(),
                hop.way().relay());
    }

    /** While IPv6 is added to one host after another, the hosts without it lose no traffic by the refusal. */
    private static boolean isOfOtherFamily(Rejection claim, NodeStatus.Self self) {
        return claim.reason() == Rejection.Reason.OUTSIDE_OVERLAY
                && !Family.IPV6.among(claim.subnets()).isEmpty()
                && Family.IPV6.among(self.subnets()).isEmpty();
    }

    private static Problem otherFamily(Rejection claim) {
        return Code.CLAIM
                .note("the IPv6 subnet of " + claim.member() + " gets no route: " + claim.text())
                .about(claim.member())
                .advise(
                        "to use IPv6 here too, add its prefix to overlay-cidr with 'onlink set'; 'onlink members' shows the value of the other hosts");
    }

    private Problem refused(Rejection claim) {
        if (claim.reason() == Rejection.Reason.TOO_MANY) {
            return (claim.member().equals(name) ? Code.OWN_CLAIM : Code.CLAIM)
                    .error(claim.member() + " gets no routes, because " + claim.text())
                    .about(claim.member())
                    .advise("remove hosts, or split the mesh");
        }
        if (claim.member().equals(name) && claim.reason() != Rejection.Reason.OWN_NAME) {
            Problem own = Code.OWN_CLAIM.error("the claim of this host is refused: " + claim.text());
            if (claim.reason() == Rejection.Reason.NODE_IP) {
                return own.advise("compare the addresses in 'onlink members'");
            }
            return auto
                    ? own.run("choose another subnet", "onlink renumber")
                    : own.advise("correct this host's settings; 'onlink config' shows them");
        }
        return Code.CLAIM
                .error("the claim of " + claim.member() + " is refused: " + claim.text())
                .about(claim.member())
                .advise(
                        switch (claim.reason()) {
                            case UNDERLAY ->
                                "renumber that network here ('ip address' shows it), or give " + claim.member()
                                        + " another subnet";
                            case CONTESTED, OWN_SUBNET ->
                                "run 'onlink renumber' on "
                                        + claim.member()
                                        + "; if its subnet is fixed, correct its settings";
                            case NODE_IP -> "compare the addresses in 'onlink members'";
                            default -> "correct the settings of one of the hosts; 'onlink config' shows them";
                        });
    }

    private static Problem silent(Peer peer, Silence state) {
        Problem problem = Code.PEER_SILENT
                .error(peer.name() + ": " + PeerStatus.describe(state))
                .about(peer.name())
                .advise("run 'onlink doctor' on that host, " + peer.hostAddress()
                        + "; it says whether the agent runs, and what blocks gossip there");
        return state == Silence.REACHABLE ? problem.asNote() : problem;
    }
}
