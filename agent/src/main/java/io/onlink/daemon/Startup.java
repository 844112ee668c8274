package io.onlink.daemon;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.BadKeyFile;
import io.onlink.base.crypto.KeyFile;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.base.thread.Resources;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.loop.NodeSettings;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.route.Protection;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.NodeKeyFile;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StateFile;
import io.onlink.core.state.StoredKeys;
import io.onlink.extension.original.OriginalState;
import io.onlink.feature.encryption.EspSupport;
import io.onlink.feature.encryption.OwnEncryption;
import io.onlink.feature.encryption.Upgrade;
import io.onlink.feature.grants.GrantAdvice;
import io.onlink.feature.grants.GrantFiles;
import io.onlink.feature.lan.Lans;
import io.onlink.feature.nat.PublicAddress;
import io.onlink.feature.path.PathSettings;
import io.onlink.feature.report.SeedReport;
import io.onlink.feature.rotation.KeyReloader;
import io.onlink.feature.subnet.AutoSubnet;
import io.onlink.feature.unreachable.NameServers;
import io.onlink.feature.unreachable.UnreachablePrefixes;
import io.onlink.host.preflight.ConfigFileCheck;
import io.onlink.host.preflight.HostSetup;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.observe.HostHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Holds everything that the agent has read and checked before it joins the mesh.
 *
 * @param links the tunnel's settings. With {@code subnet: auto}, they have a provisional subnet until one is chosen
 * @param kernel the interface through which the agent makes all changes to the kernel
 * @param original the host's settings from before Onlink changed them, which {@code onlink cleanup} restores
 */
public record Startup(
        Config config,
        TunnelSettings links,
        LinuxKernel linux,
        Kernel kernel,
        OriginalState original,
        HostSetup host,
        KeyReloader keys,
        KeyProofs keyProofs,
        NodeKeyPair nodeKey,
        Exclusions exclusions,
        HostRegister register,
        GrantFiles grants,
        HostMemory memory,
        PublicAddress publicAddress,
        SeedReport seeds,
        NodeStateFile state,
        Optional<AutoSubnet> autoSubnet,
        OwnEncryption encryption,
        UnreachablePrefixes unreachable,
        List<Advertisement> lastPeers) {
    /**
     * Reads the key files and state files, and detects the node IP. If this method fails, it has added no routes,
     * except routes of type "unreachable" for peer subnets that an earlier run has stored.
     *
     * @param foundAddress keeps the detected public address from one run to the next
     */
    static Startup load(Core core, Platform platform, AtomicReference<@Nullable Ipv4> foundAddress)
            throws ExitException, KernelException, MembershipException {
        Config config = core.config;
        Resources resources = core.resources;
        LinuxKernel linux = resources.add(LinuxKernel.open(config.tunnel()));
        resources.add(platform.lock());
        // The run directory is checked before any state file, so that a user without permission gets only one error.
        HostSetup.prepareRunDir(config.runDir());
        StateDirectory disk = resources.add(StateDirectory.ofAgent(config.stateDir()));
        core.history.keepIn(disk);
        OriginalState original = OriginalState.in(disk);
        Kernel kernel = platform.kernel(linux, original);
        UnreachablePrefixes.restore(config, kernel);
        HostSetup host = new HostSetup(config, kernel, linux, original);

        // The mesh keys are read first, because they show whether the member addresses that an earlier run has stored
        // belong to the current mesh. The node IP is then detected from the route to one of those addresses.
        ListFile<String> fingerprints = ListFile.fingerprints(disk);
        KeyProofs proofs = new KeyProofs(fingerprints.last(), fingerprints::keep);
        KeyReloader keys = core.add(keys(config, disk, proofs, core));
        HostMemory memory = new HostMemory(config, disk, FactsFile.MACHINE_ID);
        memory.returnWith(keys.keyring());
        keys.retiredKeys().keepIn(memory.facts());
        Ipv4 nodeIp = host.nodeIp(memory.seeds());
        NodeKeyPair nodeKey = NodeKeyFile.readOrCreate(disk, config.nodeName());
        GrantFiles grants = GrantFiles.read(config, nodeIp, nodeKey.key());
        GrantAdvice advice = GrantAdvice.of(config, nodeIp);
        Exclusions exclusions = exclusions(
                disk,
                advice,
                new KnownNode(
                        new NodeName(config.nodeName()),
                        nodeIp,
                        Optional.of(nodeKey.key()),
                        KnownNode.Granted.of(grants.grant()),
                        0));
        keys.exempt(exclusions);
        HostRegister register = new HostRegister(
                ListFile.hosts(disk), exclusions::isRemoved, InstantSource.system(), new HostHistory(core.history));

        // This host's subnets are determined after its grant has been read, because the grant limits the choice. All
        // later steps depend on these subnets or on the node IP.

        NodeStateFile state = new NodeStateFile(disk, new NodeName(config.nodeName()));
        AutoSubnet auto = null;
        if (config.autoSubnet().isPresent()) {
            auto = core.add(
                    new AutoSubnet(config, grants.verified(), state.subnets(memory.isSameMachine(nodeIp)), linux));
        }
        TunnelSettings links = host.links(nodeIp, auto == null ? config.subnets() : auto.subnets(auto.first()));
        platform.checkFirstStart(config, kernel, linux);
        GossipSockets.checkPort(config.bind().orElse(nodeIp), config.gossipPort());
        EspSupport esp = EspSupport.check(config, linux, nodeIp);
        List<Advertisement> lastPeers = PeerCacheFile.read(config.stateDir());
        if (memory.facts().get(FactsFile.Fact.PUBLIC_PAIRS).isEmpty()) {
            List<Route> routes = linux.dump().table().routes();
            new Upgrade(memory.facts()).firstStart(routes, !register.gone().isEmpty() || !lastPeers.isEmpty(), esp);
            lastPeers = Upgrade.inherit(lastPeers, routes, esp);
            // An agent of 0.8.0 turns the offload off whenever it has keys.
            esp.limitsOffload(esp.hasLeftovers());
        }
        UnreachablePrefixes unreachable = core.add(new UnreachablePrefixes(
                core.settings::get, links, memory.facts(), register, () -> NameServers.of(Path.of("/"))));
        PublicAddress publicAddress = publicAddress(config, nodeIp, nodeKey.key(), grants, memory, core, foundAddress);
        OwnEncryption encryption =
                new OwnEncryption(core.settings, esp, memory.facts(), publicAddress.site(), System::nanoTime);
        SeedReport seeds = core.add(new SeedReport(
                config,
                memory.seeds(),
                publicAddress.advertised().orElse(nodeIp),
                config.authority().isPresent() ? Optional.of(advice.reconnection()) : Optional.empty(),
                memory.facts(),
                new SeedReport.Surroundings(
                        place -> !keys.usesRetiredKey(place.ip()) && SeedReport.accepts(place), System::nanoTime),
                core.history));
        Startup startup = new Startup(
                config,
                links,
                linux,
                kernel,
                original,
                host,
                keys,
                proofs,
                nodeKey,
                exclusions,
                register,
                grants,
                memory,
                publicAddress,
                seeds,
                state,
                Optional.ofNullable(auto),
                encryption,
                unreachable,
                lastPeers);
        startup.keepSeedsReachable(Set::of);
        keys.checkForDeletion(keys.keyring());
        return startup;
    }

    /** Reads the list of hosts that were removed from the mesh, and aborts the startup if this host is on that list. */
    private static Exclusions exclusions(StateDirectory disk, GrantAdvice advice, KnownNode self) throws ExitException {
        ListFile<Removal> removals = ListFile.removed(disk);
        Exclusions exclusions = new Exclusions(removals.last(), removals::keepNow);
        if (exclusions.isRemoved(self)) {
            // The exit status is 0, as after 'onlink leave', so that systemd does not restart the agent forever.
            throw new ExitException(
                    0, "this host was removed from the mesh; to bring it back, " + advice.afterRemoval());
        }
        return exclusions;
    }

    private static PublicAddress publicAddress(
            Config config,
            Ipv4 nodeIp,
            NodeKey key,
            GrantFiles grants,
            HostMemory memory,
            Core core,
            AtomicReference<@Nullable Ipv4> foundAddress) {
        PublicAddress publicAddress = core.add(new PublicAddress(
                config,
                nodeIp,
                grants.verified(),
                Optional.ofNullable(foundAddress.get()),
                config.sharedNat()
                        ? Optional.of(Placeholder.of(key))
                        : memory.facts().publicIp(nodeIp),
                address -> {
                    foundAddress.set(address);
                    core.restart();
                },
                core.history));
        Optional<Ipv4> advertised = publicAddress.advertised();
        boolean hasOwnAddress = advertised.isPresent() && !config.sharedNat();
        memory.facts().keep(FactsFile.Fact.PUBLIC_IP, hasOwnAddress ? List.of(nodeIp, advertised.get()) : List.of());
        return publicAddress;
    }

    private static KeyReloader keys(Config config, StateDirectory disk, KeyProofs proofs, Core core)
            throws ExitException {
        try {
            KeyFile file = config.insecure()
                    ? null
                    : new KeyFile(
                            config.keyFile(), ConfigFileCheck.credentials().orElse(null));
            return new KeyReloader(
                    file,
                    new KeyReloader.Directory(disk, storedKeys(config)),
                    proofs,
                    core.subsystems(),
                    core.events::pathsChanged,
                    config.authority().isPresent(),
                    core.history);
        } catch (BadKeyFile e) {
            throw ExitException.config(e.getMessage() + " (key-file), or use --insecure for a test without a key");
        }
    }

    /**
     * Reads the mesh keys that key rotations have stored. An unreadable file aborts the startup, because the agent
     * would otherwise accept a retired key again.
     */
    private static StoredKeys storedKeys(Config config) throws ExitException {
        Path file = StateFile.KEYS.in(config.stateDir());
        try {
            return config.insecure() || !Files.exists(file) ? StoredKeys.NONE : StoredKeys.read(config.stateDir());
        } catch (IOException e) {
            throw ExitException.config("cannot read " + file + ", which has the mesh key: " + IoErrors.text(e)
                    + ". Delete it, and run 'onlink join' with a new invitation");
        }
    }

    /** Returns a copy of this record with the subnets that the agent has chosen. */
    Startup withSubnets(List<Prefix> subnets) throws ExitException, KernelException {
        return new Startup(
                config,
                host.links(links.nodeIp(), subnets),
                linux,
                kernel,
                original,
                host,
                keys,
                keyProofs,
                nodeKey,
                exclusions,
                register,
                grants,
                memory,
                publicAddress,
                seeds,
                state,
                autoSubnet,
                encryption,
                unreachable,
                lastPeers);
    }

    /**
     * Restarts the agent, so that {@code source} becomes its node IP. {@code source} is the source address of a route
     * to a seed that has appeared since the agent's start.
     */
    void followSeed(Ipv4 source, Runnable restart) {
        LoggerFactory.getLogger(Startup.class)
                .info(
                        "the route to the seed has the source {} now, not {}; starting again with that node IP",
                        source,
                        links.nodeIp());
        restart.run();
    }

    /**
     * Keeps Onlink's routes of type "unreachable" from covering the addresses of the seeds. The seed whose route was
     * used to detect the node IP is protected even before gossip has resolved the seed's name, because the agent's next
     * start would fail without a route to that seed.
     */
    void keepSeedsReachable(Supplier<Set<Ipv4>> resolved) {
        unreachable.resolvedSeeds(() -> Stream.concat(host.detectedBy().stream(), resolved.get().stream())
                .collect(Collectors.toSet()));
    }

    ClaimPolicy rules() {
        return new ClaimPolicy(
                config.overlay(), config.minPrefixLength(), grants.authority(), Lans.accepting(config.acceptLans()));
    }

    /** Creates the {@link Node} that advertises {@code subnets}. The list is empty while this host chooses a subnet. */
    Node node(String version, List<Prefix> subnets, Kernel through, Carriers carriers, List<Protection> protections) {
        NodeSettings settings = new NodeSettings(
                new NodeName(config.nodeName()),
                config.bind().orElse(host.isBesideRoute() ? Ipv4.ANY : links.nodeIp()),
                config.gossipPort(),
                memory.seeds(),
                keys.keyring(),
                links,
                subnets,
                config.lans(),
                grants.grant(),
                rules(),
                config.hold(),
                config.isSet(Setting.HOLD),
                config.massDepartureShare() < 100,
                config.resync(),
                config.viewMaxAge(),
                config.nexthops() == Config.Nexthops.AUTO,
                version,
                Stream.of(
                                encryption.features(),
                                PathSettings.features(config, subnets),
                                config.ephemeral() ? Set.of(Feature.EPHEMERAL) : Set.<Feature>of(),
                                config.bridge().isPresent() ? Set.of(Feature.BRIDGE) : Set.<Feature>of(),
                                config.dns() ? Set.of(Feature.DNS) : Set.<Feature>of())
                        .flatMap(Set::stream)
                        .collect(Collectors.toSet()),
                config.httpPortAt(links.nodeIp()),
                publicAddress.site(),
                nodeKey);
        return new Node(settings, through, carriers, protections, state, lastPeers, new SecureRandom());
    }
}
