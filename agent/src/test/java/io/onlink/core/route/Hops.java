package io.onlink.core.route;

import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.SharedIpip;
import io.onlink.core.route.plan.Way;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Table;
import io.onlink.linux.model.Via;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Hops, plans and results for tests that need no reconciler. */
public final class Hops {
    private Hops() {}

    /** Plain IPIP through the tunnel, with the tunnel's MTU. */
    public static Hop ipip(Peer peer) {
        Way way = Way.of(new SharedIpip(), peer.nodeIp(), Via.TUNNEL);
        return new Hop(peer, way, List.of(way), false, 0);
    }

    public static List<Hop> ipip(PeerView view) {
        return view.peers().stream().map(Hops::ipip).toList();
    }

    /** A route for each subnet of the peers. */
    public static Table plain(PeerView view) {
        return DesiredTable.of(ipip(view), Tables.dump(""), false);
    }

    /** The same through nexthop objects. */
    public static Table throughNexthops(PeerView view, Dump dump) {
        return DesiredTable.of(ipip(view), dump, true);
    }

    /** The plan that reaches these peers by plain IPIP. */
    public static Plan plan(PeerView view) {
        return new Plan(
                ipip(view).stream()
                        .map(hop -> new Plan.Candidates(hop.peer(), hop.ways()))
                        .toList(),
                Map.of(),
                Plan.EMPTY.kept(),
                Set.of(),
                Set.of());
    }

    /** A pass on a host without links that has made these changes for these peers. */
    public static ReconcileResult result(
            PeerView view, List<Change> applied, List<Failure> failures, boolean tunnelUp) {
        return new ReconcileResult(
                view, plan(view), Tables.dump(""), plain(view), applied, failures, tunnelUp, ipip(view), 1480);
    }
}
