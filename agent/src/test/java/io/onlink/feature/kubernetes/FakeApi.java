package io.onlink.feature.kubernetes;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.onlink.base.http.Json;
import io.onlink.base.http.Tree;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.LongSupplier;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** An API server on loopback, without TLS. It knows Nodes, the Secret and kubeadm's ConfigMap. */
final class FakeApi implements AutoCloseable {
    final Map<String, Node> nodes = new ConcurrentSkipListMap<>();
    final List<String> requests = new CopyOnWriteArrayList<>();
    final ServiceAccount account;
    volatile String token = "first";
    volatile String key = "";
    volatile String subnets = "";
    private volatile int secretVersion = 1;
    volatile String kubeadm = "";

    /** May answer a request, given as "GET nodes/a", in place of the server. */
    volatile Function<String, Optional<Reply>> fault = request -> Optional.empty();

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    record Reply(int status, Object body, String retryAfter) {
        static Reply of(int status, Object body) {
            return new Reply(status, body, "");
        }

        static Reply failure(int status, String reason, String kind) {
            return of(
                    status,
                    Map.of("kind", "Status", "reason", reason, "message", reason, "details", Map.of("kind", kind)));
        }
    }

    static final class Node {
        volatile List<Map<String, String>> addresses;
        final List<String> podCidrs;
        volatile String ready = "False";
        volatile String networkUnavailable = "";
        volatile String label = "";

        Node(String address, List<String> podCidrs) {
            this.addresses = List.of(
                    address("ExternalIP", "203.0.113.9"),
                    address("InternalIP", "2001:db8::9"),
                    address("InternalIP", address));
            this.podCidrs = podCidrs;
        }

        Map<String, Object> json() {
            return Map.of(
                    "kind", "Node",
                    "metadata", Map.of("labels", label.isEmpty() ? Map.of() : Map.of("onlink/subnet", label)),
                    "spec", Map.of("podCIDRs", podCidrs),
                    "status",
                            Map.of(
                                    "addresses",
                                    addresses,
                                    "conditions",
                                    List.of(
                                            Map.of("type", "Ready", "status", ready),
                                            Map.of("type", "NetworkUnavailable", "status", networkUnavailable))));
        }
    }

    FakeApi(Path directory) throws IOException, GeneralSecurityException {
        account = new ServiceAccount(Files.createDirectories(directory.resolve("account")));
        Files.writeString(account.directory().resolve("token"), token);
        Files.writeString(account.directory().resolve("namespace"), "kube-system");
        Files.write(account.directory().resolve("ca.crt"), anyCertificate());
        server.createContext("/api/v1/", this::handle);
        server.start();
    }

    private static byte[] anyCertificate() throws GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init((KeyStore) null);
        return ((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers()[0].getEncoded();
    }

    Api client(LongSupplier clock) {
        return new Api(URI.create("http://127.0.0.1:" + server.getAddress().getPort()), account, clock);
    }

    static Map<String, String> address(String type, String address) {
        return Map.of("type", type, "address", address);
    }

    /** As before a cloud controller has run. */
    void removeAddresses() {
        nodes.forEach((name, node) -> node.addresses = List.of(address("Hostname", name)));
    }

    Node add(String name, String address, String... podCidrs) {
        nodes.put(name, new Node(address, List.of(podCidrs)));
        return nodes.get(name);
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath().substring("/api/v1/".length());
        String request = exchange.getRequestMethod() + " " + path;
        String query = String.valueOf(exchange.getRequestURI().getRawQuery());
        Tree body = Tree.parse(exchange.getRequestBody().readAllBytes());
        requests.add(request);
        Reply reply = !("Bearer " + token).equals(exchange.getRequestHeaders().getFirst("Authorization"))
                ? Reply.failure(401, "Unauthorized", "")
                : fault.apply(query.matches(".*continue=.+") ? request + " continued" : request)
                        .orElseGet(() -> answer(path, query, body));
        if (!reply.retryAfter.isEmpty()) {
            exchange.getResponseHeaders().set("Retry-After", reply.retryAfter);
        }
        byte[] bytes =
                (reply.body instanceof String text ? text : Json.text(reply.body)).getBytes(StandardCharsets.UTF_8);
        // Otherwise each answer waits for a delayed ACK.
        exchange.getResponseHeaders().set("Connection", "close");
        exchange.sendResponseHeaders(reply.status, bytes.length);
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(bytes);
        }
    }

    private Reply answer(String path, String query, Tree patch) {
        if (path.equals("nodes")) {
            return list(URLDecoder.decode(query.replaceFirst(".*continue=", ""), StandardCharsets.UTF_8));
        } else if (path.equals("namespaces/kube-system/secrets/onlink-cluster")) {
            return secret(patch);
        } else if (path.equals("namespaces/kube-system/configmaps/kubeadm-config")) {
            return kubeadm.isEmpty()
                    ? Reply.failure(404, "NotFound", "configmaps")
                    : Reply.of(200, Map.of("kind", "ConfigMap", "data", Map.of("ClusterConfiguration", kubeadm)));
        }
        Node node = nodes.get(path.split("/", -1)[1]);
        if (node == null) {
            return Reply.failure(404, "NotFound", "nodes");
        }
        patch.list("status", "conditions").forEach(condition -> node.networkUnavailable = condition.text("status"));
        String label = patch.text("metadata", "labels", "onlink/subnet");
        node.label = label.isEmpty() ? node.label : label;
        return Reply.of(200, node.json());
    }

    /** It ignores the selector, as if it had found nothing on these pages. */
    private Reply list(String token) {
        int from = token.isEmpty() ? 0 : Integer.parseInt(token.substring("+/=".length()));
        List<?> items = nodes.values().stream()
                .skip(from)
                .limit(Nodes.PAGE)
                .map(Node::json)
                .toList();
        String next = from + Nodes.PAGE < nodes.size() ? "+/=" + (from + Nodes.PAGE) : "";
        return Reply.of(200, Map.of("kind", "NodeList", "items", items, "metadata", Map.of("continue", next)));
    }

    private Reply secret(Tree patch) {
        if (patch.at("metadata").value() != null) {
            String version = patch.text("metadata", "resourceVersion");
            if (!version.isEmpty() && !version.equals(Integer.toString(secretVersion))) {
                return Reply.failure(409, "Conflict", "secrets");
            }
            boolean deletesKey = patch.at("data").value() instanceof Map<?, ?> data && data.containsKey("key");
            store(deletesKey ? "" : patched(patch, "key", key), patched(patch, "subnets", subnets));
        }
        Map<String, String> data = Map.of("key", base64(key), "subnets", base64(subnets));
        return Reply.of(
                200,
                Map.of(
                        "kind",
                        "Secret",
                        "metadata",
                        Map.of("resourceVersion", Integer.toString(secretVersion)),
                        "data",
                        data));
    }

    private static String patched(Tree patch, String entry, String before) {
        return patch.at("stringData", entry).value() instanceof String text ? text : before;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Replaces the content of the Secret. */
    synchronized void store(String newKey, String newSubnets) {
        key = newKey;
        subnets = newSubnets;
        secretVersion++;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
