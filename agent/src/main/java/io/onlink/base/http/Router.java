package io.onlink.base.http;

import io.onlink.base.thread.FatalErrors;
import io.onlink.base.thread.InputFaults;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The endpoints of one listener. */
final class Router {

    private final List<Endpoint> endpoints;

    private final Supplier<Optional<String>> refusal;

    private Router(List<Endpoint> endpoints) {
        this(endpoints, Optional::empty);
    }

    private Router(List<Endpoint> endpoints, Supplier<Optional<String>> refusal) {
        this.endpoints = endpoints;
        this.refusal = refusal;
    }

    /** Returns a router that answers 403 whenever {@code reason} gives a text. */
    Router unless(Supplier<Optional<String>> reason) {
        return new Router(endpoints, reason);
    }

    /** For the unix socket: all endpoints. */
    static Router of(List<Endpoint> endpoints) {
        Set<String> names = new HashSet<>();
        for (Endpoint endpoint : endpoints) {
            if (!names.add(endpoint.toString())) {
                throw new IllegalArgumentException("there are two endpoints " + endpoint);
            }
        }
        return new Router(List.copyOf(endpoints));
    }

    /** For TCP clients: only those that allow it. */
    Router overTcp() {
        return new Router(endpoints.stream().filter(Endpoint::overTcp).toList());
    }

    /** Returns the longest request line in bytes. Only the control socket has endpoints for POST. */
    int maxRequestLine() {
        return endpoints.stream().anyMatch(endpoint -> endpoint.serves("POST"))
                ? Limits.COMMAND_LINE
                : Limits.REQUEST_LINE;
    }

    /** Answers a request; unknown paths with 404, other methods with 405. Never throws. */
    CompletionStage<Response> answer(String method, String uri, String accept) {
        Optional<String> reason = refusal.get();
        if (reason.isPresent()) {
            return CompletableFuture.completedStage(Response.text(403, reason.get()));
        }
        String path = path(uri);
        for (Endpoint endpoint : endpoints) {
            if (endpoint.isAt(path, query(uri)) && endpoint.serves(method)) {
                return respond(endpoint, path, accept);
            }
        }
        String allowed = allowed(uri);
        return CompletableFuture.completedStage(
                allowed.isEmpty()
                        ? Response.text(404, "There is no such page. Available: " + list() + ".")
                        : Response.text(405, "This page does not support this method. Available: " + allowed + "."));
    }

    private static CompletionStage<Response> respond(Endpoint endpoint, String path, String accept) {
        CompletionStage<Response> stage;
        try {
            stage = endpoint.answer(path, accept);
        } catch (RuntimeException | Error e) {
            stage = CompletableFuture.failedStage(e);
        }
        CompletableFuture<Response> answer = new CompletableFuture<>();
        FatalErrors.onDone(stage, (response, fault) -> {
            if (fault != null) {
                InputFaults.HTTP.dropped("the request " + endpoint, fault);
            }
            answer.complete(fault == null ? response : Response.text(500, "The page failed; see the agent's log."));
        });
        return answer;
    }

    /** The value of the Allow header for this path; empty if there is no such path. */
    String allowed(String uri) {
        String path = path(uri);
        return endpoints.stream()
                .filter(endpoint -> endpoint.isAt(path, ""))
                .flatMap(endpoint ->
                        endpoint.method().equals("GET") ? Stream.of("GET", "HEAD") : Stream.of(endpoint.method()))
                .collect(Collectors.joining(", "));
    }

    private static String path(String uri) {
        int query = uri.indexOf('?');
        return query < 0 ? uri : uri.substring(0, query);
    }

    private static String query(String uri) {
        return uri.substring(Math.min(uri.length(), path(uri).length() + 1));
    }

    private String list() {
        return endpoints.stream().map(Endpoint::toString).collect(Collectors.joining(", "));
    }
}
