package io.onlink.feature.workload;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.Carriers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The commands that create or update Docker's network. {@code onlink network docker} prints them as a shell script, because an
 * agent in a container cannot reach Docker. With {@code --apply}, the command runs the same parts without a shell.
 */
public final class DockerScript {
    /** Lists the network's containers. Docker would delete it under stopped ones, which could then never start. */
    public static final String USERS = "docker ps --all --filter network=" + Network.NAME + " --format {{.Names}}";

    private static final String OPTION = "-o com.docker.network.";

    private DockerScript() {}

    static String of(Network network) {
        String older = network.has(Family.IPV4)
                ? "open="
                : "echo 'onlink: Docker needs version 28 for a network without IPv4' >&2; exit 1";
        return """
                set -e
                version=$(docker version --format '{{.Server.Version}}')
                # From version 28 on, Docker drops packets from peers without this. Version 27 refuses it.
                if [ "${version%%%%.*}" -ge 28 ]; then open='%2$s'; else %3$s; fi
                %6$sfound=$(docker network inspect --format '%7$s' %1$s 2>/dev/null) || found=none
                # An MTU without room for encryption is no reason to replace the network.
                mtu=${found#"%4$s "}; mtu=${mtu%%%% *}
                [ "$mtu" -ge %10$s ] 2>/dev/null && [ "$mtu" -le %11$s ] || mtu=none
                case $found in
                "%4$s $mtu ${open:+nat-unprotected}"*) ;;
                *)
                if [ "$found" != none ]; then
                  users=$(%8$s)
                  [ -z "$users" ] || { echo "onlink: %9$s" >&2; exit 1; }
                  docker network rm %1$s >/dev/null
                fi
                %5$s >/dev/null
                esac
                echo "Docker has the network %1$s: docker run --network %1$s"
                """.formatted(
                        Network.NAME,
                        String.join(" ", openToPeers(network)),
                        older,
                        summary(network),
                        String.join(" \\\n  ", create(network)) + " \\\n  $open " + Network.NAME,
                        forward(network),
                        format(network),
                        USERS,
                        inUse("$(echo $users)"),
                        network.mtu() - Carriers.ENCRYPTION_ROOM,
                        network.mtu() + Carriers.ENCRYPTION_ROOM);
    }

    /** Why the network cannot be replaced. Docker allows no spaces in the names, so spaces separate them. */
    public static String inUse(String containers) {
        return "cannot replace Docker's network while these containers use it: " + containers
                + "; remove them, repeat this command, and create them again";
    }

    /** The options without which Docker 28 and newer drop the packets of peers. Older versions refuse them. */
    public static List<String> openToPeers(Network network) {
        return network.pools().stream()
                .map(pool -> OPTION + mode(pool) + "=nat-unprotected")
                .toList();
    }

    /** Returns whether a network may stay as it is. {@code found} is what {@link #format} has printed for it. */
    public static boolean isUpToDate(Network network, String found, boolean needsMode) {
        Matcher rest = Pattern.compile(
                        Pattern.quote(summary(network)) + " ([0-9]{1,5}) " + (needsMode ? "nat-unprotected" : ""))
                .matcher(found + " ");
        return rest.lookingAt() && WorkloadMtu.mayStay(Integer.parseInt(rest.group(1)), network.mtu());
    }

    /** What {@link #format} prints for a network that is up to date, without the MTU and the mode. */
    private static String summary(Network network) {
        return Stream.concat(range(network).stream(), network.pools().stream())
                        .map(prefix -> prefix + " ")
                        .collect(Collectors.joining())
                + network.bridge();
    }

    /** The template that prints subnets, bridge, MTU and mode of the existing network. */
    public static String format(Network network) {
        return "{{with index .Labels \"" + Network.RANGE_LABEL + "\"}}{{.}} {{end}}"
                + Stream.of("bridge.name", "driver.mtu", mode(network.pools().get(0)))
                        .map(option -> "{{index .Options \"com.docker.network." + option + "\"}}")
                        .collect(Collectors.joining(" ", "{{range .IPAM.Config}}{{.Subnet}} {{end}}", ""));
    }

    private static Optional<Prefix> range(Network network) {
        return network.forContainers(network.pools().get(0));
    }

    private static String mode(Prefix pool) {
        return "bridge.gateway_mode_" + pool.family().name().toLowerCase(Locale.ROOT);
    }

    /** The command that creates the network, without its name, as groups of words. No value contains a space. */
    public static List<String> create(Network network) {
        List<String> lines = new ArrayList<>();
        lines.add("docker network create" + (network.has(Family.IPV4) ? "" : " --ipv4=false")
                + (network.has(Family.IPV6) ? " --ipv6" : ""));
        network.pools().forEach(pool -> lines.add("--subnet " + pool + " --gateway " + pool.firstHost()));
        range(network)
                .ifPresent(part -> lines.add("--ip-range " + part + " --label " + Network.RANGE_LABEL + "=" + part));
        lines.add(OPTION + "bridge.name=" + network.bridge());
        lines.add(OPTION + "driver.mtu=" + network.mtu());
        lines.add(OPTION + "bridge.enable_ip_masquerade=false");
        return lines;
    }

    /** Older versions may set the policy DROP, and accept nothing from peers. The agent cannot write rules of iptables-legacy. */
    private static String forward(Network network) {
        StringBuilder text = new StringBuilder("if [ -z \"$open\" ]"
                + (network.forwardRules() ? " && iptables -V 2>/dev/null | grep -q legacy" : "") + "; then\n");
        forwardRules(network)
                .forEach(rule -> text.append(rule.formatted("C") + " 2>/dev/null || " + rule.formatted("I") + "\n"));
        return text + "echo '" + forwardAdvice(network) + "'\nfi\n";
    }

    /** The commands of iptables that let peers reach the containers. Each has {@code %s} for the letter of the action. */
    public static List<String> forwardRules(Network network) {
        // Before version 27, Docker has no chain DOCKER-USER for IPv6.
        return network.pools().stream()
                .flatMap(pool -> pool.family().among(network.overlay()).stream())
                .map(overlay -> (overlay.family() == Family.IPV4 ? "iptables -%s DOCKER-USER" : "ip6tables -%s FORWARD")
                        + " -s " + overlay + " -o " + network.bridge() + " -j ACCEPT")
                .toList();
    }

    public static String forwardAdvice(Network network) {
        return "Docker accepts the mesh until the next boot; to keep that, "
                + (network.forwardRules()
                        ? "switch from iptables-legacy to iptables-nft"
                        : "run: onlink set forward-rules=true");
    }
}
