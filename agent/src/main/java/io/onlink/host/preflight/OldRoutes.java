package io.onlink.host.preflight;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.RouteMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Names the next step while Onlink takes over a running IPIP mesh; see docs/takeover.md. The old routes are other programs' routes
 * through the tunnel into the overlay. The agent never changes them. One thread at a time.
 */
public final class OldRoutes {
    private final Config config;
    private final LinuxKernel kernel;

    /** Whether this run has found old routes at its first check; empty before. Other hosts do not read their routes again. */
    private Optional<Boolean> takesOver = Optional.empty();

    public OldRoutes(Config config, LinuxKernel kernel) {
        this.config = config;
        this.kernel = kernel;
    }

    /** What the user has to know after this pass. */
    public Optional<Problem> check(ReconcileResult pass) throws KernelException {
        List<RouteMessage> old = takesOver.orElse(true) ? kernel.foreignTunnelRoutes(config.overlay()) : List.of();
        takesOver = Optional.of(takesOver.orElse(!old.isEmpty()));
        if (!old.isEmpty()) {
            return Optional.of(judge(old, pass));
        }
        return takesOver.get()
                        && config.guard() == Config.PacketGuard.OFF
                        && Coexistence.ipipUser(config, pass.dump(), kernel).isEmpty()
                ? Optional.of(Code.OTHER_IPIP
                        .note("the old routes are gone, so the packet guard can come on")
                        .run("run", "onlink unset guard"))
                : Optional.empty();
    }

    private Problem judge(List<RouteMessage> old, ReconcileResult pass) {
        Map<Prefix, Peer> owners = new HashMap<>();
        pass.view().peers().forEach(peer -> peer.subnets().forEach(subnet -> owners.put(subnet, peer)));
        owners.keySet().removeAll(pass.missing().keySet());
        List<String> needed = new ArrayList<>();
        for (RouteMessage route : old) {
            Peer owner = owners.get(route.dst());
            String text = route.dst() + " via " + route.gateway();
            if (owner == null) {
                needed.add(text);
            } else if (route.metric() == 0 && !owner.nodeIp().equals(route.gateway())) {
                return Code.OTHER_IPIP
                        .error("the old route " + text + " may hide the route to " + owner.name() + " at "
                                + owner.hostAddress())
                        .run("delete the old route", "ip route del " + text + selector(route));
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
        return Code.OTHER_IPIP
                .note("Onlink has its own route for each old route through " + config.tunnel())
                .run(
                        "delete the old routes, also from the network configuration",
                        old.stream().map(this::flush).distinct().collect(Collectors.joining("; ")));
    }

    private String flush(RouteMessage route) {
        Prefix overlay = config.overlay().stream()
                .filter(prefix -> prefix.contains(route.dst()))
                .findFirst()
                .orElseThrow();
        return "ip route flush root " + overlay + selector(route) + " scope global";
    }

    /** The protocol keeps a command away from the agent's route to the same subnet. */
    private String selector(RouteMessage route) {
        return " dev " + Problem.word(config.tunnel()) + " proto " + route.protocol();
    }
}
