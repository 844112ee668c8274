package io.onlink.feature.names;

import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Response;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Serves the lines for {@code /etc/hosts} and the files for dnsmasq, which a process of root then installs. */
public final class NamesPage {
    private NamesPage() {}

    /** Returns the endpoints. They answer with the status 503 while their supplier is empty. */
    public static List<Endpoint> endpoints(
            Supplier<Optional<HostNames>> hosts, Supplier<Optional<NameService>> server) {
        return List.of(
                new Endpoint(
                        "GET",
                        "/v1/names",
                        false,
                        () -> hosts.get()
                                .flatMap(HostNames::wanted)
                                .map(lines -> Response.lines(200, String.join("\n", lines)))
                                .orElse(Response.text(
                                        503, "this host does not know the whole mesh yet; see 'onlink status'"))),
                new Endpoint(
                        "GET",
                        "/v1/dns",
                        false,
                        () -> server.get()
                                .flatMap(NameService::wanted)
                                .map(files -> Response.json(files.json()))
                                .orElse(Response.text(503, "the agent has no files for dnsmasq"))));
    }
}
