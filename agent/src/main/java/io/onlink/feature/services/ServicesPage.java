package io.onlink.feature.services;

import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Json;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.ServiceNames;
import io.onlink.core.mesh.NodeName;
import io.onlink.extension.PageText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Serves the agent's HTTP pages for {@code onlink services} and {@code onlink drain}; see docs/services.md. */
public final class ServicesPage {
    private ServicesPage() {}

    /** Returns the endpoints. Until this host has a subnet, {@code services} is empty and they answer 503. */
    public static List<Endpoint> endpoints(Supplier<Optional<Services>> services) {
        Function<Function<Services, Response>, Response> page = render -> services.get()
                .map(render)
                .orElse(Response.text(503, "this host has no subnet yet; see 'onlink status'"));
        BiFunction<String, BiConsumer<LocalServices, String>, Endpoint> order = (path, action) -> new Endpoint(
                "POST",
                path,
                false,
                name -> CompletableFuture.completedStage(page.apply(all -> {
                    if (path.endsWith("/") && !name.isEmpty() && !ServiceNames.isName(name)) {
                        return Response.text(400, "that is not the name of a service");
                    }
                    action.accept(all.local(), name.isEmpty() ? LocalServices.ALL : name);
                    return Response.text(200, "done");
                })));
        return List.of(
                new Endpoint("GET", "/v1/services", false, () -> page.apply(all -> text(all.listings()))),
                new Endpoint("GET", "/v1/services.json", false, () -> page.apply(all -> json(all.listings()))),
                new Endpoint("GET", "/v1/drain.json", false, () -> page.apply(ServicesPage::forDrain)),
                order.apply("/v1/drain/", LocalServices::drain),
                order.apply("/v1/undrain/", LocalServices::undrain),
                order.apply("/v1/withdraw", (local, any) -> local.drainUntilRestart()),
                order.apply("/v1/instances", (local, any) -> local.readAgain()));
    }

    private static Response forDrain(Services services) {
        return Response.json(Json.text(Json.object(
                "host",
                services.host(),
                "drained",
                services.local().drained(),
                "servers",
                services.nameServers().entrySet().stream()
                        .map(one -> Json.object("host", one.getKey(), "address", one.getValue()))
                        .toList())));
    }

    private static Response text(List<Listing> all) {
        Stream<List<String>> rows = all.stream()
                .map(one -> List.of(
                        one.service() + NodeName.DOMAIN,
                        one.host().text(),
                        String.join(",", addresses(one)),
                        one.state().label()));
        return all.isEmpty()
                ? Response.text(
                        200,
                        "no host offers a service; on a host with 'dns: true', give a container in the network"
                                + " onlink the label onlink.service=NAME")
                : Response.lines(
                        200,
                        PageText.table(Stream.concat(Stream.of(List.of("SERVICE", "HOST", "ADDRESSES", "STATE")), rows)
                                .toList()));
    }

    private static Response json(List<Listing> all) {
        Map<String, List<Object>> byName = new LinkedHashMap<>();
        all.forEach(one -> byName.computeIfAbsent(one.service(), absent -> new ArrayList<>())
                .add(Json.object(
                        "host",
                        one.host(),
                        "addresses",
                        addresses(one),
                        "state",
                        one.state().label())));
        return Response.json(Json.text(Json.object(
                        "services",
                        byName.entrySet().stream()
                                .map(one -> Json.object("name", one.getKey(), "instances", one.getValue()))
                                .toList()))
                + "\n");
    }

    private static List<String> addresses(Listing one) {
        return one.instance().addresses().stream().map(Ip::toString).toList();
    }
}
