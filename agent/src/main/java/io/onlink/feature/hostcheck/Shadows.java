package io.onlink.feature.hostcheck;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Via;
import io.onlink.linux.rtnetlink.BridgePort;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Finds routes and rules of other programs that take packets away from the mesh. It asks the kernel, because all tables count. For one check. */
final class Shadows {

    private final LinuxKernel kernel;
    private final TunnelSettings settings;
    private final Map<Integer, String> names = new HashMap<>();

    /** The name and index of the link with the workloads. */
    private final String workloads;

    private final OptionalInt bridge;

    /**
     * Where the packets for a subnet go instead.
     *
     * @param own whether it is a subnet of this host
     * @param exit its link is empty if the packets are refused
     * @param fromNodeIp whether that is true only of packets with the node IP as their source
     */
    record Shadow(boolean own, LinuxKernel.Exit exit, boolean fromNodeIp) {
        /** Returns whether only a program that binds itself to the node IP is affected. */
        boolean sparesWorkloads() {
            return fromNodeIp && !own;
        }
    }

    Shadows(LinuxKernel kernel, TunnelSettings settings, String workloads) throws KernelException {
        this.kernel = kernel;
        this.settings = settings;
        this.workloads = workloads;
        this.bridge = workloads.isEmpty() ? OptionalInt.empty() : kernel.index(workloads);
    }

    Map<Prefix, Shadow> find(Dump dump, List<Hop> hops) throws KernelException {
        Map<Prefix, Shadow> found = ofPeers(hops);
        List<Prefix> own = settings.firstSubnets().stream()
                .filter(subnet -> subnet.contains(workload(subnet)))
                .filter(subnet -> dump.link(workloads).stream()
                        .flatMap(Link::allAddresses)
                        .anyMatch(address -> address.prefix().equals(subnet)))
                .toList();
        for (Prefix subnet : own) {
            toWorkloads(subnet, hops).ifPresent(way -> found.put(subnet, new Shadow(true, way, false)));
        }
        if (!found.isEmpty()) {
            return found;
        }
        for (Prefix subnet : own) {
            Optional<LinuxKernel.Exit> exit = fromNodeIp(workload(subnet), workloads);
            if (exit.isPresent() && !BridgePort.of(workloads).isEmpty()) {
                found.put(subnet, new Shadow(true, exit.get(), true));
            }
        }
        for (Hop hop : hops) {
            Prefix subnet = hop.peer().subnets().get(0);
            fromNodeIp(subnet.base(), hop.way().via().linkOr(settings.tunnel()))
                    .ifPresent(exit -> found.put(subnet, new Shadow(false, exit, true)));
        }
        return found;
    }

    /** Returns where a rule leads the packets from the node IP, such as this host's answers to its own workloads. */
    private Optional<LinuxKernel.Exit> fromNodeIp(Ip dst, String link) throws KernelException {
        if (dst.family() != Family.IPV4) {
            return Optional.empty();
        }
        return kernel.exit(dst, settings.nodeIp(), names)
                .filter(exit -> exit.byRule() && !exit.link().equals(link));
    }

    /** The packets of one peer stand for all. */
    private Optional<LinuxKernel.Exit> toWorkloads(Prefix subnet, List<Hop> hops) throws KernelException {
        List<LinuxKernel.Exit> exits = new ArrayList<>();
        kernel.exit(workload(subnet), names).ifPresent(exits::add);
        Hop from = hops.stream()
                .filter(hop -> hop.family() == subnet.family())
                .findFirst()
                .orElse(null);
        OptionalInt link = from == null
                ? OptionalInt.empty()
                : kernel.index(from.way().via().linkOr(settings.tunnel()));
        if (from != null && link.isPresent() && !exits.isEmpty()) {
            kernel.exit(workload(subnet), from.peer().subnets().get(0).firstHost(), link.getAsInt(), names)
                    .ifPresent(exits::add);
        }
        return exits.stream()
                .filter(exit -> exit.equals(LinuxKernel.Exit.REFUSED)
                        || (exit.byRule() && !exit.link().equals(workloads)))
                .findFirst();
    }

    private Map<Prefix, Shadow> ofPeers(List<Hop> hops) throws KernelException {
        Map<Prefix, LinuxKernel.Exit> suspects = new HashMap<>();
        for (Hop hop : hops) {
            for (Prefix subnet : hop.peer().destinations()) {
                otherExit(subnet, hop.way().via()).ifPresent(exit -> suspects.put(subnet, exit));
            }
        }
        // The route may be refused, or the loop may have changed it since its last report.
        Map<Prefix, Shadow> found = new HashMap<>();
        for (Route route :
                suspects.isEmpty() ? List.<Route>of() : kernel.dump().table().routes()) {
            LinuxKernel.Exit exit = suspects.get(route.dst());
            if (exit != null
                    && route.intact()
                    && otherExit(route.dst(), route.via()).equals(Optional.of(exit))) {
                found.put(route.dst(), new Shadow(false, exit, false));
            }
        }
        return found;
    }

    /** A rule may select packets by their source or link, so those of workloads get a look-up of their own. */
    private Optional<LinuxKernel.Exit> otherExit(Prefix subnet, Via via) throws KernelException {
        String link = via.linkOr(settings.tunnel());
        LinuxKernel.Exit exit = kernel.exit(subnet.base(), names).orElse(LinuxKernel.Exit.REFUSED);
        Optional<Prefix> own = settings.subnet(subnet.family());
        if (exit.link().equals(link) && bridge.isPresent() && own.isPresent()) {
            exit = kernel.exit(subnet.base(), workload(own.get()), bridge.getAsInt(), names)
                    .orElse(exit);
        }
        return Optional.of(exit).filter(found -> !found.link().equals(link));
    }

    /** The address after that of the gateway. */
    private static Ip workload(Prefix subnet) {
        return subnet.firstHost().next();
    }
}
