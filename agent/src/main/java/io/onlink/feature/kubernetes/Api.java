package io.onlink.feature.kubernetes;

import io.onlink.base.error.ExitException;
import io.onlink.base.http.Json;
import io.onlink.base.http.Tree;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Requests to the API server, one at a time. It obeys Retry-After (RFC 9110 section 10.2.3). Not thread-safe.
 *
 * <p>This small client needs about 20 MiB. A full client library would add about 30 MiB more.
 */
final class Api {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int MAX_RETRY_AFTER_SECONDS = 600;

    final ServiceAccount account;
    private final URI server;
    private final LongSupplier clock;
    private @Nullable HttpClient client;
    private byte[] trusted = {};
    private long notBefore;
    private Duration patience = TIMEOUT;

    /** The clock is monotonic and counts nanoseconds. */
    Api(URI server, ServiceAccount account, LongSupplier clock) {
        this.server = server;
        this.account = account;
        this.clock = clock;
        this.notBefore = clock.getAsLong();
    }

    /** Later requests wait only this long for their response. */
    void waitAtMost(Duration time) {
        patience = time;
    }

    /** The API server as the variables of a pod name it. */
    static Api ofPod(Map<String, String> environment) throws ExitException {
        String host = environment.get("KUBERNETES_SERVICE_HOST");
        if (host == null || ServiceAccount.POD.cluster() == 0) {
            throw ExitException.config("kubernetes: this needs a pod with a service account; see docs/kubernetes.md");
        }
        try {
            int port = Integer.parseInt(environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443"));
            return new Api(new URI("https", null, host, port, null, null, null), ServiceAccount.POD, System::nanoTime);
        } catch (URISyntaxException | NumberFormatException e) {
            throw ExitException.config(
                    "kubernetes: correct KUBERNETES_SERVICE_HOST or KUBERNETES_SERVICE_PORT: " + e.getMessage());
        }
    }

    /** @param path below {@code /api/v1/}, with its query */
    Tree get(String path) throws ApiException {
        return send(path, HttpRequest.newBuilder());
    }

    /** A strategic merge patch. With a {@code resourceVersion} in it, it fails with 409 if the object has changed. */
    void patch(String path, Map<String, ?> changes) throws ApiException {
        var unused = send(
                path,
                HttpRequest.newBuilder()
                        .header("Content-Type", "application/strategic-merge-patch+json")
                        .method("PATCH", HttpRequest.BodyPublishers.ofString(Json.text(changes))));
    }

    private Tree send(String path, HttpRequest.Builder request) throws ApiException {
        if (notBefore - clock.getAsLong() > 0) {
            throw busy();
        }
        HttpResponse<byte[]> response = exchange(request.uri(server.resolve("/api/v1/" + path)));
        Tree body = Tree.parse(response.body());
        int status = response.statusCode();
        if (status == 200 && !body.text("kind").isEmpty()) {
            return body;
        }
        response.headers()
                .firstValue("Retry-After")
                .filter(seconds -> seconds.matches("[0-9]{1,9}"))
                .map(seconds -> Math.min(MAX_RETRY_AFTER_SECONDS, Integer.parseInt(seconds)))
                .ifPresent(seconds -> notBefore = clock.getAsLong() + TimeUnit.SECONDS.toNanos(seconds));
        if (status == 429) {
            throw busy();
        }
        String missing = status == 404 && body.text("reason").equals("NotFound") ? body.text("details", "kind") : "";
        String message = body.text("message").isEmpty() ? "its answer cannot be read" : body.text("message");
        throw new ApiException(status, missing, "the API server answers " + status + ": " + message);
    }

    private static ApiException busy() {
        return new ApiException(429, "", "the API server is busy");
    }

    private HttpResponse<byte[]> exchange(HttpRequest.Builder request) throws ApiException {
        Future<HttpResponse<byte[]>> response;
        try {
            request.header("Authorization", "Bearer " + account.token())
                    .header("Accept", "application/json")
                    .header("User-Agent", "onlink");
            response = client().sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        } catch (IOException | GeneralSecurityException e) {
            throw new ApiException("cannot use the service account in " + account.directory() + ": " + e);
        }
        String silent = "the API server at " + server.getAuthority() + " does not answer";
        try {
            return response.get(patience.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new ApiException(
                    e.getCause() instanceof SSLException tls ? silent + ": " + tls.getMessage() : silent);
        } catch (TimeoutException e) {
            throw new ApiException(silent);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ApiException(silent);
        } finally {
            response.cancel(true);
        }
    }

    private HttpClient client() throws IOException, GeneralSecurityException {
        byte[] authority = account.authority();
        if (client == null || !Arrays.equals(authority, trusted)) {
            client = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .sslContext(ServiceAccount.trusting(authority))
                    .build();
            trusted = authority;
        }
        return client;
    }
}
