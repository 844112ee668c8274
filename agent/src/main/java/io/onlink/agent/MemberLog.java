package io.onlink.agent;

import io.onlink.mesh.Departure;
import io.onlink.mesh.MemberTable;
import io.onlink.mesh.NodeName;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what happens to peers whose agents are silent. */
final class MemberLog {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLog.class);

    private MemberLog() {}

    /** Logs what is new since the last call. */
    static void update(MemberTable members, Map<NodeName, Departure> departures) {
        for (MemberTable.Change change : members.changes()) {
            switch (change.state()) {
                case REACHABLE ->
                    LOG.info(
                            "{}: its agent is silent, but its host answers through the tunnel; routes stay",
                            change.name());
                case UNDERLAY ->
                    LOG.warn(
                            "{}: its agent is silent, and its host answers, but not through the tunnel; its routes stay"
                                    + " for 'hold'",
                            change.name());
                default -> {}
            }
        }
        departures.forEach(MemberLog::departed);
    }

    private static void departed(NodeName name, Departure departure) {
        switch (departure.cause()) {
            case LEFT -> LOG.info("{} left the mesh; removing its routes", name);
            case SILENT -> LOG.info("{}: neither its agent nor its host answers; removing its routes", name);
            case EXPIRED -> LOG.warn("{}: not heard for too long; removing its routes", name);
            case EXPELLED -> LOG.warn("{}: does not answer under a remaining mesh key; removing its routes", name);
            case REPLACED -> LOG.info("{}: another node has its address; removing its routes", name);
        }
    }
}
