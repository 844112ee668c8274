package io.onlink.feature.hostcheck;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.state.FactsFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.RouteMessage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tells the user the next step while Onlink takes over a running IPIP mesh; see docs/takeover.md. An "old route" is a
 * route that another program has installed through the tunnel into the overlay. The agent never changes such routes.
 * Only one thread at a time may use this class.
 */
public final class OldRoutes {
    private final Config config;
    private final LinuxKernel kernel;
    private final FactsFile facts;

    /**
     * Whether the next call of {@link #check} reads all routes through the tunnel. That is costly, so it is repeated
     * only during the takeover of an existing IPIP mesh, or when the agent's own routes have changed.
     */
    private boolean watching = true;

    private List<Hop> hops = List.of();

    public OldRoutes(Config config, LinuxKernel kernel, FactsFile facts) {
        this.config = config;
        this.kernel = kernel;
        this.facts = facts;
    }

    /** Returns a note or error about the routes that other programs have installed through the tunnel, if any. */
    public Optional<Problem> check(ReconcileResult pass) throws KernelException {
        watching |= !pass.hops().equals(hops);
        hops = pass.hops();
        List<RouteMessage> old = watching ? kernel.foreignTunnelRoutes(config.overlay()) : List.of();
        boolean awaitsGuard = config.guard() == Config.PacketGuard.OFF
                && !(old.isEmpty() && facts.get(FactsFile.Fact.TAKEOVER).isEmpty());
        facts.keep(FactsFile.Fact.TAKEOVER, awaitsGuard ? List.of(config.tunnel()) : List.of());
        watching = awaitsGuard || !old.isEmpty();
        if (!old.isEmpty()) {
            return Optional.of(judge(old, pass));
        }
        return awaitsGuard && Coexistence.ipipUser(config, pass.dump(), kernel).isEmpty()
                ? Optional.of(Code.OTHER_IPIP
                        .note("the old routes are gone, so the packet guard can come on")
                        .run("run", "onlink unset guard"))
                : Optional.empty();
    }

    private Problem judge(List<RouteMessage> old, ReconcileResult pass) {
        Map<Prefix, Hop> owners = new HashMap<>();
        pass.hops().forEach(hop -> hop.peer().subnets().forEach(subnet -> owners.put(subnet, hop)));
        owners.keySet().removeAll(pass.missing().keySet());
        List<String> needed = new ArrayList<>();
        for (RouteMessage route : old) {
            Hop owner = owners.get(route.dst());
            String text = route.dst() + " via " + route.gateway();
            if (owner == null) {
                needed.add(text);
            } else if (route.metric() == 0 && !leadsTheSameWay(route, owner)) {
                return Code.OTHER_IPIP
                        .error("the old route " + text + " may hide the route to "
                                + owner.peer().name() + ", which has another gateway, link or MTU")
                        .advise("delete the old route, whose protocol is " + route.protocol());
            }
        }
        if (!needed.isEmpty()) {
            return Code.OTHER_IPIP
                    .note("Onlink has no route in place of " + Problem.some(needed)
                            + (config.guard() == Config.PacketGuard.OFF
                                    ? ""
                                    : ", so the packet guard drops packets from there"))
                    .advise("keep the old routes and 'guard: off' until those hosts run Onlink with these subnets");
        }
        // This list of network configuration files that name the tunnel may be incomplete, because the agent may lack
        // permission to read NetworkManager and netplan files.
        List<Path> files = ManagerFiles.naming(config.tunnel());
        return Code.OTHER_IPIP
                .note("Onlink has its own route for each old route through " + config.tunnel())
                .run(
                        "remove the old routes from "
                                + (files.isEmpty() ? "the network configuration" : ManagerFiles.toEdit(files))
                                + " as docs/takeover.md describes, and then delete them",
                        old.stream().map(this::flush).distinct().collect(Collectors.joining("; ")));
    }

    private static boolean leadsTheSameWay(RouteMessage old, Hop hop) {
        return hop.way().via().isTunnel()
                && hop.way().endpoint().equals(old.gateway())
                && hop.peer().mtu() == 0;
    }

    private String flush(RouteMessage route) {
        Prefix overlay = config.overlay().stream()
                .filter(prefix -> prefix.contains(route.dst()))
                .findFirst()
                .orElseThrow();
        return "ip route flush root " + overlay + selector(route) + " scope global";
    }

    /**
     * Returns the {@code ip route} arguments that select this route of another program. They include the route's
     * protocol number, so that the command does not match the agent's own route to the same subnet.
     */
    private String selector(RouteMessage route) {
        return " dev " + Problem.word(config.tunnel()) + " proto " + route.protocol();
    }
}
