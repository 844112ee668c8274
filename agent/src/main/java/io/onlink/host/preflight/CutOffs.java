package io.onlink.host.preflight;

import static io.onlink.host.preflight.UsedNetworks.single;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.Problem;
import io.onlink.extension.underlay.NodeIp;
import io.onlink.feature.unreachable.NameServers;
import io.onlink.feature.unreachable.UnreachablePrefixes;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.nft.Conntrack;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Finds what a change of the settings would cut off for this host or its workloads, by the checks of {@code join}. */
public record CutOffs(Config before, Config after) {
    /** Returns a sentence for each finding. What the present settings endanger already is left out. */
    public List<String> find() throws ExitException {
        if (before.overlay().equals(after.overlay())
                && before.overlayUnreachable() == after.overlayUnreachable()
                && before.bridgedSubnets().equals(after.bridgedSubnets())) {
            return List.of();
        }
        List<Prefix> accepted =
                Overlaps.endangered(before).stream().map(Overlaps.Overlap::used).toList();
        List<Prefix> used = Overlaps.endangered(after).stream()
                .map(Overlaps.Overlap::used)
                .filter(one -> !accepted.contains(one))
                .toList();
        List<String> findings = new ArrayList<>();
        if (!used.isEmpty()) {
            findings.add("the overlay " + Prefix.joined(after.overlay()) + " would cut off or could hide "
                    + Problem.some(used) + ", which this host uses; choose a range that nothing else uses");
        }
        try (LinuxKernel kernel = LinuxKernel.open(after.tunnel())) {
            Dump dump = kernel.dump();
            Set<Prefix> bridged = new HashSet<>(after.bridgedSubnets());
            bridged.removeAll(Overlaps.read(before, kernel).bridged(dump));
            Set<Prefix> unreachable = new HashSet<>(UnreachablePrefixes.expected(
                    after, dump, NodeIp.of(after, dump, kernel).orElse(Ipv4.ANY), NameServers.of(Path.of("/"))));
            unreachable.removeIf(
                    prefix -> before.overlayUnreachable() && before.overlay().contains(prefix));
            Overlaps.read(after, kernel).hidden(unreachable, bridged, List.of()).stream()
                    .filter(problem -> used.isEmpty() && !problem.isNote())
                    .forEach(problem -> findings.add(problem.toString()));
            Set<Ip> tracked = Conntrack.answered(isNewlyTaken(dump, bridged, unreachable, kernel));
            tracked.removeIf(address -> single(address).isWithin(Set.copyOf(used)));
            if (!tracked.isEmpty() && (findings.isEmpty() || !used.isEmpty())) {
                findings.add("this host or its workloads have connections with " + Problem.some(List.copyOf(tracked))
                        + ", which the change would cut off; choose a range that nothing else uses");
            }
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
        return findings;
    }

    /** An address with a longer route of its own, such as a peer's or one in a connected network, stays reachable. */
    private Predicate<Ip> isNewlyTaken(Dump dump, Set<Prefix> bridged, Set<Prefix> unreachable, LinuxKernel kernel)
            throws KernelException {
        Set<Prefix> overlay = Set.copyOf(after.overlay());
        Set<Prefix> routed = new HashSet<>(before.subnets());
        routed.addAll(dump.table().unreachable());
        dump.table().all().forEach(route -> routed.add(route.dst()));
        routed.addAll(UsedNetworks.routes(kernel, dst -> dst.isWithin(overlay)));
        routed.removeIf(network -> !network.isWithin(overlay));
        // Packets to the overlay are not masqueraded, so workloads lose a server there even without an unreachable
        // route.
        Set<Prefix> masqueraded = before.masquerade() ? overlay : Set.of();
        Set<Prefix> earlier = Set.copyOf(before.overlay());
        return address -> {
            Prefix one = single(address);
            return (one.isWithin(bridged)
                            || one.isWithin(unreachable)
                            || (one.isWithin(masqueraded) && !one.isWithin(earlier)))
                    && !one.isWithin(routed);
        };
    }
}
