package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.feature.guard.rules.AllowedSource;
import io.onlink.feature.guard.rules.CarrierTable;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Outer;
import io.onlink.linux.model.Route;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Checks invariant I6: the packet guard admits what the routes need, and nothing else. */
final class GuardChecks {
    private static final long SECOND = VirtualTime.SECOND;

    private final World world;

    /** What {@link #gaps} found after each host's last change. */
    private final Map<SimHost, Set<String>> knownGaps = new HashMap<>();

    GuardChecks(World world) {
        this.world = world;
    }

    private void violated(String what) {
        world.invariants().violated("I6: " + what);
    }

    private long now() {
        return world.time().now();
    }

    /** Called before an agent changes the guard of its host. */
    void guardChanges(SimHost host, InstalledGuard before, InstalledGuard after) {
        world.time().addToHash(after.table().hashCode());
        host.kernel.gateways().forEach((dst, gateway) -> {
            if (ModelGuard.admits(before.table(), gateway, dst) && !ModelGuard.admits(after.table(), gateway, dst)) {
                violated(host + " stops admitting " + gateway + " but has a route to " + dst + " through it");
            }
        });
    }

    /** Called after an agent has changed the kernel of its host. */
    void wrote(SimHost host, List<Change> changes, Map<Prefix, Ipv4> before, Map<Prefix, Ipv4> after) {
        if (!host.guard.isIntact() && changes.stream().anyMatch(GuardChecks::letsPacketsIn)) {
            violated(host + " applies " + changes + " without an intact guard");
        }
        after.forEach((dst, gateway) -> {
            if (!gateway.equals(before.get(dst)) && !host.guard.admits(gateway, dst)) {
                violated(host + " routes " + dst + " via " + gateway + ", which the guard does not admit: "
                        + host.guard.table());
            }
        });
    }

    /** Called after each change of a host's guard, links or routes. Other programs may open a gap, an agent must not. */
    void changed(SimHost host, boolean byAgent) {
        if (!world.plan().hasCarriers()) {
            return;
        }
        Set<String> gaps = gaps(host);
        Set<String> before = knownGaps.getOrDefault(host, Set.of());
        knownGaps.put(host, gaps);
        gaps.stream().filter(gap -> byAgent && !before.contains(gap)).forEach(gap -> violated(host + " " + gap));
    }

    /** Links and ports without a rule, and routes whose replies the guard drops. A peer replies by the same carrier. */
    private static Set<String> gaps(SimHost host) {
        Dump state = host.kernel.state();
        Set<String> gaps = new TreeSet<>();
        Set<String> checked = host.guard.checkedLinks();
        state.devices().stream()
                .filter(device -> !checked.contains(device.name()))
                .forEach(device -> gaps.add("has no rule for the link " + device.name()));
        if (!state.udpPorts().isEmpty() && !host.guard.checksUdp()) {
            gaps.add("has no rule for its UDP port");
        }
        for (Route route : state.table().all()) {
            Outer outer = Packets.outer(state, route);
            if (route.intact()
                    && !WireGuardPackets.carries(route)
                    && !host.guard.passes(
                            outer, Packets.linkFrom(host, route.gateway(), outer), route.gateway(), route.dst())) {
                gaps.add("drops what comes back by its route " + route);
            }
        }
        return gaps;
    }

    /** Whether the change can let packets in through the tunnel. */
    private static boolean letsPacketsIn(Change change) {
        return !(change instanceof Change.DeleteRoute
                || change instanceof Change.DeleteNexthop
                || change instanceof Change.DeleteAddress
                || change instanceof Change.SetUnreachable
                || change instanceof Change.EnableForwarding);
    }

    /** Damages the guard of a host. The agent must repair it within 3 s, unless another fault happens in that time. */
    void checkRepair(SimHost host, Runnable change) {
        SimAgent agent = host.agent;
        // An agent that still looks for a subnet has no tunnel to guard.
        boolean quiet = !host.subnets.isEmpty()
                && host.agentHealth.healthyFor(now()) > Invariants.RECOVERY
                && host.kernelHealth.healthyFor(now()) > Invariants.KERNEL_RECOVERY;
        change.run();
        long changedAt = now();
        host.kernelHealth.restart(changedAt);
        world.time().in(3 * SECOND, () -> {
            boolean same = host.agent == agent && host.agentHealth.healthyFor(now()) > Invariants.RECOVERY;
            if (quiet
                    && same
                    && host.kernelHealth.since() == changedAt
                    && (!host.guard.isIntact()
                            || host.guard.hasUnknownSource()
                            || !gaps(host).isEmpty())) {
                violated(host + " has not repaired its guard after 3 s: " + host.guard.table());
            }
        });
    }

    /** At the end of a run, the guard admits the sources of the routes and no others. */
    void checkEnd(SimHost host, Map<Prefix, Ipv4> routes) {
        List<AllowedSource> pairs = routes.entrySet().stream()
                .map(route -> new AllowedSource(route.getValue(), route.getKey()))
                .toList();
        GuardTable want = GuardTable.of(pairs, host.subnets);
        if (!host.guard.table().equals(want)) {
            violated(host + " admits " + host.guard.table() + " at the end, expected " + want);
        }
        CarrierTable carriers = host.guard.carriers();
        Set<String> links =
                host.kernel.state().devices().stream().map(Device::name).collect(Collectors.toSet());
        if (!host.guard.checkedLinks().equals(links)
                || !(carriers.rules().isEmpty() || carriers.addresses().equals(want))) {
            violated(host + " has " + carriers + " at the end, expected " + links + " and " + want);
        }
        gaps(host).forEach(gap -> violated(host + " " + gap + " at the end"));
    }
}
