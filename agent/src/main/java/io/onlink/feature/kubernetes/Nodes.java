package io.onlink.feature.kubernetes;

import io.onlink.base.http.Tree;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The Nodes of the cluster. Nothing is watched: with a watch, each agent would get every change of every Node. */
record Nodes(Api api) {
    /** Marks a Node on which Onlink has run, and says where its subnet comes from. It outlasts a loss of the Secret. */
    static final String LABEL = "onlink/subnet";

    /** Nodes in one response. Each has about 10 kB. */
    static final int PAGE = 20;

    ClusterNode get(String name) throws ApiException {
        return ClusterNode.of(api.get("nodes/" + name));
    }

    /** True only if the API server itself says that there is no such Node. */
    boolean isDeleted(String name) throws ApiException {
        try {
            var unused = get(name);
            return false;
        } catch (ApiException e) {
            if (e.missing.equals("nodes")) {
                return true;
            }
            throw e;
        }
    }

    /** The first by name, so that all agents find the same ones. */
    List<ClusterNode> linux(Predicate<ClusterNode> wanted, int most) throws ApiException {
        return first("kubernetes.io/os=linux", wanted, most);
    }

    /** The value of {@link #LABEL} on any Node. */
    Optional<String> anyLabel() throws ApiException {
        return first(LABEL, node -> !node.subnetLabel().isEmpty(), 1).stream()
                .map(ClusterNode::subnetLabel)
                .findFirst();
    }

    /** A page can be empty although more follow. If the list expires meanwhile (410), this fails, and the next call starts at the first page. */
    private List<ClusterNode> first(String selector, Predicate<ClusterNode> wanted, int most) throws ApiException {
        List<ClusterNode> found = new ArrayList<>();
        String next = "";
        do {
            Tree page = api.get(
                    "nodes?limit=" + PAGE + "&labelSelector=" + encoded(selector) + "&continue=" + encoded(next));
            page.list("items").stream().map(ClusterNode::of).filter(wanted).forEach(found::add);
            next = page.text("metadata", "continue");
        } while (!next.isEmpty() && found.size() < most);
        return found.stream().limit(most).toList();
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** The status of a Node includes its labels, so this needs no further permission. */
    void label(String name, String value) throws ApiException {
        api.patch("nodes/" + name + "/status", Map.of("metadata", Map.of("labels", Map.of(LABEL, value))));
    }

    void setNetworkAvailable(String name, Instant now) throws ApiException {
        Instant time = now.truncatedTo(ChronoUnit.SECONDS);
        Map<String, Object> condition = Map.of(
                "type", "NetworkUnavailable",
                "status", "False",
                "reason", "OnlinkIsReady",
                "message", "Onlink is the pod network of this node",
                "lastHeartbeatTime", time,
                "lastTransitionTime", time);
        api.patch("nodes/" + name + "/status", Map.of("status", Map.of("conditions", List.of(condition))));
    }
}
