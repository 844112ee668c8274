package io.onlink.agent;

import io.onlink.mesh.Departure;
import io.onlink.mesh.MemberTable;
import io.onlink.mesh.NodeName;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what happens to peers whose agents are silent, and whether this host is isolated. */
final class MemberLog {
    static final String WRONG_KEY = "a mesh key was deleted, and no peer answers under a remaining one; this host may"
            + " have the wrong key: compare the line 'gossip' of 'onlink status' with that of another host";

    private static final Logger LOG = LoggerFactory.getLogger(MemberLog.class);

    private boolean isolated;
    private boolean keyMayBeWrong;

    /** Logs what is new since the last call. */
    void update(MemberTable members, Map<NodeName, Departure> departures) {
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
        boolean wrongKey = members.keyMayBeWrong();
        if (wrongKey && !keyMayBeWrong) {
            LOG.error("{}", WRONG_KEY);
        }
        keyMayBeWrong = wrongKey;
        int kept = members.isolated();
        if (kept > 0 && !isolated) {
            LOG.error(
                    "this host may be isolated: no other node is heard; keeping all routes (check 'ip link' and 'ip route get"
                            + " PEER'; mass-departure-share 100 removes them)");
        } else if (kept == 0 && isolated) {
            LOG.info("this host hears other nodes again");
        }
        isolated = kept > 0;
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
