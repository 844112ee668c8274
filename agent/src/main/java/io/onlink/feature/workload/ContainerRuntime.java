package io.onlink.feature.workload;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The container runtimes that {@code onlink network} supports. Each runtime describes a network in its own format, and this class
 * writes those formats.
 */
public enum ContainerRuntime {
    /** Every version of Docker. */
    DOCKER,
    /** Another name of {@link #DOCKER}. */
    DOCKER_27,
    /** Podman 4 and newer with netavark. */
    PODMAN,
    /** Every runtime that reads a CNI network configuration list. */
    CNI;

    /** Where Podman looks for the network. */
    public static final Path PODMAN_FILE = Path.of("/etc/containers/networks", Network.NAME + ".json");

    /** The file that root writes for the service. {@link #PODMAN_FILE} is a symbolic link to it. */
    public static final Path PODMAN_COPY = Path.of("/etc/onlink/podman.json");

    /** Exists if a command has created Podman's network. The agent cannot see the network, because only root may read Podman's directory. */
    public static final Path PODMAN_UNDO = Path.of("/etc/onlink/undo/podman");

    /** The field of Podman's network that names our name server. Podman reads it from version 4.4 on. */
    public static final String PODMAN_RESOLVER = " \"network_dns_servers\": [\"" + Network.RESOLVER + "\"],";

    /** Podman requires 64 hexadecimal digits that none of its other networks has. These start with "onlink". */
    private static final String PODMAN_ID = "6f6e6c696e6b" + "0".repeat(52);

    /** The runtime with this {@link #label}. */
    public static Optional<ContainerRuntime> of(String label) {
        return Arrays.stream(values()).filter(one -> one.label().equals(label)).findFirst();
    }

    /** All labels, separated by commas. */
    public static String labels() {
        return Arrays.stream(values()).map(ContainerRuntime::label).collect(Collectors.joining(", "));
    }

    /** Its name on the command line. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Why the settings do not fit this runtime, and what to do; empty if they fit. */
    public Optional<String> objection(Network network) {
        if (network.bridge().isEmpty()) {
            return Optional.of("containers need a bridge; run: onlink set bridge=mybr0");
        }
        if (this == PODMAN && !network.masquerade()) {
            return Optional.of(
                    "Podman would hide the containers' addresses from the mesh; to override its rules, run: onlink set masquerade=true");
        }
        if (this == DOCKER_27 && !network.has(Family.IPV4)) {
            return Optional.of("Docker 27 has no networks without IPv4; add an IPv4 subnet, or use Docker 28");
        }
        return Optional.empty();
    }

    /** A shell script that connects the runtime to the network; for {@link #CNI}, the file itself. */
    public String text(Network network) {
        return switch (this) {
            case DOCKER, DOCKER_27 -> DockerScript.of(network);
            case PODMAN ->
                "mkdir -p " + PODMAN_FILE.getParent() + "\nrm -f " + PODMAN_FILE + "\ncat > " + PODMAN_FILE
                        + " <<'EOF'\n" + podmanFile(network) + "EOF\n";
            case CNI -> conflist(network);
        };
    }

    /** A file, because {@code podman network create} refuses a subnet that the host has already. */
    public static String podmanFile(Network network) {
        return """
                {
                  "name": "%1$s",
                  "id": "%2$s",
                  "driver": "bridge",
                  "network_interface": "%3$s",
                  "subnets": [%4$s],
                  "ipv6_enabled": %5$s,
                  "dns_enabled": true,%7$s
                  "options": {"mtu": "%6$s"},
                  "ipam_options": {"driver": "host-local"}
                }
                """.formatted(
                        Network.NAME,
                        PODMAN_ID,
                        network.bridge(),
                        each(network, ", ", pool -> range(network, pool, ", \"lease_range\": {\"end_ip\": \"END\"}")),
                        network.has(Family.IPV6),
                        network.mtu(),
                        network.dns() ? PODMAN_RESOLVER : "");
    }

    /**
     * Without {@code isGateway}: the agent owns the bridge's addresses and the forwarding switches. So after a boot, the host has no route
     * to its containers until the agent has written the access rules.
     */
    private static String conflist(Network network) {
        return """
                {
                  "cniVersion": "0.4.0",
                  "name": "%s",
                  "plugins": [
                    {
                      "type": "bridge",
                      "bridge": "%s",
                      "mtu": %s,
                      "hairpinMode": true,
                      "ipMasq": false,
                      "ipam": {
                        "type": "host-local",
                        "dataDir": "%s",
                        "ranges": [%s],
                        "routes": [%s]
                      }
                    },
                    {"type": "portmap", "capabilities": {"portMappings": true}}
                  ]
                }
                """.formatted(
                        Network.NAME,
                        network.bridge(),
                        network.mtu(),
                        CniFiles.IPAM,
                        each(network, ", ", pool -> "[" + range(network, pool, ", \"rangeEnd\": \"END\"") + "]"),
                        each(network, ", ", ContainerRuntime::defaultRoute));
    }

    /** {@code limit} is the runtime's field for the last address, with the word END in its place. */
    private static String range(Network network, Prefix pool, String limit) {
        return "{\"subnet\": \"" + pool + "\", \"gateway\": \"" + pool.firstHost() + "\""
                + network.forContainers(pool)
                        .map(part -> limit.replace("END", part.last().toString()))
                        .orElse("") + "}";
    }

    private static String defaultRoute(Prefix pool) {
        return "{\"dst\": \"" + Prefix.of(pool.base(), 0) + "\", \"gw\": \"" + pool.firstHost() + "\"}";
    }

    private static String each(Network network, String separator, Function<Prefix, String> text) {
        return network.pools().stream().map(text).collect(Collectors.joining(separator));
    }
}
