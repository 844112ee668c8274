package io.onlink.control;

import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Json;
import io.onlink.base.http.Response;
import io.onlink.base.inet.Ip;
import io.onlink.core.mesh.NodeName;
import io.onlink.feature.services.Listing;
import io.onlink.feature.services.Services;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The output of {@code onlink services}, described in docs/services.md. */
final class ServicesPage {
    private ServicesPage() {}

    /** {@code services} is empty while this host has no subnet. */
    static List<Endpoint> endpoints(Supplier<Optional<Services>> services) {
        Function<Function<List<Listing>, Response>, Supplier<Response>> page = render -> () -> services.get()
                .map(Services::listings)
                .map(render)
                .orElse(Response.text(503, "this host has no subnet yet; see 'onlink status'"));
        return List.of(
                new Endpoint("GET", "/v1/services", false, page.apply(ServicesPage::text)),
                new Endpoint("GET", "/v1/services.json", false, page.apply(ServicesPage::json)));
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
                        "no host offers a service; on a host with 'dns: true', give a container in the network onlink the label onlink.service=NAME")
                : Response.lines(
                        200,
                        StatusPage.table(
                                Stream.concat(Stream.of(List.of("SERVICE", "HOST", "ADDRESSES", "STATE")), rows)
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
