package io.onlink.control;

import io.onlink.base.http.Json;
import io.onlink.base.inet.Family;
import io.onlink.core.mesh.Peer;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.core.status.PeerStatus;
import io.onlink.core.status.Problem;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The output of {@code onlink status --json} and {@code onlink paths --json}, described in docs/reference/output.md. */
public final class StatusJson {
    private StatusJson() {}

    public static String status(NodeStatus status) {
        NodeStatus.Self self = status.self();
        return Json.text(Json.object(
                        "ready", status.ready(),
                        "self",
                                Json.object(
                                        "name",
                                        self.name(),
                                        "node_ip",
                                        self.nodeIp(),
                                        "subnets",
                                        self.subnets(),
                                        "version",
                                        self.version(),
                                        "encrypt",
                                        self.encrypt()),
                        "problems",
                                status.causes().stream()
                                        .map(StatusJson::problem)
                                        .toList(),
                        "peers", status.peers().stream().map(StatusJson::peer).toList(),
                        "lines",
                                StatusPage.lines(status).stream()
                                        .map(line -> Json.object("label", line.label(), "text", line.text()))
                                        .toList()))
                + "\n";
    }

    private static Map<String, Object> problem(Problem one) {
        Map<String, Object> object =
                Json.object("code", one.code().label(), "severity", one.isNote() ? "note" : "error");
        object.putAll(Json.object(
                "peer", one.subject(), "text", one.text(), "advice", one.advice(), "command", one.command()));
        return object;
    }

    private static Map<String, Object> peer(PeerStatus status) {
        Peer peer = status.peer();
        Map<String, Object> object =
                Json.object("name", peer.name(), "node_ip", peer.hostAddress().shown(), "subnets", peer.subnets());
        if (peer.hostAddress().behindNat()) {
            object.put("behind_nat", true);
        }
        object.put("silent", status.silence().isPresent());
        addEncryption(object, status);
        status.routes().stream().findFirst().ifPresent(route -> object.put("carrier", route.carrier()));
        status.relay().ifPresent(relay -> object.put("via", relay));
        object.put("reachable", status.isReachable());
        status.paths().stream().filter(PathStatus::up).findFirst().ifPresent(path -> addRoundTrip(object, path));
        return object;
    }

    private static void addRoundTrip(Map<String, Object> object, PathStatus path) {
        if (path.roundTripNanos() > 0) {
            object.put("rtt_ms", TimeUnit.NANOSECONDS.toMicros(path.roundTripNanos()) / 1000.0);
        }
    }

    private static Map<String, Object> addEncryption(Map<String, Object> object, PeerStatus peer) {
        peer.encryption().ifPresent(pair -> {
            object.put("encryption", pair.kind().label());
            if (peer.isEncrypted()) {
                object.put(
                        "encrypted_since", Instant.ofEpochSecond(pair.since()).toString());
            }
        });
        return object;
    }

    /** IPv4 first. */
    public static String paths(NodeStatus status) {
        return Json.lines(Stream.of(Family.values())
                .flatMap(family -> status.peers().stream()
                        .flatMap(peer -> peer.paths().stream()
                                .filter(path -> path.address().family() == family)
                                .map(path -> addEncryption(path(path), peer))))
                .toList());
    }

    private static Map<String, Object> path(PathStatus path) {
        Map<String, Object> object = Json.object(
                "peer",
                path.peer(),
                "address",
                path.address(),
                "verdict",
                path.verdict().label(),
                "text",
                path.text());
        if (path.verdict() != PathVerdict.NOT_PROBED) {
            object.put("loss", path.loss());
        }
        addRoundTrip(object, path);
        object.put("carrier", path.carrier());
        if (path.mtu() > 0) {
            object.put("mtu", path.mtu());
        }
        return object;
    }
}
