package io.onlink.core.loop;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.core.mesh.member.PeerState;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.route.ReconcileResult;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Change.SetUnreachable;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what each pass has changed in the kernel and among the peers, one line per change. */
final class ChangeLog {
    /** At most this many kernel changes of one pass get their own log line. The rest are only counted. */
    private static final int MAX_LINES = 50;

    private static final Map<String, String> VERBS = Map.of("add", "added", "replace", "replaced", "delete", "removed");

    private static final Logger LOG = LoggerFactory.getLogger(ChangeLog.class);

    private final NodeName self;
    private final RejectionLog rejections = new RejectionLog();

    /** The peers' names by node IP in the previous pass, so that the log can name the peer of a deleted route. */
    private Map<Ipv4, NodeName> names = Map.of();

    ChangeLog(NodeName self) {
        this.self = self;
    }

    /**
     * Logs the kernel changes that one pass has made, and the claims that it has refused.
     *
     * @param reason why the pass made the changes, in words for the log
     * @return the refused claims that got a log line this time, each with the text of that line
     */
    List<Rejection> pass(String reason, ReconcileResult result, long nowNanos) {
        Map<Ipv4, NodeName> now = new HashMap<>();
        result.view().routed().forEach(peer -> now.put(peer.nodeIp(), peer.name()));
        List<Change> applied = result.applied();
        applied.stream()
                .limit(MAX_LINES)
                .forEach(change -> LOG.info("{} ({}{})", inWords(change), peerOf(change, now), reason));
        if (applied.size() > MAX_LINES) {
            LOG.info("and {} more changes ({})", applied.size() - MAX_LINES, reason);
        }
        names = now;
        return rejections.pass(result.view().reportedBy(self.text()), nowNanos);
    }

    /** Returns the log text for a kernel change: words for a route or nexthop object, else the equivalent command. */
    private static String inWords(Change change) {
        if (change instanceof SetUnreachable set && set.form() == SetUnreachable.Form.UNREACHABLE) {
            return set.present()
                    ? "added the unreachable route to " + set.dst() + ", which applies only if no other route does"
                    : "removed the unreachable route to " + set.dst();
        }
        String verb = VERBS.get(change.operation());
        if (verb == null) {
            return change.toString();
        }
        return change.changedRoute().isPresent()
                ? verb + " the route to " + change.changedRoute().get()
                : verb + " the nexthop object for " + change.gateway().orElseThrow();
    }

    private String peerOf(Change change, Map<Ipv4, NodeName> now) {
        Ipv4 gateway = change.gateway().orElse(Ipv4.ANY);
        NodeName name = now.getOrDefault(gateway, names.get(gateway));
        return name == null ? "" : "peer " + name + ", ";
    }

    /**
     * Logs the peers that have stopped answering gossip, have returned or have departed since the last call. The log
     * names {@code hold} as the time within which a silent peer may lose its routes.
     */
    void members(MemberTable members, Map<NodeName, Departure> departures, Duration hold) {
        for (MemberTable.Change change : members.changes()) {
            LOG.debug("{}: {} to {}: {}", change.name(), change.from(), change.to(), change.reason());
            if (change.from() == PeerState.ABSENT && change.to() == PeerState.SILENT) {
                LOG.info("{}: its host answers again through the tunnel; restoring its routes", change.name());
            } else if (change.reason() instanceof Silence known) {
                silent(change.name(), known, hold);
            }
        }
        Set<NodeName> routed = departures.isEmpty() ? Set.of() : Set.copyOf(names.values());
        departures.forEach((name, departure) -> {
            String routes = routed.contains(name) ? "removing its routes" : "it had no routes here";
            departed(name, departure, routes);
        });
    }

    private static void silent(NodeName name, Silence known, Duration hold) {
        String limit = "unless that changes, it loses its routes within " + hold.toSeconds() + " s (setting hold)";
        switch (known) {
            case REACHABLE ->
                LOG.info("{}: its agent is silent, but its host answers through the tunnel; routes stay", name);
            case UNDERLAY ->
                LOG.warn("{}: its agent is silent, and its host answers, but not through the tunnel; {}", name, limit);
            case UNTRIED ->
                LOG.warn("{}: its agent is silent, and no packet has passed the tunnel yet; {}", name, limit);
            default -> {}
        }
    }

    private static void departed(NodeName name, Departure departure, String routes) {
        switch (departure.cause()) {
            case LEFT -> LOG.info("{} left the mesh; {}", name, routes);
            case NO_ANSWER -> LOG.info("{}: neither its agent nor its host answers; {}", name, routes);
            case EXPIRED -> LOG.warn("{}: not heard for too long; {}", name, routes);
            case EXPELLED -> LOG.warn("{}: does not answer under a remaining mesh key; {}", name, routes);
            case DELETED -> LOG.info("{}: its agent is silent, and its Node was deleted; {}", name, routes);
            case REMOVED ->
                LOG.info("{}: removed by a command, or left behind by a rotation; it has no routes any more", name);
            case FORGOTTEN -> LOG.info("{}: forgotten by a command", name);
            case REPLACED -> LOG.info("{}: another node has its address; {}", name, routes);
        }
    }
}
