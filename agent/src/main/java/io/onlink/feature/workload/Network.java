package io.onlink.feature.workload;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The network in which this host's containers and guests get their addresses. The files for Docker, Podman, CNI and dnsmasq all
 * follow from these values, so that they agree.
 *
 * @param bridge name of the bridge; empty for none
 * @param subnets all subnets of this node, in the order of the settings
 * @param overlay the prefixes of the mesh
 * @param mtu for workloads, in bytes
 * @param masquerade whether the agent masquerades packets that leave the overlay
 * @param forwardRules whether the agent keeps rules in the FORWARD chain
 * @param dns whether a name server answers at {@link #RESOLVER}
 * @param dhcp whether guests get the upper half of the IPv4 pool
 */
public record Network(
        String bridge,
        List<Prefix> subnets,
        List<Prefix> overlay,
        int mtu,
        boolean masquerade,
        boolean forwardRules,
        boolean dns,
        boolean dhcp) {
    /** The address of the name server on every host. Podman's own server has the address of the gateway. */
    public static final Ipv4 RESOLVER = Ipv4.parse("169.254.114.53");

    /** Root keeps dnsmasq's settings here for the next boot, once dnsmasq has started. Podman must not use the name server earlier. */
    public static final Path RESOLVER_HAS_RUN = Path.of("/var/lib/onlink-names/dnsmasq.conf");

    /** The label of a Docker network that leaves room for guests. */
    public static final String RANGE_LABEL = "onlink.range";

    /** Its name in all runtimes. */
    public static final String NAME = "onlink";

    /** The network by these settings, with the subnets that are set or chosen. */
    public static Network of(Config config, List<Prefix> subnets, int mtu) {
        // Below its minimum, the kernel turns IPv6 off on a link.
        int least = (Family.IPV6.among(subnets).isEmpty() ? Family.IPV4 : Family.IPV6).minMtu();
        String bridge = config.bridge().orElse("");
        return new Network(
                bridge,
                subnets,
                config.overlay(),
                Math.max(mtu, least),
                config.masquerade(),
                config.forwardRules(),
                config.dns() && Files.exists(RESOLVER_HAS_RUN),
                config.dhcp());
    }

    /**
     * The network by these settings, with the pools and the MTU in a text of {@link #environment}.
     *
     * @throws IllegalArgumentException if those are missing or invalid
     */
    public static Network ofEnvironment(Config config, String text) {
        List<Prefix> pools =
                values(text, "MESH_(IPV6_)?SUBNET").map(Prefix::parse).toList();
        Optional<Integer> mtu = values(text, "MESH_MTU").map(Integer::valueOf).findFirst();
        if (pools.isEmpty() || mtu.isEmpty()) {
            throw new IllegalArgumentException("subnet.env lacks the subnet or the MTU");
        }
        return of(config, pools, mtu.get());
    }

    private static Stream<String> values(String environment, String name) {
        return environment.lines().filter(line -> line.matches(name + "=.+")).map(line -> line.split("=", 2)[1]);
    }

    /** The subnets of the bridge: the first of each family. Their gateway is {@link Prefix#firstHost}. */
    public List<Prefix> pools() {
        return Arrays.stream(Family.values())
                .flatMap(family -> family.among(subnets).stream().limit(1))
                .toList();
    }

    /** The part of a pool that container runtimes may assign; empty if they may assign all of it. */
    Optional<Prefix> forContainers(Prefix pool) {
        return half(pool, 0);
    }

    /** The part of a pool for DHCP. Its last address is the broadcast address. */
    public Optional<Prefix> forGuests(Prefix pool) {
        return half(pool, 1);
    }

    private Optional<Prefix> half(Prefix pool, int index) {
        return dhcp && pool.family() == Family.IPV4
                ? Optional.of(pool.subnet(pool.length() + 1, index))
                : Optional.empty();
    }

    public boolean has(Family family) {
        return !family.among(subnets).isEmpty();
    }

    /**
     * The content of {@code subnet.env}. The names do not start with {@code ONLINK_}: in a script that exports them, every
     * onlink command would read them as settings.
     */
    String environment() {
        return variables("MESH_", Family.IPV4) + variables("MESH_IPV6_", Family.IPV6) + "MESH_BRIDGE=" + bridge
                + "\nMESH_MTU=" + mtu + "\nMESH_MASQUERADE=" + masquerade + "\n";
    }

    private String variables(String prefix, Family family) {
        List<Prefix> pool = family.among(pools());
        return variable(prefix + "SUBNET", pool, Prefix::toString)
                + variable(
                        prefix + "GATEWAY", pool, subnet -> subnet.firstHost().toString())
                + variable(prefix + "OVERLAY", pool.isEmpty() ? pool : family.among(overlay), Prefix::toString);
    }

    private static String variable(String name, List<Prefix> values, Function<Prefix, String> text) {
        return values.stream().map(text).collect(Collectors.joining(",", name + "=", "\n"));
    }
}
