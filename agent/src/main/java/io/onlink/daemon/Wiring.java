package io.onlink.daemon;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.control.ControlApi;
import io.onlink.control.MeshApi;
import io.onlink.control.MeshWide;
import io.onlink.core.gossip.GossipDriver;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Stored;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.route.Protection;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.extension.Subsystem;
import io.onlink.feature.access.AccessSwitch;
import io.onlink.feature.boot.AccessGap;
import io.onlink.feature.boot.BootSettings;
import io.onlink.feature.boot.EarlyWorkloads;
import io.onlink.feature.carrier.CarrierReport;
import io.onlink.feature.carrier.CarrierSetup;
import io.onlink.feature.carrier.UdpModule;
import io.onlink.feature.encryption.Encryption;
import io.onlink.feature.encryption.EspSupport;
import io.onlink.feature.fastpath.FastPath;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.grants.GrantAdvice;
import io.onlink.feature.grants.GrantReport;
import io.onlink.feature.grants.TokenReport;
import io.onlink.feature.guard.OtherNics;
import io.onlink.feature.guard.PacketGuard;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.hostcheck.HostChecks;
import io.onlink.feature.hostcheck.NeighbourCheck;
import io.onlink.feature.kubernetes.Cluster;
import io.onlink.feature.lan.LanReport;
import io.onlink.feature.meshsettings.Consequences;
import io.onlink.feature.meshsettings.MeshSettings;
import io.onlink.feature.meshsettings.SettingsChange;
import io.onlink.feature.meshsettings.SettingsOrders;
import io.onlink.feature.names.HostNames;
import io.onlink.feature.names.HostsFile;
import io.onlink.feature.names.NameService;
import io.onlink.feature.nat.NatHosts;
import io.onlink.feature.path.PathSettings;
import io.onlink.feature.path.PathSubsystem;
import io.onlink.feature.path.Relaying;
import io.onlink.feature.report.Roster;
import io.onlink.feature.report.SharedAddresses;
import io.onlink.feature.report.SizeReport;
import io.onlink.feature.report.StaleSeeds;
import io.onlink.feature.rotation.Rotations;
import io.onlink.feature.rotation.protocol.Self;
import io.onlink.feature.services.Services;
import io.onlink.feature.workload.Workloads;
import io.onlink.host.preflight.HiddenServers;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.observe.history.History;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Wires the agent. One method creates the parts in order, and passes each part the earlier ones that it needs. So
 * the method does not compile if such a part is missing, or is created too late.
 *
 * <p>The order of the calls of {@link Core#add} is also the order in which the subsystems start, get the report of a
 * pass, and appear in the status. They close in the opposite order.
 */
final class Wiring {
    private Wiring() {}

    /** Creates and runs one run of the agent, until it stops, leaves or has to restart. Returns the exit status. */
    static int run(Core core, Daemon.Carryover carryover)
            throws ExitException, KernelException, MembershipException, IOException, InterruptedException {
        Config config = core.config;
        EventQueue events = core.events;
        History history = core.history;
        if (config.kubernetes()) {
            Cluster.awaitKey(config);
        }
        Startup loaded = Startup.load(core, Platform.HOST, carryover.foundAddress);

        ListFile<String> stored = ListFile.settings(loaded.memory().directory());
        MeshSettings meshSettings = core.add(new MeshSettings(
                core.settings,
                new Stored<>(stored.last(), stored::keepNow),
                loaded.keys().keyring(),
                loaded.grants().authority(),
                history,
                events::pathsChanged));

        // The choice of a subnet can take long, so these parts run before it. They get the later ones from "joined".
        AtomicReference<@Nullable FeaturePages> pages = new AtomicReference<>();
        Supplier<Optional<FeaturePages>> joined = () -> Optional.ofNullable(pages.get());
        ControlApi api = core.api(loaded, status -> FeaturePages.endpoints(core.settings, joined, status));
        if (config.kubernetes()) {
            Runnable withdraw = () -> joined.get()
                    .ifPresentOrElse(parts -> parts.workloads().leave(false), () -> Workloads.removeFiles(config));
            core.add(Cluster.ofPod(
                    config, new Cluster.Loop(api::isReady, events::deleted, events::stop, withdraw), history));
        }
        if (carryover.accessGap.isEmpty()) {
            carryover.accessGap = AccessGap.find(core.settings.get());
        }
        carryover.accessGap.ifPresent(core::add);
        api.open();
        loaded.unreachable().install(loaded.kernel());
        core.add(new HiddenServers(config, loaded.linux(), Path.of("/"), history));
        EventRouter router = core.router(loaded);
        Startup startup = new SearchRun(core, loaded, router)
                .chooseSubnet(carryover.renumber)
                .orElse(null);
        if (startup == null) {
            return core.control.reason().startsAgain()
                    ? 0
                    : core.control.left(Leaving.withoutSubnet(loaded, core.subsystems()));
        }
        List<Prefix> subnets = core.settle(startup);
        TunnelSettings links = startup.links();
        LinuxKernel linux = startup.linux();
        StateDirectory disk = startup.memory().directory();

        // These parts decide which packets may pass, and on which carrier. They must exist before the tunnel does.
        ListFile<String> drained = ListFile.drained(disk);
        Services services = core.add(new Services(
                core.settings::get, subnets, new Stored<>(drained.last(), drained::keepNow), events::pathsChanged));
        services.local().restartBy(() -> core.subsystems().stream().noneMatch(Subsystem::isBusy), core::restart);

        PacketGuard guard = core.add(PacketGuard.choose(config, subnets, history));
        guard.fitTo(subnets, linux.dump());
        guard.onChange(events::kernelChanged);
        boolean guarded = guard.coversCarriers();
        OtherNics otherNics = core.add(new OtherNics(config, links, guarded));

        Optional<FastPath> fastPath = FastPath.of(
                        config,
                        links.nodeIp(),
                        guard,
                        linux,
                        startup.encryption().esp()::limitsOffload,
                        history)
                .map(core::add);
        AccessSwitch.Host forAccess =
                new AccessSwitch.Host(subnets, guarded, services.local()::running, events::pathsChanged);
        AccessSwitch access = core.add(new AccessSwitch(core.settings::get, forAccess, linux.dump(), history));
        core.add(BootSettings.keeper(() -> access.enforceable(core.settings.get()), subnets, disk));
        core.add(EarlyWorkloads.keeper(config, subnets, disk));

        CarrierSetup carrierSetup = new CarrierSetup(config, startup.kernel(), linux);
        Carriers carriers =
                carrierSetup.carriers(links, guarded, startup.nodeKey().wireGuard(), linux.neighbours());
        if (carrierSetup.waitsForUdp(guarded)) {
            core.add(new UdpModule(LinuxKernel::hasUdpPortsNow, core::restart));
        }

        EspSupport esp = startup.encryption().esp();
        esp.carriersAre(config, carriers.features());
        PathSettings pathSettings = PathSettings.of(
                config,
                links,
                carriers,
                startup.nodeKey().wireGuard(),
                new PathSettings.Ipsec(esp::fails, esp::hasPolicies),
                ListFile.reached(disk).stored());
        Relaying relaying = new Relaying(config, pathSettings, history);
        PathSubsystem paths = new PathSubsystem(
                pathSettings, relaying.relay(), guard, startup.keys()::keyring, startup.keyProofs(), events, history);
        Encryption.Loop forEncryption = new Encryption.Loop(
                paths::esp,
                events::pathsChanged,
                startup.register()::members,
                () -> core.watchdog.passed("the encryption thread"),
                () -> startup.keyProofs().isPending() || startup.exclusions().hasRemovedLately(System.nanoTime()),
                fastPath.isPresent() ? fastPath.get()::endLeases : () -> {});
        Encryption encryption = core.add(new Encryption(links, startup.encryption(), forEncryption, history));
        core.add(paths);
        core.add(relaying);

        NftTable fastPathRules = fastPath.map(FastPath::rules).orElse(NftTable.EMPTY);
        Workloads workloads = core.add(new Workloads(
                config,
                links,
                carriers,
                fastPathRules,
                startup.original(),
                ListFile.ports(disk),
                events::pathsChanged,
                history));
        core.add(new LanReport(config, history));
        core.add(new NeighbourCheck());
        HostChecks checks = core.add(
                HostChecks.open(config, links, carriers, startup.memory().facts(), paths::forwarding, history));

        List<Protection> protections = protections(
                fastPath, access, encryption, guard, List.of(otherNics, relaying.relay(), workloads.transit()));
        Core.Tunnel tunnel = core.setUpTunnel(startup, carriers, protections);
        links.subnet(Family.IPV4)
                .ifPresent(subnet -> api.tunnelIsUp(subnet.tunnelAddress().v4()));

        // These parts need this host's advertisement, or gossip.
        Advertisement self = tunnel.node().self();
        Core.Gossip gossip = core.gossip(startup, tunnel, router);
        GossipDriver driver = gossip.driver();
        Core.Joined mesh = core.loop(startup, tunnel, gossip, router, paths::table, paths, paths, meshSettings);
        HostRegister register = startup.register();
        Optional<Authority> authority = startup.grants().authority();

        core.add(new CarrierReport(carriers, System::nanoTime, history));
        core.add(new StaleSeeds(config.seeds(), self, driver::namedSeeds));
        core.add(new SharedAddresses(self, history));
        core.add(new SizeReport(driver::isFull, history));
        Roster roster = core.add(new Roster(
                self,
                register,
                config.authority().isPresent(),
                () -> GrantAdvice.hasAuthorityHere(config),
                !config.kubernetes()));
        NatHosts natHosts = core.add(new NatHosts(self, config.tunnel(), driver));

        HostEntry entry = new HostEntry(KnownNode.of(self, 0), HostEntry.State.ALIVE, self.boot());
        Self own = new Self(entry, startup.nodeKey(), config.acceptKeys() && !config.insecure(), authority);
        Rotations.Loop forRotations =
                new Rotations.Loop(events::pathsChanged, events::leave, register, startup.exclusions());
        SettingsOrders settingsOrders =
                new SettingsOrders(meshSettings, consequences(access, encryption, stored), new Random());
        Rotations rotations = core.add(new Rotations(own, startup.keys(), disk, forRotations, settingsOrders, history));
        TokenReport tokens = core.add(new TokenReport(config.stateDir(), InstantSource.system()));
        authority.ifPresent(trusted -> core.add(new GrantReport(core.settings::get, trusted, self)));

        Peer named = new Peer(self.name(), self.nodeIp(), subnets, 0, self.features());
        HostNames hostNames = core.add(new HostNames(
                config, named, HostsFile.SYSTEM, () -> api.status().paths()));
        Optional<NameService> nameService = NameService.isNeeded(config)
                ? Optional.of(core.add(new NameService(
                        config, named, () -> api.status().paths(), services::hostsFile, workloads::mtu, history)))
                : Optional.empty();

        MeshApi meshApi = core.add(new MeshApi(
                api::status,
                () -> gossip.sockets().counters().unknownKeys().keySet(),
                roster,
                () -> meshSettings.addTo(tokens.addTo(
                        MeshWide.of(core.settings.get(), startup.keys().keyring(), authority))),
                () -> MeshWide.defaults(core.settings.get()),
                paths,
                startup.keys().retiredKeys(),
                driver.delivery()::send));
        pages.set(new FeaturePages(
                services,
                encryption,
                paths,
                workloads,
                rotations,
                new SettingsChange(settingsOrders),
                hostNames,
                nameService));
        api.joined(new ControlApi.Member(
                roster, meshApi, checks::forwards, workloads::page, () -> traffic(guard, fastPath)));

        core.start(startup, gossip, natHosts::advise);
        if (!core.runLoop(startup, self, mesh)) {
            return core.control.stopped(mesh, startup, services.local()::drainUntilRestart);
        }
        // From now on, no new container or VM may get an address from this host's subnet.
        workloads.leave(false);
        return core.control.left(Leaving.member(startup, core.subsystems(), mesh));
    }

    /** Returns the protections in the order in which each pass widens them. The fast path skips all later ones. */
    private static List<Protection> protections(
            Optional<FastPath> fastPath,
            AccessSwitch access,
            Encryption encryption,
            PacketGuard guard,
            List<Protection> others) {
        return Stream.of(
                        fastPath.stream(), Stream.of(access, encryption), guard.protections().stream(), others.stream())
                .<Protection>flatMap(stage -> stage)
                .toList();
    }

    private static Consequences consequences(AccessSwitch access, Encryption encryption, ListFile<String> file) {
        return new Consequences(
                access::risks,
                () -> encryption.tryOut(Config.Encrypt.REQUIRE),
                encryption::endTrial,
                access::obstacle,
                file::flush);
    }

    /** Returns the traffic with each peer: the counts of the packet guard plus those of the fast path. */
    private static Map<Ipv4, GuardCounts.Traffic> traffic(PacketGuard guard, Optional<FastPath> fastPath) {
        Map<Ipv4, GuardCounts.Traffic> all = new HashMap<>(guard.traffic());
        fastPath.ifPresent(fast ->
                fast.traffic().forEach((peer, more) -> all.computeIfPresent(peer, (key, normal) -> normal.plus(more))));
        return all;
    }
}
