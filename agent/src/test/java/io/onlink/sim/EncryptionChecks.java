package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Table;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Checks invariant I15: with {@code encrypt: require}, nothing leaves unencrypted. */
final class EncryptionChecks {
    /** The gateway of the routes that {@link KernelFaults} forges. */
    static final Ipv4 FORGED = SimHost.ip(250);

    private final World world;

    /** The subnets that each host has routed to their owners, with those. */
    private final Map<SimHost, Map<Prefix, SimHost>> known = new HashMap<>();

    /** The hosts on which an agent has started since their last reboot. */
    private final Set<SimHost> started = new HashSet<>();

    EncryptionChecks(World world) {
        this.world = world;
    }

    void started(SimHost host) {
        started.add(host);
        changed(host);
    }

    void rebooted(SimHost host) {
        started.remove(host);
    }

    /** Called after each change of a host's links, routes, states or policies, by any program. */
    void changed(SimHost host) {
        if (!started.contains(host)) {
            return;
        }
        Table table = host.kernel.state().table();
        Map<Prefix, SimHost> owners = known.computeIfAbsent(host, any -> new TreeMap<>());
        for (Route route : table.all()) {
            if (!route.gateway().equals(FORGED) && Packets.isReadable(host, route)) {
                world.invariants().violated("I15: " + host + " sends unencrypted by its route " + route);
            }
            SimHost owner = world.network().host(route.gateway());
            if (owner != null) {
                owners.put(route.dst(), owner);
            }
        }
        owners.entrySet()
                .removeIf(one -> host.left
                        || !one.getValue().subnets.contains(one.getKey())
                        || host.subnets.contains(one.getKey()));
        for (Prefix subnet : owners.keySet()) {
            if (table.unreachable().stream().noneMatch(dst -> dst.contains(subnet))
                    && table.all().stream().noneMatch(route -> route.dst().contains(subnet))) {
                world.invariants().violated("I15: " + host + " sends packets for " + subnet + " by its default route");
            }
        }
    }
}
