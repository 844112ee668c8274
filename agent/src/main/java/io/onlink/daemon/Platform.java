package io.onlink.daemon;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.key.WireGuardKeyPair;
import io.onlink.core.liveness.TunnelQuestions;
import io.onlink.core.route.Protection;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.extension.Subsystems;
import io.onlink.feature.access.AccessControl;
import io.onlink.feature.carrier.CarrierReport;
import io.onlink.feature.carrier.UdpModule;
import io.onlink.feature.encryption.Encryption;
import io.onlink.feature.fastpath.FastPath;
import io.onlink.feature.guard.PacketGuard;
import io.onlink.feature.hostcheck.HostChecks;
import io.onlink.feature.hostcheck.HostWatch;
import io.onlink.feature.hostcheck.NeighbourCheck;
import io.onlink.feature.path.PathSettings;
import io.onlink.feature.path.PathSubsystem;
import io.onlink.feature.path.Relaying;
import io.onlink.feature.lan.LanReport;
import io.onlink.feature.services.Services;
import io.onlink.feature.workload.Workloads;
import io.onlink.feature.boot.BootSettings;
import io.onlink.host.preflight.Coexistence;
import io.onlink.feature.boot.EarlyWorkloads;
import io.onlink.feature.hostcheck.OldRoutes;
import io.onlink.extension.original.OriginalState;
import io.onlink.extension.original.RecordingKernel;
import io.onlink.linux.NamespaceLock;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.observe.history.History;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The parts of an agent that touch the host. The agents that prepare the class archive replace them. */
public interface Platform {
    Platform HOST = new Platform() {};

    /** What the subsystems add to each pass. */
    record Routing(
            Carriers carriers,
            List<Protection> protections,
            Supplier<PathFacts> paths,
            ProbeResults probes,
            TunnelQuestions tunnel) {
        /** The tunnel only. */
        public static final Routing PLAIN =
                new Routing(Carriers.PLAIN, List.of(), () -> PathFacts.NONE, PathFacts.NONE, TunnelQuestions.NONE);
    }

    /** Keeps other agents out of this network namespace. */
    default AutoCloseable lock() throws ExitException, KernelException {
        return NamespaceLock.take();
    }

    /** Ends a first start that would cut off the IPIP peers of another program. */
    default void checkFirstStart(Config config, Kernel kernel, LinuxKernel linux)
            throws ExitException, KernelException {
        Optional<String> harm = Coexistence.firstStart(config, kernel.dump(), linux);
        if (harm.isPresent()) {
            throw ExitException.config(harm.get());
        }
    }

    /** The kernel that makes all changes. */
    default Kernel kernel(LinuxKernel linux, OriginalState original) {
        return new RecordingKernel(linux, linux, original);
    }

    /** Adds the subsystems that need this host's subnets. The tunnel does not exist yet. */
    default Routing addSubsystems(Startup startup, Daemon.Shared shared)
            throws ExitException, KernelException, IOException {
        Config config = startup.config();
        TunnelSettings links = startup.links();
        Subsystems list = shared.subsystems();
        History history = shared.history();

        PacketGuard guard = list.add(PacketGuard.choose(config, links.subnets(), history));
        guard.fitTo(links.subnets(), startup.linux().dump());
        guard.onChange(shared.events()::kernelChanged);
        Optional<FastPath> fastPath = fastPath(startup, guard, history).map(list::add);
        List<Protection> first = new ArrayList<>(fastPath.stream().toList());
        Optional<AccessControl> rules = AccessControl.of(config, links.subnets(), guard.coversCarriers(), history);
        if (rules.isPresent()) {
            list.add(rules.get()).watchContainers(startup.linux().dump(), shared.events()::pathsChanged);
            first.add(rules.get()
                    .protection(list.find(Services.class).orElseThrow().local()::running));
        }
        BootSettings.keep(config, links.subnets(), startup.memory().directory());
        list.add(EarlyWorkloads.keeper(config, links.subnets(), startup.memory().directory()));
        WireGuardKeyPair wireGuard = startup.nodeKey().wireGuard();
        Carriers carriers = startup.host()
                .carriers(
                        links,
                        guard.coversCarriers(),
                        wireGuard,
                        startup.linux().neighbours());
        Encryption.Support esp = startup.encryption().with(carriers.features());
        PathSettings pathSettings = PathSettings.of(
                config, links, carriers, wireGuard, !esp.obstacle().isEmpty());
        Relaying relaying = new Relaying(config, pathSettings, history);
        PathSubsystem paths = new PathSubsystem(
                pathSettings,
                relaying.relay(),
                guard,
                startup.keys()::keyring,
                startup.keyProofs(),
                shared.events(),
                history);
        Encryption.Loop loop = new Encryption.Loop(
                paths::esp,
                () -> shared.watchdog().passed("the encryption thread"),
                () -> startup.keyProofs().isPending() || startup.exclusions().hasRemovedLately(System.nanoTime()),
                fastPath.isPresent() ? fastPath.get()::endLeases : () -> {});
        Encryption encryption = list.add(new Encryption(config, links, esp, loop, history));
        list.add(paths);
        list.add(relaying);
        Workloads workloads = list.add(new Workloads(config, links, startup.original(), history));
        fastPath.ifPresent(fast -> workloads.addToNat(fast.rules()));
        list.add(new NeighbourCheck());
        list.add(new LanReport(config, history));
        list.add(new CarrierReport(carriers, System::nanoTime, history));
        if (startup.host().waitsForUdp(guard.coversCarriers())) {
            list.add(new UdpModule(LinuxKernel::hasUdpPortsNow, shared.restart()));
        }
        LinuxKernel own = LinuxKernel.open(config.tunnel());
        HostWatch watch = new HostWatch(own, links, carriers, config);
        OldRoutes old = new OldRoutes(config, own, startup.memory().facts());
        list.add(new HostChecks(
                (result, facts) -> new HostChecks.Findings(
                        Stream.concat(
                                        watch.check(result.dump(), result.hops(), facts, false).stream(),
                                        old.check(result).stream())
                                .toList(),
                        watch.forwarding()),
                paths::forwarding,
                own::close,
                history));
        return new Routing(
                carriers,
                Stream.of(first, encryption.protections(), guard.protections(), List.<Protection>of(relaying.relay()))
                        .flatMap(List::stream)
                        .toList(),
                paths::table,
                paths,
                paths);
    }

    /** Starts the fast path if the settings ask for it. In any case, the leases of an earlier run end here. */
    private static Optional<FastPath> fastPath(Startup startup, PacketGuard guard, History history)
            throws KernelException {
        if (!startup.config().fastPath()) {
            FastPath.removeEarlierRun();
            return Optional.empty();
        }
        return Optional.of(new FastPath(
                startup.config(),
                startup.links().nodeIp(),
                guard,
                startup.linux().dump(),
                history));
    }
}
