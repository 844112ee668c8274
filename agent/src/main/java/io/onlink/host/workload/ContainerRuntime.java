package io.onlink.host.workload;

import io.onlink.inet.Family;
import io.onlink.inet.Prefix;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The arguments of {@code onlink network}, and what it prints for each. */
public enum ContainerRuntime {
    /** Docker 28 and newer. */
    DOCKER,
    /** Docker 27 and older, which have no gateway mode {@code nat-unprotected}. */
    DOCKER_27,
    /** Podman 4 and newer with netavark. */
    PODMAN,
    /** Every runtime that reads a CNI network configuration list. */
    CNI;

    private static final String DOCKER_OPTION = "-o com.docker.network.";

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
            return Optional.of("containers need a bridge; set 'bridge: mybr0' and restart the agent");
        }
        if (this == PODMAN && !network.masquerade()) {
            return Optional.of(
                    "Podman would hide the containers' addresses from the mesh; set 'masquerade: true', which"
                            + " overrides its rules, and restart the agent");
        }
        if (this == DOCKER_27 && !network.has(Family.IPV4)) {
            return Optional.of("Docker 27 has no networks without IPv4; add an IPv4 subnet, or use Docker 28");
        }
        return Optional.empty();
    }

    /** A shell script that connects the runtime to the network; for {@link #CNI}, the file itself. */
    public String text(Network network) {
        return switch (this) {
            case DOCKER -> docker(network);
            case DOCKER_27 -> docker27(network);
            case PODMAN -> podman(network);
            case CNI -> conflist(network);
        };
    }

    private static String docker(Network network) {
        List<String> modes = network.pools().stream()
                .map(pool -> pool.family().name().toLowerCase(Locale.ROOT))
                .map(family -> DOCKER_OPTION + "bridge.gateway_mode_" + family + "=nat-unprotected")
                .toList();
        return "# For Docker 28 and newer. For older versions: onlink network docker-27\n"
                + dockerCreate(network, modes);
    }

    private static String docker27(Network network) {
        return dockerCreate(network, List.of())
                + "# Docker drops packets from peers without this. Repeat it after each boot.\n"
                + each(network, "", pool -> {
                    // Before version 27, Docker has no chain DOCKER-USER for IPv6.
                    String insert = pool.family() == Family.IPV4 ? "iptables -I DOCKER-USER" : "ip6tables -I FORWARD";
                    return pool.family().among(network.overlay()).stream()
                            .map(overlay -> insert + " -s " + overlay + " -o " + network.bridge() + " -j ACCEPT\n")
                            .collect(Collectors.joining());
                });
    }

    private static String dockerCreate(Network network, List<String> options) {
        List<String> lines = new ArrayList<>();
        lines.add("docker network create" + (network.has(Family.IPV4) ? "" : " --ipv4=false")
                + (network.has(Family.IPV6) ? " --ipv6" : ""));
        network.pools().forEach(pool -> lines.add("--subnet " + pool + " --gateway " + pool.firstHost()));
        lines.add(DOCKER_OPTION + "bridge.name=" + network.bridge());
        lines.add(DOCKER_OPTION + "driver.mtu=" + network.mtu());
        lines.add(DOCKER_OPTION + "bridge.enable_ip_masquerade=false");
        lines.addAll(options);
        lines.add(Network.NAME);
        return String.join(" \\\n  ", lines) + "\n";
    }

    /** A file, because {@code podman network create} refuses a subnet that the host has already. */
    private static String podman(Network network) {
        return """
                mkdir -p /etc/containers/networks
                cat > /etc/containers/networks/%1$s.json <<'EOF'
                {
                  "name": "%1$s",
                  "id": "%2$s",
                  "driver": "bridge",
                  "network_interface": "%3$s",
                  "subnets": [%4$s],
                  "ipv6_enabled": %5$s,
                  "dns_enabled": true,
                  "options": {"mtu": "%6$s"},
                  "ipam_options": {"driver": "host-local"}
                }
                EOF
                """.formatted(
                        Network.NAME,
                        PODMAN_ID,
                        network.bridge(),
                        each(network, ", ", ContainerRuntime::range),
                        network.has(Family.IPV6),
                        network.mtu());
    }

    /** Without {@code isGateway}: the agent owns the bridge's addresses and the forwarding switches. */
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
                        each(network, ", ", pool -> "[" + range(pool) + "]"),
                        each(network, ", ", ContainerRuntime::defaultRoute));
    }

    private static String range(Prefix pool) {
        return "{\"subnet\": \"" + pool + "\", \"gateway\": \"" + pool.firstHost() + "\"}";
    }

    private static String defaultRoute(Prefix pool) {
        return "{\"dst\": \"" + Prefix.of(pool.base(), 0) + "\", \"gw\": \"" + pool.firstHost() + "\"}";
    }

    private static String each(Network network, String separator, Function<Prefix, String> text) {
        return network.pools().stream().map(text).collect(Collectors.joining(separator));
    }
}
