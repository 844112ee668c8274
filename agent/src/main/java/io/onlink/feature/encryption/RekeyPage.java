package io.onlink.feature.encryption;

import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Response;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.Problem;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Serves the page of {@code onlink rekey}. */
public final class RekeyPage {
    private RekeyPage() {}

    /** Returns the endpoint. It answers with the status 503 while {@code encryption} is empty. */
    public static List<Endpoint> endpoints(Supplier<Optional<Encryption>> encryption, Supplier<NodeStatus> status) {
        return List.of(new Endpoint("POST", "/v1/rekey", false, () -> rekey(encryption.get(), status)));
    }

    /**
     * Starts to replace the IPsec keys. The HTTP status is 202 if the old keys stay in use
     * with a silent peer, because only both agents together can replace them.
     */
    private static Response rekey(Optional<Encryption> encryption, Supplier<NodeStatus> status) {
        Response started =
                encryption.map(Encryption::rekey).orElse(Response.text(503, "the agent is starting; try again"));
        List<String> silent = status.get().peers().stream()
                .filter(one -> one.silence().isPresent())
                .filter(one -> one.encryption().filter(PairStatus::hasKeys).isPresent())
                .map(one -> one.peer().name().text())
                .toList();
        if (silent.isEmpty()) {
            return started;
        }
        return Response.text(
                202, "the old keys stay in use with " + Problem.some(silent) + " until the agent there answers again");
    }
}
