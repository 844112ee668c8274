package io.onlink.control;

import io.onlink.agent.Status;
import io.onlink.http.Json;
import io.onlink.ipsec.PairStatus;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.probe.Path;
import io.onlink.probe.PathVerdict;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The output of {@code onlink status -o json} and {@code onlink paths -o json}, described in docs/operations.md. */
public final class StatusJson {
    private StatusJson() {}

    /** Each line of the text becomes an object, so that a new line needs no change here. */
    public static String status(boolean ready, Status status, String text, Map<NodeName, PairStatus> pairs) {
        return Json.text(Json.object(
                        "ready", ready,
                        "peers",
                                status.view().peers().stream()
                                        .map(peer -> with(
                                                peer(peer, status.lost().containsKey(peer.name())),
                                                pairs.get(peer.name())))
                                        .toList(),
                        "lines", text.lines().map(StatusJson::line).toList()))
                + "\n";
    }

    private static Map<String, Object> peer(Peer peer, boolean silent) {
        return Json.object("name", peer.name(), "node_ip", peer.nodeIp(), "subnets", peer.subnets(), "silent", silent);
    }

    private static Map<String, Object> with(Map<String, Object> peer, @Nullable PairStatus pair) {
        if (pair != null) {
            peer.put("encryption", pair.kind().label());
            if (pair.kind() == PairStatus.Kind.ENCRYPTED) {
                peer.put("encrypted_since", Instant.ofEpochSecond(pair.since()).toString());
            }
        }
        return peer;
    }

    private static Map<String, Object> line(String line) {
        String[] parts = line.split(" +", 2);
        return Json.object("label", parts[0], "text", parts.length < 2 ? "" : parts[1]);
    }

    public static String paths(List<Path> paths, Map<NodeName, PairStatus> pairs) {
        return Json.lines(paths.stream()
                .map(path -> with(path(path), pairs.get(path.peer())))
                .toList());
    }

    private static Map<String, Object> path(Path path) {
        Map<String, Object> object = Json.object(
                "peer", path.peer(),
                "address", path.address(),
                "verdict", path.verdict().label(),
                "text", path.text());
        if (path.verdict() != PathVerdict.NOT_PROBED) {
            object.put("loss", path.loss());
        }
        if (path.roundTripNanos() > 0) {
            object.put("rtt_ms", TimeUnit.NANOSECONDS.toMicros(path.roundTripNanos()) / 1000.0);
        }
        if (!path.carrier().isEmpty()) {
            object.put("carrier", path.carrier());
        }
        if (path.mtu() > 0) {
            object.put("mtu", path.mtu());
        }
        return object;
    }
}
