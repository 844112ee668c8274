package io.onlink.feature.services;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Instance;
import io.onlink.feature.names.ResolverFiles;
import io.onlink.feature.workload.RootRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * One fact about a service on this host. It comes from the settings, or from a line {@code KIND NAME PID IPV4 IPV6} of
 * {@code onlink-containers}.
 *
 * @param process differs after each restart of a container
 */
public record Sighting(Kind kind, Instance instance, String process) {
    /** What was seen. */
    public enum Kind {
        /** The instance runs. */
        UP,
        /** It runs, but is paused, or has a health check and is not healthy. */
        UNHEALTHY,
        /** It has got its stop signal, and still runs. */
        STOPPING,
        /** It has the label {@code onlink.single}. Another line tells its condition. */
        SINGLE,
        /** It has the name of the service as an alias. Another line tells its condition. */
        ALIAS,
        /** The runtime's own resolver answers this name with this container. */
        LOCAL,
        /** The container's label or alias has a name that no service can have. */
        INVALID
    }

    /** The facts in the settings, and then those of the containers. {@code subnets} has this host's own addresses first. */
    static List<Sighting> of(Config config, List<Prefix> subnets, String lines) {
        List<Ip> host = Stream.of(Family.values())
                .flatMap(family -> family.among(subnets).stream().limit(1))
                .map(subnet -> config.bridge().isPresent() ? subnet.firstHost() : subnet.tunnelAddress())
                .toList();
        return Stream.concat(
                        config.services().stream().map(name -> new Sighting(Kind.UP, new Instance(name, host), "")),
                        lines.lines().flatMap(line -> parse(line, subnets)))
                .distinct()
                .toList();
    }

    /** Another check reports the containers that are in a former subnet of this host. */
    private static Stream<Sighting> parse(String line, List<Prefix> subnets) {
        String[] words = line.strip().split(" +", -1);
        try {
            return words.length < 4
                    ? Stream.empty()
                    : Stream.of(new Sighting(
                                    Kind.valueOf(words[0].toUpperCase(Locale.ROOT)),
                                    new Instance(
                                                    words[1],
                                                    Stream.of(words)
                                                            .skip(3)
                                                            .map(Ip::parse)
                                                            .toList())
                                            .within(subnets),
                                    words[2]))
                            .filter(one -> !one.instance.addresses().isEmpty());
        } catch (IllegalArgumentException ofAnotherVersion) {
            return Stream.empty();
        }
    }

    /** The present lines of {@code onlink-containers}. A boot deletes them. */
    static String read(Config config) {
        return config.dns() ? read("docker") + read("podman") : "";
    }

    private static String read(String runtime) {
        Path file = ResolverFiles.DIRECTORY.resolve(runtime + ".services");
        try {
            return file.toFile().length() == 0 ? "" : Files.readString(file);
        } catch (IOException deleted) {
            return "";
        }
    }

    /** Whether there are instances that nothing keeps current. */
    static boolean isOutdated(Config config) {
        return read(config).lines().anyMatch(line -> line.matches("(up|unhealthy|stopping) .*"))
                && !RootRequest.helperRuns();
    }

    /** Returns the containers in the lines {@code outside CONTAINER PID}. They have the label, but not the network. */
    static List<String> outside(String lines) {
        return lines.lines()
                .filter(line -> line.startsWith("outside "))
                .map(line -> line.split(" ", -1)[1])
                .toList();
    }

    /** The instances that run on this host now, healthy or not. */
    public static List<Instance> running(Config config, List<Prefix> subnets) {
        return running(of(config, subnets, read(config)));
    }

    static List<Instance> running(List<Sighting> all) {
        return all.stream()
                .filter(one -> one.kind == Kind.UP || one.kind == Kind.UNHEALTHY || one.kind == Kind.STOPPING)
                .map(Sighting::instance)
                .distinct()
                .toList();
    }
}
