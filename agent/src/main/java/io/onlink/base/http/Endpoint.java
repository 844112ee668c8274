package io.onlink.base.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A method and path with the function that answers it. The body of a request is ignored.
 *
 * @param method GET, which also serves HEAD, or POST
 * @param path with a leading slash, matched exactly; if it ends with a slash, it stands for all paths below it. With {@code ?NAME},
 *     it needs that query parameter; others are ignored
 * @param overTcp whether TCP clients may use it too, not only those of the unix socket; only for GET
 * @param respond called on the event loop thread with the Accept header, which may be empty, or with what follows a
 *     path that ends with a slash
 */
public record Endpoint(
        String method, String path, boolean overTcp, Function<String, CompletionStage<Response>> respond) {
    public Endpoint {
        if (!method.equals("GET") && !method.equals("POST")) {
            throw new IllegalArgumentException("an endpoint has the method GET or POST, not " + method);
        }
        if (!path.startsWith("/")) {
            throw new IllegalArgumentException("the path '" + path + "' has no leading slash");
        }
        if (overTcp && !method.equals("GET")) {
            throw new IllegalArgumentException(method + " " + path + " over TCP: only GET is served there");
        }
    }

    /** An endpoint that answers at once. */
    public Endpoint(String method, String path, boolean overTcp, Supplier<Response> answer) {
        this(method, path, overTcp, accept -> CompletableFuture.completedStage(answer.get()));
    }

    /** A GET endpoint whose response depends on the Accept header. */
    public static Endpoint negotiated(String path, boolean overTcp, Function<String, Response> answer) {
        return new Endpoint("GET", path, overTcp, accept -> CompletableFuture.completedStage(answer.apply(accept)));
    }

    /** A GET endpoint of the unix socket whose response depends on what follows the path, which ends with a slash. */
    public static Endpoint below(String path, Function<String, Response> answer) {
        return new Endpoint("GET", path, false, rest -> CompletableFuture.completedStage(answer.apply(rest)));
    }

    /** An endpoint of the unix socket that answers later, within 30 s, from any thread. */
    public static Endpoint later(String method, String path, Supplier<CompletionStage<Response>> answer) {
        return new Endpoint(method, path, false, accept -> answer.get());
    }

    private boolean hasPathsBelow() {
        return path.endsWith("/");
    }

    /** The query is without its question mark. */
    boolean isAt(String requestPath, String query) {
        if (path.contains("?")) {
            return Stream.of(query.split("&"))
                    .anyMatch(one -> path.equals(requestPath + "?" + one.replaceFirst("=.*", "")));
        }
        return hasPathsBelow() ? requestPath.startsWith(path) : requestPath.equals(path);
    }

    CompletionStage<Response> answer(String requestPath, String accept) {
        return respond.apply(hasPathsBelow() ? requestPath.substring(path.length()) : accept);
    }

    boolean serves(String requestMethod) {
        return requestMethod.equals(method) || (requestMethod.equals("HEAD") && method.equals("GET"));
    }

    @Override
    public String toString() {
        return method + " " + path;
    }
}
