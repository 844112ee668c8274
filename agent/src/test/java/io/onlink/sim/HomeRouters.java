package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.Site;
import io.onlink.linux.model.UdpEndpoint;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Model of shared NAT. All hosts but the seeds are in homes, alone or in pairs. A router has another port for each destination, admits
 * only answers, and forgets a mapping after 30 s.
 */
final class HomeRouters {
    private static final long LIFETIME = 30 * VirtualTime.SECOND;

    private record Flow(SimHost inside, SimHost outside, int port) {}

    private record Mapping(UdpEndpoint outer, long usedAt) {}

    /** A packet after the routers. */
    record Arrival(SimHost at, UdpEndpoint from) {}

    private final World world;
    private final Map<Flow, Mapping> mappings = new LinkedHashMap<>();
    private final Map<Integer, Integer> moves = new HashMap<>();
    private int lastPort = 10_000;

    HomeRouters(World world) {
        this.world = world;
    }

    /** 0 for a public host. */
    int home(SimHost host) {
        return !world.plan().nat() || host.number <= world.plan().seedHosts()
                ? 0
                : host.number - (host.number % 4 == 0 ? 1 : 0);
    }

    boolean separate(SimHost one, SimHost other) {
        return home(one) != home(other);
    }

    Site site(SimHost host) {
        return home(host) == 0
                ? Site.NONE
                : new Site("home" + home(host), Optional.of(new Site.Nat(host.ip, Placeholder.of(host.nodeKey.key()))));
    }

    /** The host's router gets a new address. */
    void readdress(SimHost host) {
        world.log(() -> "the router of " + host + " gets a new address");
        moves.merge(home(host), 1, Integer::sum);
        mappings.keySet().removeIf(flow -> home(flow.inside) == home(host));
    }

    /** Follows a packet from this port. Unless it is {@code real}, it keeps no mapping. */
    Optional<Arrival> pass(SimHost from, int port, UdpEndpoint to, boolean real) {
        refusePlaceholder(from, to.address());
        long now = world.time().now();
        mappings.values().removeIf(mapping -> now - mapping.usedAt > LIFETIME);
        SimHost target = world.network().host(to.address());
        UdpEndpoint own = new UdpEndpoint(from.ip, port);
        if (target == null) {
            return mappings.entrySet().stream()
                    .filter(entry -> entry.getKey().outside == from
                            && entry.getKey().port == port
                            && entry.getValue().outer.equals(to))
                    .map(entry -> new Arrival(entry.getKey().inside, own))
                    .findFirst();
        } else if (!separate(from, target)) {
            return Optional.of(new Arrival(target, own));
        } else if (home(target) != 0) {
            return Optional.empty();
        }
        Flow flow = new Flow(from, target, port);
        UdpEndpoint outer = mappings.containsKey(flow)
                ? mappings.get(flow).outer
                : new UdpEndpoint(
                        Ipv4.parse("100.64." + moves.getOrDefault(home(from), 0) + "." + home(from)), ++lastPort);
        if (real) {
            mappings.put(flow, new Mapping(outer, now));
        }
        return Optional.of(new Arrival(target, outer));
    }

    void refusePlaceholder(SimHost from, Ipv4 to) {
        if (world.plan().nat() && Placeholder.RANGE.contains(to)) {
            world.invariants().violated("I18: " + from + " sends to the placeholder " + to);
        }
    }

    /** Called after an agent has changed the routes of its host. */
    void wrote(SimHost host, Map<Prefix, Ipv4> before, Map<Prefix, Ipv4> after) {
        after.values().stream()
                .filter(gateway ->
                        !host.left && !host.kernel.state().table().unreachable().contains(Prefix.of(gateway, 32)))
                .forEach(gateway -> refusePlaceholder(host, gateway));
        if (world.plan().isCalm() && !after.keySet().containsAll(before.keySet())) {
            world.invariants().violated("I18: " + host + " removes the route to a living host");
        }
    }
}
