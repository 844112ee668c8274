package io.onlink.feature.path;

import io.onlink.base.config.Config;
import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PeerStatus;
import io.onlink.extension.PageText;
import io.onlink.feature.path.probe.Pings;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The pages of {@code onlink ping} and {@code onlink ip}. */
public final class PingPage {
    private PingPage() {}

    /** Returns the pages of {@code onlink ip} and {@code ping}. {@code paths} is empty until this host has joined. */
    public static List<Endpoint> endpoints(
            Config config, NodeStatus.Source status, Supplier<Optional<PathSubsystem>> paths) {
        return List.of(
                Endpoint.below(
                        "/v1/ip/",
                        name -> address(
                                about(name, status), name, config.bridge().isPresent())),
                // The status lists a path only after a pass of the loop, so the probes exist when a peer is pinged.
                new Endpoint(
                        "GET",
                        "/v1/ping/",
                        false,
                        name -> ping(
                                about(name, status),
                                name,
                                (peer, family) -> paths.get().orElseThrow().ping(peer, family))));
    }

    private static NodeStatus about(String word, NodeStatus.Source status) {
        NodeStatus names = status.withDetailsOf(Set.of());
        return word.isEmpty() ? names : status.withDetailsOf(Set.copyOf(names.called(word)));
    }

    /** Answers with the address of the host {@code word}. "" means this host, whose bridge's address is preferred. */
    public static Response address(NodeStatus status, String word, boolean bridge) {
        if (!word.isEmpty() && !status.isSelf(word)) {
            return status.peer(word)
                    .map(peer -> Response.text(200, peer.address().toString()))
                    .orElseGet(() -> PageText.noPeer(status, word));
        }
        return status.self().subnets().stream()
                .min(Comparator.comparing(Prefix::family))
                .map(subnet -> Response.text(200, (bridge ? subnet.firstHost() : subnet.tunnelAddress()).toString()))
                .orElse(Response.text(503, "this host has no subnet yet; see 'onlink status'"));
    }

    /** Sends the peer one probe of each family, and answers with a line for each. The status is 504 if all fail. */
    public static CompletionStage<Response> ping(
            NodeStatus status, String word, BiFunction<NodeName, Family, CompletionStage<Pings.Result>> probe) {
        PeerStatus peer = status.peer(word).orElse(null);
        if (peer == null) {
            return CompletableFuture.completedStage(PageText.noPeer(status, word));
        }
        return peer.paths().stream()
                .map(path ->
                        probe.apply(path.peer(), path.address().family()).thenApply(result -> line(peer, path, result)))
                .reduce((ipv4, ipv6) -> ipv4.thenCombine(
                        ipv6,
                        (one, other) ->
                                Response.lines(Math.min(one.status(), other.status()), one.body() + other.body())))
                .orElseGet(() -> CompletableFuture.completedStage(Response.text(
                        409,
                        "this host sends no probes to " + peer.peer().name()
                                + "; both hosts need the setting probe. Run: ping " + peer.address())));
    }

    /** Formats one probe's result. It shows the address from {@code onlink ip}, not the probed tunnel address. */
    private static Response line(PeerStatus peer, PathStatus path, Pings.Result result) {
        String way = path.peer() + " (" + peer.address(path.address().family()).orElse(path.address()) + ") by "
                + path.carrier() + ": ";
        String mtu = path.mtu() == 0 ? "MTU not measured yet" : "MTU " + path.mtu();
        return switch (result.kind()) {
            case REPLY ->
                Response.text(200, way + String.format(Locale.ROOT, "%.1f ms, %s", result.nanos() / 1e6, mtu));
            case REFUSED -> Response.text(200, way + "its kernel answers, but its agent does not; " + mtu);
            case LOST -> Response.text(504, way + "no answer within " + Pings.TIMEOUT.toSeconds() + " s");
            case NOT_SENT -> Response.text(504, way + "no probe can be sent; see 'onlink status'");
        };
    }
}
