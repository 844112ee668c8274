package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.FakeKernel;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Model of a host's network stack. The tables are those of {@link FakeKernel}, which other tests compare with a real
 * kernel. This class adds the notifications that a real kernel sends or omits.
 */
final class ModelKernel {
    /** Receives the notifications, like the monitor of an agent. */
    interface Listener {
        void changed();

        void overrun();

        /** Destinations with a conflicting route. */
        Set<Prefix> blocked();
    }

    /** Receives everything that an agent writes, with Onlink's routes before and after. */
    interface Watcher {
        /** A dump failed. */
        void interrupted();

        void wrote(List<Change> changes, Map<Prefix, Ipv4> before, Map<Prefix, Ipv4> after);

        /** The agent or another program has changed links, ports or routes. */
        void kernelChanged(boolean byAgent);

        void violated(String what);
    }

    private final FakeKernel tables;
    private final Watcher watcher;
    private @Nullable Listener agent;
    private @Nullable Map<Prefix, Ipv4> gateways;
    private @Nullable Dump dump;
    private @Nullable Dump state;
    private final Map<Prefix, Route> lastRoutes = new HashMap<>();

    private boolean dropping;
    private boolean dropped;

    ModelKernel(String eth0, boolean nexthopObjects, Watcher watcher) {
        this.tables = new FakeKernel(eth0, nexthopObjects);
        this.watcher = watcher;
    }

    /** Opens the kernel for one agent. A write after the end of that agent is a violation. */
    Kernel open(Listener listener, Supplier<Boolean> alive) {
        agent = listener;
        return new KernelHandle(alive);
    }

    /** Stops notifications, because the agent has ended. */
    void detachAgent() {
        agent = null;
        dropping = false;
        dropped = false;
    }

    private final class KernelHandle implements Kernel {
        private final Supplier<Boolean> alive;

        KernelHandle(Supplier<Boolean> alive) {
            this.alive = alive;
        }

        @Override
        public Dump dump() throws KernelException {
            return ModelKernel.this.dump();
        }

        @Override
        public List<Failure> apply(List<Change> changes) {
            if (!alive.get()) {
                watcher.violated("I7: an agent that has ended writes " + changes);
            }
            Map<Prefix, Ipv4> before = gateways();
            List<?> foreign = tables.foreign();
            List<Failure> failures = tables.apply(changes);
            changed(true);
            tables.written();
            if (!tables.foreign().equals(foreign)) {
                watcher.violated("I3: " + changes + " changes other programs' routes from\n" + foreign + "\nto\n"
                        + tables.foreign());
            }
            watcher.wrote(changes, before, gateways());
            return failures;
        }

        @Override
        public void close() {}
    }

    private void changed(boolean byAgent) {
        gateways = null;
        dump = null;
        state = null;
        watcher.kernelChanged(byAgent);
    }

    /** What the kernel has. Unlike a dump it is never interrupted. */
    Dump state() {
        Dump cached = state;
        if (cached == null) {
            cached = tables.state();
            state = cached;
            cached.table().routes().stream().filter(Route::intact).forEach(route -> lastRoutes.put(route.dst(), route));
        }
        return cached;
    }

    /** Onlink's route in use to that destination or, if there is none, the last one; null if there never was one. */
    @Nullable
    Route lastRoute(Prefix dst) {
        state();
        return lastRoutes.get(dst);
    }

    /** Onlink's route in use to that destination; null if there is none. */
    @Nullable
    Route route(Prefix dst) {
        for (Route route : state().table().routes()) {
            if (route.intact() && route.dst().equals(dst)) {
                return route;
            }
        }
        return null;
    }

    /** The route in use to the tunnel address of that subnet. An absent host has a route to that address alone. */
    @Nullable
    Route toTunnel(Prefix subnet) {
        Route route = route(subnet);
        return route != null ? route : route(subnet.tunnelPrefix());
    }

    /** Onlink's route through that link, in use or standby; null if there is none. The tunnel's name is empty. */
    @Nullable
    Route route(Prefix dst, String link) {
        for (Route route : state().table().standby()) {
            if (route.dst().equals(dst) && route.via().link().equals(link)) {
                return route;
            }
        }
        Route inUse = route(dst);
        return inUse != null && inUse.via().link().equals(link) ? inUse : null;
    }

    /** Cached, because most passes find no change. */
    private Dump dump() throws KernelException {
        Dump cached = dump;
        if (cached == null) {
            try {
                cached = tables.dump();
            } catch (KernelException interrupted) {
                watcher.interrupted();
                throw interrupted;
            }
            dump = cached;
        }
        return cached;
    }

    /** Whether the tunnel has this address. */
    boolean hasTunnelAddress(Ipv4 address) {
        try {
            return dump().link("tunl0").stream()
                    .flatMap(link -> link.addresses().stream())
                    .anyMatch(one -> one.local().equals(address));
        } catch (KernelException interrupted) {
            return true;
        }
    }

    /** The gateways of Onlink's routes, by destination. */
    Map<Prefix, Ipv4> gateways() {
        Map<Prefix, Ipv4> cached = gateways;
        if (cached == null) {
            cached = new TreeMap<>();
            try {
                for (Route route : dump().table().routes()) {
                    if (route.intact()) {
                        cached.put(route.dst(), route.gateway());
                    }
                }
            } catch (KernelException broken) {
                return Map.of();
            }
            gateways = cached;
        }
        return cached;
    }

    /**
     * Runs an iproute2 command for another program. Like the real kernel, it sends no notification for some changes of
     * other programs' routes.
     */
    void run(String command) {
        boolean conflicting = agent != null && agent.blocked().stream().anyMatch(dst -> command.contains(dst + " "));
        tables.hand(command);
        changed(false);
        boolean route = command.startsWith("ip route");
        boolean foreign = route && !command.contains("114");
        boolean adds = command.startsWith("ip route add") || command.startsWith("ip route append");
        boolean unnoticed =
                foreign && (adds || (command.contains("static") && !command.contains("replace") && !conflicting));
        if (!unnoticed) {
            notifyAgent();
        }
    }

    /** WireGuard takes the source of a packet as its sender's endpoint. There is no notification. */
    void roam(Change.SetWireGuardEndpoint change) {
        var unused = tables.apply(List.of(change));
        tables.written();
        changed(false);
    }

    /** Models {@code modprobe -r ipip}. */
    void unloadModule() {
        tables.state().links().stream()
                .filter(link -> link.kind().equals("ipip"))
                .forEach(link -> tables.linkGone(link.name()));
        changed(false);
        notifyAgent();
    }

    /** Rejects routes to that destination. Null ends that. */
    void refuse(@Nullable Prefix dst) {
        if (dst == null) {
            tables.refuseNone();
        } else {
            tables.refuse(dst.toString());
        }
    }

    /** Interrupts the next dumps. */
    void breakDumps(int count) {
        tables.breakDumps(count);
        dump = null;
    }

    /** Drops notifications until {@link #resumeNotifications}, as with a full receive buffer. */
    void dropNotifications() {
        dropping = true;
    }

    /** Ends the loss of notifications. Notifies the agent if one was dropped. */
    void resumeNotifications() {
        dropping = false;
        if (dropped && agent != null) {
            agent.overrun();
        }
        dropped = false;
    }

    void notifyAgent() {
        if (dropping) {
            dropped = true;
        } else if (agent != null) {
            agent.changed();
        }
    }

    /** The tables in the format of {@code ip route}. */
    @Override
    public String toString() {
        return tables.toString();
    }
}
