package io.onlink.feature.boot;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.loop.PassReport;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StateFile;
import io.onlink.extension.Subsystem;
import io.onlink.extension.original.OriginalState;
import io.onlink.extension.original.RecordingKernel;
import io.onlink.feature.names.ResolverTable;
import io.onlink.feature.workload.Network;
import io.onlink.feature.workload.NetworkCheck;
import io.onlink.feature.workload.NetworkRules;
import io.onlink.feature.workload.Transit;
import io.onlink.feature.workload.nft.ForwardRules;
import io.onlink.feature.workload.nft.NatScope;
import io.onlink.feature.workload.nft.NatTable;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.BridgePort;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Restores at boot what workloads need to reach the outside: their gateway address, masquerading, and the nftables
 * table that protects the name server. Containers start even if the agent does not, and most of their traffic does not
 * use the mesh.
 *
 * <p>The values come from the last run, because the settings file may have a mistake. The next run corrects them.
 *
 * @param config the stored settings, with the subnets of the last run
 * @param unreachable the prefixes of the overlay that had an unreachable route
 */
public record EarlyWorkloads(Config config, ContainerBridges bridges, List<Prefix> unreachable) {
    private static final List<Setting> STORED = List.of(
            Setting.TUNNEL, Setting.BRIDGE, Setting.MASQUERADE, Setting.FORWARD_RULES, Setting.IP_FORWARD, Setting.DNS);

    private static final Map<Setting, String> WITHOUT_WORKLOADS = Map.of(
            Setting.BRIDGE, "",
            Setting.MASQUERADE, "false",
            Setting.FORWARD_RULES, "false",
            Setting.IP_FORWARD, "false",
            Setting.DNS, "false");

    private static final String INSIDE = "containers ";
    private static final String OUTSIDE = "machines ";
    private static final String UNREACHABLE = "unreachable ";

    /** Returns the subsystem that stores the values for the next boot whenever a link or its addresses change. */
    public static Subsystem keeper(Config config, List<Prefix> subnets, StateDirectory state) {
        ListFile<String> file = ListFile.workloads(state);
        boolean needed = !config.kubernetes() && (config.masquerade() || config.dns() || config.overlayUnreachable());
        if (!needed) {
            state.delete(StateFile.WORKLOADS);
        }
        return new Subsystem() {
            private List<String> links = List.of();

            @Override
            public void afterPass(PassReport report) {
                ReconcileResult result = report.result();
                if (!needed || result == null) {
                    return;
                }
                Set<Prefix> unreachable = result.plan().unreachable();
                List<String> now = Stream.concat(
                                result.dump().links().stream().map(link -> link.name() + link.addresses()),
                                unreachable(config, unreachable))
                        .toList();
                try {
                    if (!now.equals(links)) {
                        file.keepNow(lines(config, subnets, result.dump(), unreachable, file.last()));
                        links = now;
                    }
                } catch (KernelException e) {
                    // The next pass tries again.
                }
            }
        };
    }

    /**
     * Returns the lines of the state file for the next boot. While another link uses this host's subnet, they
     * restore only the unreachable routes, because the workloads' gateway address may then belong to a router.
     *
     * @param unreachable the planned unreachable routes. The dump lacks those that the pass has just repaired
     * @param earlier the file's last lines. Their bridges stay listed, although a shutdown removes the containers first
     */
    public static List<String> lines(
            Config config, List<Prefix> subnets, Dump dump, Set<Prefix> unreachable, List<String> earlier)
            throws KernelException {
        Network network = Network.of(config, subnets, 0);
        boolean isInUse = NetworkCheck.subnetInUse(network, dump.links()).isPresent();
        List<String> lines = new ArrayList<>();
        for (Setting setting : STORED) {
            String value =
                    isInUse ? WITHOUT_WORKLOADS.getOrDefault(setting, config.text(setting)) : config.text(setting);
            if (!value.isEmpty()) {
                lines.add(BootSettings.flag(setting, value));
            }
        }
        subnets.forEach(subnet -> lines.add(BootSettings.flag(Setting.SUBNET, subnet)));
        config.overlay().forEach(prefix -> lines.add(BootSettings.flag(Setting.OVERLAY_CIDR, prefix)));
        ContainerBridges seen =
                BridgePort.containerBridges(dump.links(), network.bridge(), dump.gateways(), named(INSIDE, earlier));
        seen.names().forEach(name -> lines.add(INSIDE + name));
        seen.except().forEach(name -> lines.add(OUTSIDE + name));
        unreachable(config, unreachable).forEach(lines::add);
        return lines;
    }

    private static Stream<String> unreachable(Config config, Set<Prefix> planned) {
        return config.overlay().stream().filter(planned::contains).map(prefix -> UNREACHABLE + prefix);
    }

    /** Reads what the last run has stored in this state directory. The result is empty if nothing is stored. */
    public static Optional<EarlyWorkloads> read(Path state) throws ConfigException {
        List<String> lines = ListFile.workloads(StateDirectory.of(state)).last();
        if (lines.isEmpty()) {
            return Optional.empty();
        }
        Config config = BootSettings.ofStored(
                lines.stream().filter(line -> line.startsWith("--")).toList(), state);
        return Optional.of(new EarlyWorkloads(
                config,
                new ContainerBridges(named(INSIDE, lines), named(OUTSIDE, lines)),
                named(UNREACHABLE, lines).stream().map(Prefix::parse).toList()));
    }

    private static List<String> named(String kind, List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith(kind))
                .map(line -> line.substring(kind.length()))
                .toList();
    }

    /**
     * Returns which bridges belong to containers. The stored lists count only for bridges that do not exist yet,
     * because the host's network may have changed with this boot.
     */
    private ContainerBridges bridgesAt(Dump dump) throws KernelException {
        ContainerBridges seen =
                BridgePort.containerBridges(dump.links(), config.bridge().orElse(""), dump.gateways(), bridges.names());
        BinaryOperator<List<String>> both = (now, stored) -> Stream.concat(
                        now.stream(),
                        stored.stream().filter(name -> dump.link(name).isEmpty()))
                .toList();
        return new ContainerBridges(
                both.apply(seen.names(), bridges.names()), both.apply(seen.except(), bridges.except()));
    }

    /**
     * Restores the rules, the gateway address and forwarding, unless an agent has run since the boot.
     *
     * @throws ExitException if the kernel refuses a change
     */
    public void restore() throws ExitException {
        try (LinuxKernel linux = LinuxKernel.open(config.tunnel())) {
            Kernel kernel = new RecordingKernel(linux, linux, OriginalState.in(config.stateDir()));
            Dump dump = kernel.dump();
            if (dump.links().stream().anyMatch(link -> !link.ownAddresses().isEmpty())) {
                return;
            }
            Network network = Network.of(config, config.subnets(), 0);
            // A route that the kernel refuses must not keep the workloads from their gateway.
            var unused = kernel.apply(unreachable.stream()
                    .<Change>map(prefix -> new Change.SetUnreachable(prefix, true))
                    .toList());
            writeRules(network, dump);
            if (dump.link(network.bridge()).isPresent()
                    && NetworkCheck.subnetInUse(network, dump.links()).isEmpty()) {
                for (Prefix pool : network.pools()) {
                    Link.Address gateway = Link.Address.ours(pool.firstHost(), pool.length());
                    if (!dump.link(network.bridge()).orElseThrow().has(gateway)) {
                        EarlyBridge.apply(kernel, new Change.AddAddress(network.bridge(), gateway));
                    }
                }
            }
            boolean forward = config.ipForward();
            if (forward && !dump.forwarding()) {
                EarlyBridge.apply(kernel, new Change.EnableForwarding(""));
            }
            if (forward
                    && !dump.ipv6Forwarding()
                    && !Family.IPV6.among(network.pools()).isEmpty()) {
                EarlyBridge.apply(kernel, new Change.EnableIpv6Forwarding(network.bridge()));
            }
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }

    private void writeRules(Network network, Dump dump) throws KernelException {
        try (Transit transit = new Transit(config, network.subnets())) {
            transit.follow(dump);
        }
        if (config.masquerade()) {
            try (NatTable nat = new NatTable(new NatScope(
                    network.subnets(),
                    network.overlay(),
                    List.of(),
                    List.of(),
                    List.of(),
                    network.bridge(),
                    ContainerBridges.NONE,
                    NetworkRules.entrances(config, network.subnets(), dump.links())))) {
                nat.ensure();
            }
        }
        if (config.forwardRules()) {
            try (ForwardRules rules =
                    new ForwardRules(NetworkRules.ownLinks(config)).onlyForDocker(!config.forwardRulesAlways())) {
                rules.ensure(network.pools().stream().map(Prefix::family).toList());
            }
        }
        if (config.dns()) {
            ResolverTable.ensure(config, network.pools().get(0).tunnelAddress(), bridgesAt(dump));
        }
    }
}
