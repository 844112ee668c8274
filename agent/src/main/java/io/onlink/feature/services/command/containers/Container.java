package io.onlink.feature.services.command.containers;

import io.onlink.base.http.Tree;
import io.onlink.base.inet.Ip;
import io.onlink.feature.workload.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What Onlink needs to know of a container that has not ended. All texts come from the user or from an image, so they
 * can contain anything. They are in lower case.
 *
 * @param pid the ID of its first process on the host
 * @param addresses its addresses in the container network {@code onlink}, IPv4 first; none if it is not attached
 * @param aliases its further names in that network
 * @param hostName its host name, which Docker's DNS answers too; empty for Podman
 * @param labels the labels that Onlink reads
 */
record Container(
        String name,
        long pid,
        Condition condition,
        List<Ip> addresses,
        List<String> aliases,
        String hostName,
        Labels labels) {
    /** A container is in exactly one of these conditions. */
    enum Condition {
        SERVING,
        /** The container is paused, or it has a health check and is not healthy. */
        UNHEALTHY,
        /** The container has received its stop signal. */
        STOPPING,
        /** The container only holds the network namespace of a Podman pod. */
        INFRA,
        /** {@code docker compose run} started the container. It has a service's labels, but is no instance. */
        ONE_OFF
    }

    /**
     * The labels of a container that Onlink reads.
     *
     * @param services the words of {@code onlink.service}
     * @param single whether {@code onlink.single} is set, and is not a word for "no"
     * @param project the Compose project, or empty
     * @param composeService the service in that project, or empty
     */
    record Labels(List<String> services, boolean single, String project, String composeService) {
        static Labels of(Tree labels) {
            Tree single = labels.at("onlink.single");
            return new Labels(
                    Stream.of(lower(labels.text("onlink.service")).split("[,\\s]+"))
                            .filter(word -> !word.isEmpty())
                            .toList(),
                    single.value() != null && !lower(single.text()).strip().matches("false|no|off|0"),
                    lower(labels.text("com.docker.compose.project")),
                    lower(labels.text("com.docker.compose.service")));
        }
    }

    /**
     * Reads the output of {@code inspect} for one container of Docker or Podman.
     *
     * @param signalled whether the container has got its stop signal. Docker tells that only in an event
     * @return nothing if the container has ended, or has not started
     */
    static Stream<Container> parse(Tree json, boolean signalled) {
        long pid = json.at("State", "Pid").value() instanceof Number number ? number.longValue() : 0;
        if (pid <= 0 || !Set.of("running", "paused", "stopping").contains(json.text("State", "Status"))) {
            return Stream.empty();
        }
        Tree network = json.at("NetworkSettings", "Networks", Network.NAME);
        boolean isPodman = json.at("IsInfra").value() != null;
        return Stream.of(new Container(
                lower(json.text("Name")).replaceFirst("^/", ""),
                pid,
                condition(json, signalled),
                addresses(network),
                network.list("Aliases").stream().map(one -> lower(one.text())).toList(),
                isPodman ? "" : lower(json.text("Config", "Hostname")),
                Labels.of(json.at("Config", "Labels"))));
    }

    private static Condition condition(Tree json, boolean signalled) {
        Tree state = json.at("State");
        // Podman 3 calls the field "Healthcheck". Podman also has results such as "reset", which do not mean healthy.
        String health = state.text("Health", "Status") + state.text("Healthcheck", "Status");
        if (json.text("Config", "Labels", "com.docker.compose.oneoff").equalsIgnoreCase("true")) {
            return Condition.ONE_OFF;
        } else if (json.isTrue("IsInfra")) {
            return Condition.INFRA;
        } else if (signalled || state.text("Status").equals("stopping")) {
            return Condition.STOPPING;
        } else if (state.text("Status").equals("paused") || !health.matches("|none|healthy")) {
            return Condition.UNHEALTHY;
        }
        return Condition.SERVING;
    }

    private static List<Ip> addresses(Tree network) {
        List<Ip> addresses = new ArrayList<>();
        for (String field : List.of("IPAddress", "GlobalIPv6Address")) {
            try {
                addresses.add(Ip.parse(network.text(field)));
            } catch (IllegalArgumentException e) {
                // The container has no address of this family.
            }
        }
        return addresses;
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    boolean isInNetwork() {
        return !addresses.isEmpty();
    }

    /** Returns the container's name, followed by its aliases. */
    List<String> names() {
        return Stream.concat(Stream.of(name), aliases.stream()).distinct().toList();
    }
}
