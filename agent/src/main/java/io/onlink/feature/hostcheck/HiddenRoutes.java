package io.onlink.feature.hostcheck;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.LinuxKernel.ForeignRoute;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the routes of other programs from which the mesh takes packets away. {@link Shadows} finds the opposite. One thread at a time. */
final class HiddenRoutes {
    /** Shorter prefixes are default routes. Some VPNs divide theirs in two. */
    private static final int MIN_LENGTH = 8;

    private static final int MAX_PROBLEMS = 4;

    /** The main table is read for at most one part in this many of the time. A router needs seconds for it. */
    private static final int REST = 100;

    /** The metric of the mesh's IPv6 routes ({@code IP6_RT_PRIO_USER} in linux/ipv6_route.h). Those of IPv4 have 0. */
    private static final int IPV6_METRIC = 1024;

    private final LinuxKernel kernel;
    private final List<String> ownLinks;
    private final Set<Prefix> overlay;
    private final List<Prefix> accepted;

    /** A route around one of these leads to many networks, and the mesh was placed beside those. */
    private final List<Prefix> wholeMesh;

    /** The subnets of this host's bridge, if the settings name them. The agent never chooses one that hides a route. */
    private final List<Prefix> bridged;

    private Map<Prefix, ForeignRoute> routes = Map.of();
    private long readAgainAt = System.nanoTime();

    HiddenRoutes(LinuxKernel kernel, Config config, List<Prefix> subnets) {
        this.kernel = kernel;
        this.ownLinks = Stream.concat(Stream.of(config.tunnel()), config.bridge().stream())
                .toList();
        this.overlay = Set.copyOf(config.overlay());
        // Other networks may share the default range around a fixed subnet.
        this.wholeMesh = config.hasChosenOverlay() ? config.overlay() : subnets;
        this.bridged = config.hasChosenOverlay() ? config.bridgedSubnets() : List.of();
        this.accepted =
                Stream.concat(overlay.stream(), config.acceptLans().stream()).toList();
    }

    /** One problem for each route, which names the first destination that hides a part of it. */
    List<Problem> find(Dump dump, List<Hop> hops) throws KernelException {
        Set<Prefix> lostLans = dump.table().unreachable().stream()
                .filter(dst -> !isSubnet(dst) && accepted.stream().anyMatch(prefix -> prefix.contains(dst)))
                .collect(Collectors.toCollection(TreeSet::new));
        if (hops.isEmpty() && bridged.isEmpty() && lostLans.isEmpty()) {
            return List.of();
        }
        read();
        Map<Prefix, Problem> found = new TreeMap<>();
        for (Hop hop : routes.isEmpty() ? List.<Hop>of() : hops) {
            for (Prefix dst : hop.peer().destinations()) {
                lostLans.remove(dst);
                hiddenBy(dst, true)
                        .ifPresent(other -> found.putIfAbsent(
                                other, problem(hop.peer().name().text(), dst, other)));
            }
        }
        for (Prefix own : bridged) {
            hiddenBy(own, false).ifPresent(other -> found.putIfAbsent(other, problem("this host", own, other)));
        }
        for (Prefix lan : lostLans) {
            hiddenBy(lan, false)
                    .ifPresent(other -> found.putIfAbsent(
                            other,
                            Code.HIDES_ROUTE
                                    .note("the LAN " + lan
                                            + " has no gateway now, and hides a part of another route, to " + other)
                                    .advise("to use that route, take the LAN out of the setting accept-lans")));
        }
        return found.values().stream().limit(MAX_PROBLEMS).toList();
    }

    /** The route that the packets for a destination would take without the mesh. An unreachable route loses to one with the same prefix. */
    private Optional<Prefix> hiddenBy(Prefix dst, boolean routed) {
        for (int length = dst.length(); length >= MIN_LENGTH; length--) {
            ForeignRoute route = routes.get(Prefix.of(dst.base(), length));
            if (route != null) {
                return Optional.of(route.dst())
                        .filter(other -> !other.equals(dst) || (routed && losesToTheMesh(route)));
            }
        }
        return Optional.empty();
    }

    private boolean isSubnet(Prefix dst) {
        return dst.isWithin(overlay);
    }

    private static boolean losesToTheMesh(ForeignRoute route) {
        return route.metric() > (route.dst().family() == Family.IPV4 ? 0 : IPV6_METRIC);
    }

    private void read() throws KernelException {
        long start = System.nanoTime();
        if (start - readAgainAt < 0) {
            return;
        }
        Map<Prefix, ForeignRoute> now = new HashMap<>();
        kernel.foreignRoutes(ownLinks, this::mayBeHidden).stream()
                .filter(ForeignRoute::forwards)
                .forEach(route -> now.putIfAbsent(route.dst(), route));
        routes = now;
        long end = System.nanoTime();
        // A short reading is never put off, so that a new route shows at the next check.
        readAgainAt = end + REST * (end - start) - HostChecks.PERIOD.toNanos();
    }

    private boolean mayBeHidden(Prefix dst) {
        return accepted.stream().anyMatch(dst::overlaps) && wholeMesh.stream().noneMatch(dst::contains);
    }

    /** A LAN was accepted by a setting, and a route to the same prefix may be a backup. So these are only notes. */
    private Problem problem(String owner, Prefix dst, Prefix other) {
        boolean subnet = isSubnet(dst);
        Problem problem = Code.HIDES_ROUTE
                .error("the " + (subnet ? "subnet " : "LAN ") + dst + " of " + owner + " hides "
                        + (dst.equals(other) ? "" : "a part of ") + "another route, to " + other)
                .advise("if that network uses addresses in " + dst + ", "
                        + (subnet ? "give " + owner + " another subnet" : "take the LAN out of the setting accept-lans")
                        + "; otherwise leave those addresses out of its route");
        return subnet && !dst.equals(other) ? problem : problem.asNote();
    }
}
