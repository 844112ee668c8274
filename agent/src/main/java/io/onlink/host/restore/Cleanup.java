package io.onlink.host.restore;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Family;
import io.onlink.core.route.RouteDiff;
import io.onlink.core.route.UnreachableRoutes;
import io.onlink.core.route.plan.DevicePlan;
import io.onlink.core.route.plan.LinkPlan;
import io.onlink.core.status.Problem;
import io.onlink.extension.original.OriginalState;
import io.onlink.extension.original.RecordingKernel;
import io.onlink.feature.access.AccessTable;
import io.onlink.feature.encryption.xfrm.Xfrm;
import io.onlink.feature.fastpath.FastPath;
import io.onlink.feature.guard.GuardBackend;
import io.onlink.feature.path.RelayTable;
import io.onlink.feature.workload.NetworkFiles;
import io.onlink.feature.workload.nft.ForwardRules;
import io.onlink.feature.workload.nft.NatTable;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Links;
import io.onlink.linux.model.Table;
import io.onlink.linux.nft.OwnedTable;
import io.onlink.linux.nft.TableNames;
import io.onlink.linux.rtnetlink.ForwardingSwitch;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * {@code onlink cleanup}: removes the routes, nexthop objects and addresses with our mark, the links that an agent has
 * created and the packet guard, and restores kernel settings. What another program uses stays and is reported.
 */
public class Cleanup {
    private final Kernel kernel;
    private final Links links;
    private final OriginalState original;
    private final String tunnel;
    private final List<Change> done = new ArrayList<>();
    private final List<Failure> failures = new ArrayList<>();

    /** What was done to links and sysctls, one line each. */
    private final List<String> lines = new ArrayList<>();

    /** Links that stay because another program uses them, one line each. */
    private final List<String> kept = new ArrayList<>();

    /**
     * A cleanup of one host.
     *
     * @param tunnel the tunnel by the present settings
     */
    public Cleanup(Kernel kernel, Links links, OriginalState original, String tunnel) {
        this.kernel = new RecordingKernel(kernel, links, original);
        this.links = links;
        this.original = original;
        this.tunnel = tunnel;
    }

    /** Tests replace this method and the next two. */
    boolean isGuardInstalled() throws KernelException {
        return GuardBackend.isInstalled(tunnel);
    }

    /** Removes the access rules and the filter for transit traffic too. Returns whether there was a guard. */
    boolean removeGuard() throws KernelException {
        // The notes may be lost, but this value is Onlink's in any case. Without the filter, the host would be a
        // router.
        List<Family> families = List.of(Family.values());
        Predicate<Family> forMesh = family -> ForwardingSwitch.read(family) == ForwardingSwitch.FOR_MESH;
        families.stream()
                .filter(forMesh)
                .map(ForwardingSwitch::of)
                .filter(name -> !original.hasChanged(name))
                .forEach(name -> restore(name, 0));
        if (families.stream().noneMatch(forMesh)) {
            OwnedTable.remove(TableNames.TRANSIT);
        }
        OwnedTable.remove(TableNames.NICS);
        if (AccessTable.remove()) {
            lines.add("removed: the access rules");
        }
        return GuardBackend.removeAll(tunnel);
    }

    /** Returns whether there were keys or policies. */
    boolean removeEncryption() throws KernelException {
        return Xfrm.removeAll(tunnel);
    }

    /** Cleans up, prints what it did, and returns the exit status. */
    public int run() throws KernelException {
        Dump dump = kernel.dump();
        apply(RouteDiff.between(dump.table(), Table.EMPTY, route -> true));
        List<Change> unreachable = UnreachableRoutes.deleteAll(dump);
        apply(DevicePlan.deleteAll(dump));
        done.stream()
                .filter(Change.DeleteLink.class::isInstance)
                .forEach(change -> lines.add("removed: " + ((Change.DeleteLink) change).link()));
        // Without any trace of an agent, the tunnel belongs to another program.
        boolean agentRan = !done.isEmpty() || !unreachable.isEmpty() || !original.isEmpty() || isGuardInstalled();
        for (Link link : dump.links()) {
            if (link.tunnel().device().isEmpty()) {
                release(link, agentRan && link.name().equals(tunnel));
            }
        }
        // Only now, because the kernel answers the peers' probes as long as it has links and addresses.
        apply(unreachable);
        restoreSysctls();
        if (failures.isEmpty() && removeEncryption()) {
            lines.add("removed: the IPsec keys and policies");
        }
        // The guard goes last: without it, a tunnel that is up accepts IPIP packets from any host.
        boolean guardRemoved = failures.isEmpty() && removeGuard();
        failures.forEach(failure -> System.err.println("onlink: " + failure));
        System.out.println(summary(guardRemoved));
        lines.forEach(System.out::println);
        kept.forEach(System.out::println);
        if (guardRemoved) {
            LinkPlan.otherTunnels(kernel.dump(), "")
                    .forEach(name -> System.out.println("note: " + name
                            + " is up and accepts IPIP packets from any host; if it is not needed, run 'ip link set "
                            + name + " down'"));
        }
        if (!failures.isEmpty()) {
            return ExitException.statusOf(failures.get(0).errno());
        }
        if (!original.sysctls().isEmpty()) {
            return ExitException.UNAVAILABLE;
        }
        if (kept.isEmpty()) {
            original.forget();
        }
        return 0;
    }

    /** Removes our addresses from a link. Then deletes it if an agent has created it, or else sets a tunnel down. */
    private void release(Link link, boolean ourTunnel) throws KernelException {
        String name = link.name();
        List<Link.Address> ours = link.ownAddresses();
        // The ipip module's own link cannot be deleted.
        boolean created = !link.isFallback() && original.hasMade(name, links.index(name));
        boolean open = link.takesIpip() && (ourTunnel || !ours.isEmpty());
        if (!created && !open && ours.isEmpty()) {
            return;
        }
        Optional<String> use = links.foreignUse(name, link.ownIps());
        List<Change.DeleteAddress> removals = ours.stream()
                .map(address -> new Change.DeleteAddress(name, address))
                .toList();
        if (use.isPresent()) {
            kept.add("kept: " + name + ", because the " + use.get() + " depends on it");
        } else if (!apply(removals) || (!created && !open)) {
            return;
        } else if (!link.foreignAddresses().isEmpty()) {
            kept.add("kept: " + name + ", because it has the address "
                    + link.foreignAddresses().get(0));
        } else if (created && apply(List.of(new Change.DeleteLink(name)))) {
            lines.add("removed: " + name);
        } else if (!created && apply(List.of(new Change.SetDown(name)))) {
            lines.add("set down: " + name);
        }
    }

    /** Returns whether the kernel accepted all changes. */
    private boolean apply(List<? extends Change> changes) throws KernelException {
        Set<Change> refused = new HashSet<>();
        for (Failure failure : kernel.apply(List.copyOf(changes))) {
            failures.add(failure);
            refused.add(failure.change());
        }
        changes.stream().filter(change -> !refused.contains(change)).forEach(done::add);
        return refused.isEmpty();
    }

    private void restoreSysctls() throws KernelException {
        Stream.of(Family.values())
                .filter(family ->
                        original.hasChanged(ForwardingSwitch.of(family)) && ForwardingSwitch.read(family) == 1)
                .forEach(this::keepForwarding);
        // The WireGuard link of another program needs the same value as ours did.
        if (kernel.dump().links().stream()
                .anyMatch(link -> link.up()
                        && link.kind().equals(Device.WIREGUARD)
                        && link.tunnel().device().isEmpty())) {
            original.forgetSysctl(RecordingKernel.SEND_REDIRECTS);
        }
        original.sysctls().forEach(this::restore);
    }

    private void restore(String name, int value) {
        String command = "sysctl -w " + Problem.word(ProcFiles.sysctl(name) + "=" + value);
        try {
            if (ProcFiles.read(name).orElse(value) != value) {
                ProcFiles.write(name, value);
                lines.add("restored: " + command);
            }
            original.forgetSysctl(name);
        } catch (IOException e) {
            lines.add("not restored: " + command + " (" + IoErrors.text(e) + ")");
        }
    }

    /** Leaves a switch that another program has set to 1, and the sysctls that Onlink has changed along with it. */
    private void keepForwarding(Family family) {
        String sysctl = ProcFiles.sysctl(ForwardingSwitch.of(family));
        original.sysctls().forEach((name, value) -> {
            boolean follows = name.matches("ip_forward|.*/(forwarding|accept_redirects)")
                    || (name.endsWith("/accept_ra") && value == 1);
            if (follows && ProcFiles.sysctl(name).startsWith(family == Family.IPV4 ? "net.ipv4." : "net.ipv6.")) {
                original.forgetSysctl(name);
            }
        });
        lines.add("kept: forwarding, because " + sysctl + " is 1, so another program may need it");
    }

    /** Such as "removed: 2 routes, 1 address, the packet guard". */
    private String summary(boolean guardRemoved) {
        List<String> parts = new ArrayList<>();
        count(Change.DeleteRoute.class, "route", "routes", parts);
        count(Change.SetUnreachable.class, "unreachable route", "unreachable routes", parts);
        count(Change.DeleteNexthop.class, "nexthop object", "nexthop objects", parts);
        count(Change.DeleteAddress.class, "address", "addresses", parts);
        if (guardRemoved) {
            parts.add("the packet guard");
        }
        return parts.isEmpty() ? "no routes or addresses to remove" : "removed: " + String.join(", ", parts);
    }

    private void count(Class<? extends Change> kind, String one, String many, List<String> parts) {
        long count = done.stream().filter(kind::isInstance).count();
        if (count > 0) {
            parts.add(count + " " + (count == 1 ? one : many));
        }
    }

    /**
     * Removes the fast path, masquerading, relaying, forward rules, {@code subnet.env} and the CNI configuration.
     * Prints what it did, and returns the exit status.
     */
    public static int workloads(AgentLocation agent) throws KernelException {
        if (FastPath.remove()) {
            System.out.println("removed: the programs of the fast path");
        }
        if (NatTable.remove()) {
            System.out.println("removed: masquerading");
        }

        if (RelayTable.remove()) {
            System.out.println("removed: the rules for relaying");
        }
        if (ForwardRules.remove()) {
            System.out.println("removed: the chain " + ForwardRules.CHAIN + " of iptables");
        }
        try {
            Optional<Path> removed = new NetworkFiles(agent.runDir(), agent.stateDir()).remove();
            removed.ifPresent(file -> System.out.println("removed: " + file));
            return 0;
        } catch (IOException e) {
            System.err.println("onlink: cannot delete subnet.env or the CNI configuration: " + IoErrors.text(e)
                    + "; delete them by hand");
            return ExitException.UNAVAILABLE;
        }
    }
}
