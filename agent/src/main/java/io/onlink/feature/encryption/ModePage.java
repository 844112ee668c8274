package io.onlink.feature.encryption;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Response;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves the pages with which {@code onlink set} tries a value of {@code encrypt}, and applies it at once. */
public final class ModePage {
    private static final Response STARTING = Response.text(503, "the agent is starting");

    private ModePage() {}

    /** Returns the endpoints. They answer with the status 503 while {@code encryption} is empty. */
    public static List<Endpoint> endpoints(Supplier<Optional<Encryption>> encryption) {
        BiFunction<String, Function<Encryption, Response>, Endpoint> post = (path, answer) -> new Endpoint(
                "POST", path, false, () -> encryption.get().map(answer).orElse(STARTING));
        return List.of(
                post.apply("/v1/encrypt/try/auto", running -> tryOut(running, Config.Encrypt.AUTO)),
                post.apply("/v1/encrypt/try/require", running -> tryOut(running, Config.Encrypt.REQUIRE)),
                post.apply("/v1/encrypt/cancel", running -> {
                    running.endTrial();
                    return Response.text(200, "ended the trial");
                }),
                post.apply("/v1/encrypt/apply", ModePage::apply));
    }

    /** Starts or extends a trial. The status is 200 if the value would cut off no peer, and otherwise 409. */
    private static Response tryOut(Encryption encryption, Config.Encrypt value) {
        return encryption
                .tryOut(value)
                .map(objection -> Response.text(409, objection))
                .orElse(Response.text(200, "all affected pairs are encrypted"));
    }

    private static Response apply(Encryption encryption) {
        try {
            return encryption.followFile()
                    ? Response.text(200, "applied")
                    : Response.text(409, "the settings file has changes that need a restart");
        } catch (ConfigException e) {
            return Response.text(409, "the settings file has a mistake");
        }
    }
}
