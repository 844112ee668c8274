package io.onlink.feature.workload;

import io.onlink.base.inet.Family;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.extension.original.Notes;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.ForwardingSwitch;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the sysctls of the bridge, and of links that appear after the agent has turned IPv6 forwarding on. Not thread-safe. */
final class LinkSysctls {
    /** Kinds of link that lead to workloads, not to a router. */
    private static final Set<String> DOWNSTREAM = Set.of("bridge", "veth", "tun");

    private final Notes notes;
    private Set<String> known = Set.of();

    LinkSysctls(Notes notes) {
        this.notes = notes;
    }

    /** A workload must not become this host's IPv6 router. A bridge that is also an uplink needs its router. */
    List<Problem> refuseRouters(Network network, List<Link> links) {
        boolean own = links.stream()
                .anyMatch(link -> link.name().equals(network.bridge())
                        && link.networks()
                                .allMatch(prefix -> prefix.family() == Family.IPV6
                                        || network.subnets().stream().anyMatch(prefix::overlaps)));
        return own
                ? set(ProcFiles.acceptRa(network.bridge()), 0, "a workload can become this host's IPv6 router")
                : List.of();
    }

    /** Podman's published ports need this to answer on 127.0.0.1. It sets it only on a bridge that it has created itself. */
    List<Problem> routeLoopback(String bridge) {
        return set(routeLocalnet(bridge), 1, "Podman's published ports do not answer on 127.0.0.1");
    }

    /** Takes that back from each bridge that the present settings do not keep from this host's loopback. */
    List<Problem> closeLoopback(Network network, List<Link> links) {
        return links.stream()
                .map(Link::name)
                .filter(name -> notes.hasChanged(routeLocalnet(name))
                        && !(network.masquerade() && name.equals(network.bridge())))
                .flatMap(name -> set(routeLocalnet(name), 0, "workloads reach this host's 127.0.0.1").stream())
                .toList();
    }

    /** Whether the kernel accepts packets with loopback addresses from this link. */
    static boolean routesLoopback(String link) {
        return Stream.of("all", link)
                .anyMatch(name -> ProcFiles.read(routeLocalnet(name)).orElse(0) != 0);
    }

    private static String routeLocalnet(String link) {
        return "conf/" + link + "/route_localnet";
    }

    /** With forwarding on, a link hears its router only with {@code accept_ra} 2. */
    List<Problem> keepRouters(List<Link> links) {
        Set<String> before = known;
        known = links.stream().map(Link::name).collect(Collectors.toSet());
        return links.stream()
                .filter(link -> !before.contains(link.name()) && notes.hasChanged(ForwardingSwitch.of(Family.IPV6)))
                .filter(link -> !DOWNSTREAM.contains(link.kind())
                        && !link.name().equals("lo")
                        && link.tunnel().equals(Link.Tunnel.NONE)
                        && !link.isFallback())
                .filter(link -> ProcFiles.read(ProcFiles.acceptRa(link.name())).orElse(0) == 1)
                .flatMap(link ->
                        set(ProcFiles.acceptRa(link.name()), 2, link.name() + " ignores its IPv6 router").stream())
                .toList();
    }

    private List<Problem> set(String name, int value, String otherwise) {
        int before = ProcFiles.read(name).orElse(value);
        try {
            if (before != value) {
                ProcFiles.write(name, value);
                notes.noteSysctl(name, before);
            }
            return List.of();
        } catch (IOException e) { // The link may be gone.
            return ProcFiles.read(name).isEmpty()
                    ? List.of()
                    : List.of(Code.WORKLOAD
                            .note("the agent cannot set " + ProcFiles.sysctl(name) + ", so " + otherwise)
                            .advise("set it to " + value + " on the host"));
        }
    }
}
