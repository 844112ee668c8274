package io.onlink.cli.query;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Listen;
import io.onlink.base.config.Origin;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.command.system.Programs;
import io.onlink.command.system.Service;
import io.onlink.command.system.ServiceAccess;
import io.onlink.core.gossip.MembershipException;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.SharedNat;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.LinkPlan;
import io.onlink.core.route.plan.PathFacts;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.extension.original.OriginalState;
import io.onlink.extension.original.RecordingKernel;
import io.onlink.extension.underlay.NodeIp;
import io.onlink.feature.access.AccessPolicy;
import io.onlink.feature.access.AccessTable;
import io.onlink.feature.carrier.CarrierSetup;
import io.onlink.feature.carrier.Selection;
import io.onlink.feature.encryption.EspSupport;
import io.onlink.feature.encryption.OwnEncryption;
import io.onlink.feature.encryption.xfrm.Xfrm;
import io.onlink.feature.grants.GrantAdvice;
import io.onlink.feature.guard.PacketGuard;
import io.onlink.feature.hostcheck.Coexistence;
import io.onlink.feature.hostcheck.HostWatch;
import io.onlink.feature.hostcheck.ManagerFiles;
import io.onlink.feature.hostcheck.command.NetworkManagers;
import io.onlink.feature.hostcheck.command.Openings;
import io.onlink.feature.hostcheck.firewall.MeshTraffic;
import io.onlink.feature.names.command.Lookups;
import io.onlink.feature.names.command.ResolverService;
import io.onlink.feature.report.AddressReport;
import io.onlink.feature.subnet.AutoSubnet;
import io.onlink.feature.unreachable.NameServers;
import io.onlink.feature.unreachable.UnreachablePrefixes;
import io.onlink.feature.workload.CniFiles;
import io.onlink.feature.workload.Network;
import io.onlink.feature.workload.NetworkCheck;
import io.onlink.feature.workload.NetworkRules;
import io.onlink.feature.workload.WorkloadMtu;
import io.onlink.feature.workload.command.Containers;
import io.onlink.feature.workload.command.Runtimes;
import io.onlink.feature.workload.nft.NatTable;
import io.onlink.host.preflight.HostSetup;
import io.onlink.host.preflight.Overlaps;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Neighbours;
import io.onlink.linux.model.Via;
import io.onlink.linux.nft.NftTable;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.ProcFiles;
import io.onlink.observe.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Looks for anything on this host that blocks the mesh, such as a missing kernel module or a firewall rule. The
 * commands {@code doctor}, {@code init}, {@code join} and {@code set} run these checks themselves, because an agent may
 * not be running yet.
 *
 * <p>This class can also repair some problems. It does that as root, so it acts only on problems that it has found
 * itself, never on problems that the less privileged agent reports.
 */
public final class DoctorChecks {

    /** This file names the program with which the kernel loads modules. */
    private static final Path MODPROBE = Path.of("/proc/sys/kernel/modprobe");

    private static final Problem CNI_FILES = Code.WORKLOAD
            .note("the service lacks the files that let it write the CNI directory")
            .run("run", "onlink doctor --fix");

    private static final Problem FAST_PATH_RIGHTS = Code.FAST_PATH
            .note("the service's right to load eBPF programs does not match the setting fast-path")
            .run("run", "onlink doctor --fix");

    private static final String KEEP_CONFIGURATION = "Onlink leaves the link to that file. Add KeepConfiguration=yes to"
            + " its section [Network], and run 'systemctl restart systemd-networkd'; see docs/takeover.md";

    private static final String KEEP_WITH_NETPLAN =
            "Onlink leaves the link to netplan. Add 'critical: true' to the link"
                    + " in /etc/netplan, and run 'netplan generate; systemctl restart systemd-networkd';"
                    + " see docs/takeover.md";

    public final List<Problem> problems = new ArrayList<>();

    /** This list names what was checked, in the words that {@code onlink doctor} prints. */
    final List<String> checked = new ArrayList<>(List.of("kernel modules", "network managers"));

    private final Config config;
    private final LinuxKernel kernel;
    private final Dump dump;
    private final Optional<Ipv4> nodeIp;

    /** Null without a node IP, and in Kubernetes, where the routes of the former network plugin stay until a boot. */
    private @Nullable Overlaps overlaps;

    /** Runs the checks, and collects their findings in {@link #problems}. */
    public DoctorChecks(Config config, LinuxKernel kernel) throws KernelException, ExitException {
        this.config = config;
        this.kernel = kernel;
        this.dump = kernel.dump();
        this.nodeIp = NodeIp.of(config, dump, kernel);

        if (dump.link(config.tunnel()).isEmpty() && lacksModule("ipip")) {
            problems.add(Code.MODULE
                    .error("the kernel cannot load the module ipip, so the agent cannot create the tunnel")
                    .run("install the kernel's extra modules, or run", "modprobe ipip"));
        }
        Coexistence.firstStart(config, dump, kernel).map(Code.OTHER_IPIP::error).ifPresent(problems::add);
        boolean guarded = checkGuard();
        if (nodeIp.filter(self ->
                        config.encryptsAllPairs(self) || peers(self).stream().anyMatch(Peer::wantsEsp))
                .isPresent()) {
            Xfrm.problem()
                    .ifPresent(why -> problems.add(EspSupport.withoutEsp(
                            why.text(), guarded && EspSupport.wireGuardSuffices(config, kernel))));
        }
        checkManagers(config.tunnel(), config.tunnel());
        if (config.bridge().isPresent()) {
            checkManagers(config.bridge().get(), config.bridge().get());
        }
        if (!dump.devices().isEmpty()) {
            checkManagers(dump.devices().get(0).name(), Device.PREFIX + "*");
        }
        if (nodeIp.isEmpty()) {
            problems.add(
                    Code.NODE_IP
                            .error("this host has no IPv4 route to other hosts")
                            .advise(
                                    "Onlink needs IPv4 between hosts, also for IPv6 subnets. Give this host an IPv4 address and route, or set --node-ip"));
        } else {
            try {
                checkSettings(nodeIp.get());
                return;
            } catch (ExitException e) {
                problems.add(Code.SETTINGS.error(e.text()));
            }
        }
        unjudged("forwarding, firewall, routes and workloads, because they depend on the node IP and the settings");
    }

    /** Returns the name of the link that has this host's underlay address, or an empty string if no link has it. */
    public static String underlay(Config config) throws ExitException {
        try (LinuxKernel kernel = LinuxKernel.open(config.tunnel())) {
            Dump dump = kernel.dump();
            Ip address = NodeIp.of(config, dump, kernel).orElse(Ipv4.ANY);
            return dump.links().stream()
                    .filter(link -> link.allAddresses().anyMatch(one -> one.ip().equals(address)))
                    .map(Link::name)
                    .findFirst()
                    .orElse("");
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }

    void unjudged(String text) {
        problems.add(Code.UNJUDGED.note(text));
    }

    private void checkSettings(Ipv4 self) throws KernelException, ExitException {

        HostSetup host = new HostSetup(config, kernel, kernel, OriginalState.in(config.stateDir()));
        TunnelSettings links = host.links(self, AutoSubnet.resolve(config, kernel));
        // A random WireGuard key pair can replace this host's real one, because no check depends on the key.
        Carriers carriers = new CarrierSetup(
                        config, new RecordingKernel(kernel, kernel, OriginalState.in(config.stateDir())), kernel)
                .carriers(links, true, NodeKeyPair.generate(new SecureRandom()).wireGuard(), routedNeighbours());
        if (Selection.usesModule(config, Device.WIREGUARD) && !kernel.hasWireGuard()) {
            problems.add(Code.NO_WIREGUARD
                    .note(
                            "the kernel cannot load the module wireguard, so this host has no fallback to WireGuard or a relay")
                    .advise("install the kernel's extra modules"));
        }
        // The kernel module ipip is skipped here, because the constructor has already checked it.
        Selection.kinds(config)
                .map(kind -> kind.needs().linkKind())
                .filter(kind -> !kind.isEmpty() && !kind.equals("ipip"))
                .distinct()
                .sorted()
                .filter(this::lacksModule)
                .forEach(kind -> problems.add(Code.MODULE
                        .error("the kernel cannot load the module for " + kind + " links, which these settings need")
                        .advise("install the kernel's extra modules")));

        int most = LinkPlan.underlay(dump, links).map(Link::mtu).orElse(Integer.MAX_VALUE) - LinkPlan.OVERHEAD;
        if (links.mtu() > most) {
            problems.add(Code.MTU
                    .error("the setting mtu is " + links.mtu() + ", but the underlay carries " + most
                            + " bytes in the tunnel, so larger packets are fragmented or lost")
                    .run("run", "onlink unset mtu"));
        }
        // A mesh on link-local addresses works, so only the agent's finding is an error.
        if (self.isLinkLocal() && config.nodeIp().isEmpty()) {
            problems.add(Code.NODE_IP
                    .note("the route to other hosts has the link-local source " + self)
                    .advise(AddressReport.NO_LEASE));
        }
        checkTraffic(links, carriers);
        Optional<Integer> mtu = dump.link(links.tunnel()).map(tunnel -> carriers.workloadMtu(tunnel.mtu()));
        Network fresh = Network.of(config, links.subnets(), mtu.orElse(LinkPlan.LONGEST_PACKET));
        checkWorkloads(links, Network.of(config, links.subnets(), WorkloadMtu.ofPorts(fresh, dump.links())));
        if (!config.kubernetes()) {
            checkOverlaps();
        }
    }

    /** Names what {@code init} and {@code join} would refuse. It is a note, because {@code join --force} accepts it. */
    private void checkOverlaps() throws KernelException {
        checked.add("networks in use");
        overlaps = Overlaps.read(config, kernel);
        List<Prefix> used = overlaps.all().stream()
                .filter(one -> !one.isConnection() || !config.overlayUnreachable())
                .map(Overlaps.Overlap::used)
                .toList();
        // Other networks may share the default range around a fixed subnet.
        if (config.hasChosenOverlay() && !used.isEmpty()) {
            problems.add(Code.HIDES_ROUTE
                    .note("overlay-cidr " + Prefix.joined(config.overlay()) + " contains " + Problem.some(used)
                            + ", which this host uses, and which a subnet of the mesh could hide")
                    .advise("give the mesh another overlay-cidr, or keep the subnets away from there"));
        }
    }

    /** Returns the peers to which the agent has routes without a tunnel, each with the link of its route. */
    private Neighbours routedNeighbours() {
        Map<Ipv4, String> links = new HashMap<>();
        dump.table().all().stream()
                .filter(route -> route.via().form() == Via.Form.GATEWAY)
                .forEach(route -> links.put(route.gateway(), route.via().link()));
        return address -> Optional.ofNullable(links.get(address));
    }

    /**
     * Returns whether the kernel has no link of the given kind, such as ipip, and cannot load the module for that kind.
     * The kernel loads a module on demand, unless the module is missing or on a blacklist. A loaded module is
     * recognized by the default link that it creates, such as tunl0.
     */
    private boolean lacksModule(String kind) {
        return dump.links().stream().noneMatch(link -> link.kind().equals(kind))
                && !modprobe("-n", "-q", "rtnl-link-" + kind);
    }

    private static boolean modprobe(String... arguments) {
        try {
            List<String> command =
                    new ArrayList<>(List.of(Files.readString(MODPROBE).strip()));
            command.addAll(List.of(arguments));
            return Programs.run(command.toArray(String[]::new)).succeeded();
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Checks that Onlink's packet filter for tunnel traffic can be used. Returns whether tunnel types other than plain
     * IPIP may be used, which requires that the filter supports them or is turned off.
     */
    private boolean checkGuard() throws ExitException {
        if (config.guard() == Config.PacketGuard.OFF) {
            return true;
        }
        checked.add("packet guard");
        try (PacketGuard guard = PacketGuard.choose(config, List.of(), new History(InstantSource.system()))) {
            return guard.coversCarriers();
        } catch (ExitException e) {
            if (e.status() == ExitException.NO_PERMISSION) {
                throw e;
            }
            problems.add(Code.GUARD.error(e.text()));
            return false;
        }
    }

    /**
     * Reports a problem if systemd-networkd or NetworkManager manages {@code link}. The problem suggests a shell
     * command that marks all links whose names match {@code pattern} as unmanaged.
     */
    private void checkManagers(String link, String pattern) throws KernelException {
        Optional<Path> file = ManagerFiles.managing(link);
        // NetworkManager leaves a link alone in the states unmanaged, unavailable and connected (externally).
        boolean managed = Programs.run("nmcli", "-g", "GENERAL.STATE", "device", "show", link)
                .output()
                .matches("(?s)[0-9]+ \\((?!unmanaged|unavailable|.*externally).*");
        // If another program has configured the link, the finding that systemd-networkd or NetworkManager manages the
        // link is a note, not an error. 'onlink doctor --fix' acts only on errors, so it leaves such a link alone.
        boolean stays = (file.isPresent() || managed) && NetworkManagers.isConfigured(link, config, kernel);
        String advice = stays
                ? "Onlink leaves the link as it is. Once only Onlink needs it (see docs/takeover.md), run"
                : "run";
        String name = "onlink-" + pattern.replace("-*", "");
        List<Path> files = stays ? ManagerFiles.naming(link) : List.of();
        if (file.isPresent()) {
            String text = file.get() + " matches " + link
                    + ", so systemd-networkd removes the mesh's addresses and routes when it starts";
            String command = "printf '[Match]\\nName=" + pattern + "\\n[Link]\\nUnmanaged=yes\\n' > "
                    + "/etc/systemd/network/00-" + name + ".network; networkctl reload";
            // If a systemd-networkd file configures this link by name, the user is advised to set KeepConfiguration.
            // Marking the link as unmanaged would make networkd remove the addresses that the file assigns, and with
            // them all routes over the link.
            problems.add(
                    files.contains(file.get())
                            ? Code.NETWORKD
                                    .note(text)
                                    .advise(
                                            ManagerFiles.isGenerated(file.get())
                                                    ? KEEP_WITH_NETPLAN
                                                    : KEEP_CONFIGURATION)
                            : new Problem(Code.NETWORKD, stays, "", text, advice, command));
        }
        if (managed) {
            String text = "NetworkManager manages " + link + ", so it may remove the mesh's addresses and routes"
                    + (files.isEmpty() ? "" : "; the link is configured in " + ManagerFiles.toEdit(files));
            String command = "printf '[device-" + name + "]\\nmatch-device=interface-name:" + pattern
                    + "\\nmanaged=0\\n' > /etc/NetworkManager/conf.d/" + name
                    + ".conf; nmcli general reload; nmcli device set " + Problem.word(link) + " managed no";
            problems.add(new Problem(Code.NETWORKMANAGER, stays, "", text, advice, command));
        }
    }

    /** Returns the peers that this host routes to, as the agent has stored them. */
    private List<Peer> peers(Ipv4 self) {
        Set<Feature> own = OwnEncryption.wish(config, new FactsFile(StateDirectory.of(config.stateDir())));
        Map<Ipv4, List<Prefix>> subnets = new TreeMap<>();
        dump.table()
                .routes()
                .forEach(route -> subnets.computeIfAbsent(route.gateway(), any -> new ArrayList<>())
                        .add(route.dst()));
        Map<Ipv4, Advertisement> stored = new HashMap<>();
        PeerCacheFile.read(config.stateDir()).forEach(advert -> stored.put(advert.nodeIp(), advert));
        List<Peer> peers = new ArrayList<>();
        subnets.forEach((gateway, routes) -> {
            Advertisement advert = stored.get(gateway);
            if (advert == null
                    && routes.stream()
                            .allMatch(dst -> dst.length() == dst.family().bits())) {
                // Such routes only carry the probes to an absent host, whose carriers are unknown here.
                return;
            }
            Set<Feature> theirs =
                    advert == null ? Set.of(Feature.ENCRYPT, Feature.PLAIN_IN_PRIVATE) : advert.features();
            boolean isPublic = self.crossesInternet() || gateway.crossesInternet();
            peers.add(new Peer(
                    advert == null ? new NodeName(gateway.toString()) : advert.name(),
                    gateway,
                    routes,
                    0,
                    theirs,
                    0,
                    List.of(),
                    advert == null ? SharedNat.NONE : natTo(advert),
                    isPublic,
                    PairMode.of(own, theirs, isPublic)));
        });
        return peers;
    }

    /** Checks forwarding, firewall and routes as a running agent does, for each peer that this host routes to. */
    private void checkTraffic(TunnelSettings links, Carriers carriers) throws KernelException {
        List<Peer> peers = peers(links.nodeIp());
        PathFacts facts = PathFacts.NONE;
        List<Hop> hops = Plan.of(carriers, links, facts, new PeerView(peers, List.of()), dump, Set.of())
                .hops(carriers, links, facts, dump);
        HostWatch watch = new HostWatch(kernel, links, carriers, config);
        for (Problem problem : watch.check(dump, hops, facts, true)) {
            // Disabled forwarding is no problem if the agent is allowed to enable it.
            if (problem.code() != Code.FORWARDING || !config.ipForward() || !ProcFiles.isWritable()) {
                // A stateful firewall that accepts only replies lets tunnel traffic in only while the agents' periodic
                // probe packets keep its state alive. So such a firewall is an error if the settings turn these probes
                // off.
                boolean counts = problem.code().label().equals(Code.FIREWALL_INPUT.label()) && !config.probe();
                problems.add(
                        counts
                                ? problem.code().error(problem.text()).run(problem.advice(), problem.command())
                                : problem);
            }
        }
        problems.addAll(watch.closedPorts(dump, ports()));
        checkAccess(links);
        checked.addAll(List.of("settings", "MTU", "forwarding", "firewall", "connection tracking"));
        checked.add("routes to " + peers.size() + (peers.size() == 1 ? " peer" : " peers"));
    }

    /** Returns the ports that the settings open besides that of gossip, which all peers need. */
    private List<MeshTraffic.Port> ports() {
        Openings openings = Openings.of(config);
        List<MeshTraffic.Port> ports = new ArrayList<>();
        for (String port : openings.ports()) {
            int number = Integer.parseInt(port.substring(0, port.indexOf('/')));
            if (number != config.gossipPort()) {
                ports.add(new MeshTraffic.Port(
                        number, port.endsWith("tcp"), openings.services().contains(number)));
            }
        }
        openings.inside().forEach(number -> ports.add(new MeshTraffic.Port(number, false, true)));
        return ports;
    }

    /**
     * Returns whether this host, {@code advert} or both are behind a NAT whose public address several hosts share. If
     * this host is, the checks assume that the NAT separates it even from a peer in the same private network. They then
     * expect WireGuard to that peer, which works whether or not this host's source address is translated.
     */
    private SharedNat natTo(Advertisement advert) {
        if (advert.hasPlaceholder()) {
            return new SharedNat(config.sharedNat(), Optional.of(advert.privateIp()), false, false);
        }
        return new SharedNat(config.sharedNat(), Optional.empty(), false, false);
    }

    private void checkAccess(TunnelSettings links) {
        if (config.access() != Config.AccessMode.OFF) {
            checked.add("access rules");
            try {
                AccessTable.probe(new AccessPolicy(config, links.subnets()));
            } catch (KernelException e) {
                problems.add(Code.MODULE.error(e.text()));
            }
        }
    }

    private void checkWorkloads(TunnelSettings links, Network network) throws KernelException {
        checked.add("workloads");
        NetworkCheck.subnetInUse(network, dump.links())
                .map(Code.WORKLOAD::error)
                .ifPresent(problems::add);
        problems.addAll(NetworkCheck.read(network, dump.links()).problems(config.kubernetes()));
        config.cni().map(directory -> CniFiles.others(directory, network)).ifPresent(problems::addAll);
        if (config.masquerade()) {
            try (NatTable nat = new NatTable(new NetworkRules(config, links, NftTable.EMPTY).scope(dump.links()))) {
                nat.probe();
            } catch (KernelException e) {
                problems.add(Code.MASQUERADE.error(e.text()));
            }
        }
    }

    /** Checks what a start would meet or harm. No agent may be running, because a running one reports that itself. */
    public void checkStart() throws KernelException {
        Dump own = new RecordingKernel(kernel, kernel, OriginalState.in(config.stateDir())).dump();
        for (Problem objection : Coexistence.problems(config, own, kernel)) {
            if (problems.stream().noneMatch(one -> one.code() == objection.code() && !one.isNote())) {
                problems.add(objection);
            }
        }
        if (overlaps != null) {
            Set<Prefix> unreachable =
                    UnreachablePrefixes.expected(config, dump, nodeIp.orElseThrow(), NameServers.of(Path.of("/")));
            // Without a subnet in the settings, the reader has put in an example.
            boolean example =
                    config.effective().stream().anyMatch(one -> one.origin().kind() == Origin.Kind.EXAMPLE);
            overlaps.hidden(unreachable, example ? List.of() : overlaps.bridged(dump), List.of()).stream()
                    .filter(problem -> !problem.isNote())
                    .forEach(problems::add);
        }
        boolean usable = problems.stream().noneMatch(problem -> problem.code() == Code.SETTINGS);
        if (usable && nodeIp.isPresent()) {
            checked.add("gossip port");
            try {
                GossipSockets.checkPort(config.bind().orElse(nodeIp.get()), config.gossipPort());
            } catch (MembershipException e) {
                problems.add(Code.PORT.error(String.valueOf(e.getMessage())));
            }
        }
    }

    /**
     * Tries to repair those of the found problems that are safe to fix automatically, and returns whether it has tried
     * any. The caller must run the checks again to learn whether a repair has failed.
     */
    boolean repair() throws KernelException, ExitException {
        List<Problem> safe = problems.stream()
                .filter(one -> EnumSet.of(Code.MODULE, Code.FORWARDING, Code.NETWORKD, Code.NETWORKMANAGER)
                        .contains(one.code()))
                .filter(one -> !one.command().isEmpty() && !one.isNote())
                .toList();
        for (Problem problem : safe) {
            // Forwarding and the ipip module are repaired without the shell command that the problem suggests, because
            // a container image may lack sysctl and modprobe on its PATH.
            switch (problem.code()) {
                case MODULE -> modprobe("-q", "ipip");
                case FORWARDING ->
                    kernel.apply(LinkPlan.forwarding(
                            dump, config.tunnel(), config.bridge().orElse("")));
                default -> {
                    if (isService(config)) {
                        NetworkManagers.noteUndo();
                    }
                    Programs.shell(problem.command());
                }
            }
        }
        boolean cni = problems.contains(CNI_FILES);
        if (cni) {
            Service.allowCni(config);
        }
        boolean rights = problems.contains(FAST_PATH_RIGHTS) && Service.setRightsFor(config);
        if (rights) {
            Programs.run("systemctl", "try-restart", Service.NAME).orThrow("restart the service");
        }
        return (config.dns() && ResolverService.retry()) || cni || rights || !safe.isEmpty();
    }

    /** Returns whether the agent's systemd service is installed and reads the settings file of {@code config}. */
    private static boolean isService(Config config) {
        return config.text(Setting.CONFIG).equals(ConfigReader.DEFAULT_FILE.toString()) && Service.isInstalled();
    }

    /** Checks that the service can start with its settings file. Returns whether the agent is meant to run as one. */
    boolean checkServiceStart() {
        Optional<String> unfit = Service.objection(config);
        boolean byHand = config.effective().stream().anyMatch(Config.Effective::overridesFile);
        if (unfit.isPresent() && !byHand && isService(config)) {
            problems.add(Code.SETTINGS.error(unfit.get()));
        }
        return !byHand && isService(config);
    }

    /** Adds a note if the port of the metrics is on a public address, or behind one that a 1:1 NAT translates. */
    private void checkMetrics(Listen http, Ipv4 self) {
        Ipv4 bound = http.on(self);
        Set<Ipv4> places = new TreeSet<>(bound.equals(Ipv4.ANY) ? dump.addresses() : Set.of(bound));
        if (places.contains(self)) {
            GrantAdvice.of(config, self).publicIp().ifPresent(places::add);
        }
        places.stream()
                .filter(address -> address.isPublic() && !address.isLinkLocal())
                .findFirst()
                .ifPresent(address -> problems.add(Code.HTTP_PORT
                        .note("anyone who reaches " + address + ":" + http.port() + " can read the metrics, and the"
                                + " names and addresses of all hosts; that address is public")
                        .run(
                                "let a firewall admit only Prometheus, or serve these pages only to members",
                                "onlink unset http")));
    }

    /**
     * Checks the prerequisites of the agent's systemd service, such as its files and the local DNS server.
     * {@code onlink init} and {@code onlink join} skip this check, because they write those files themselves.
     */
    void checkService() throws ExitException {
        ServiceAccess.problem(config).ifPresent(problems::add);
        if (config.http().isPresent() && !config.httpForMembers() && nodeIp.isPresent()) {
            checkMetrics(config.http().get(), nodeIp.get());
        }
        ResolverService.obstacle(config, config.dns() && isService(config)).ifPresent(problems::add);
        if (config.dns() && ResolverService.runs()) {
            checked.add("lookups");
            Lookups.problem(config).ifPresent(problems::add);
            Runtimes.check(Containers::missingResolver).ifPresent(problems::add);
        }
        if (isService(config)) {
            Runtimes.check(() -> Runtimes.missingNetwork().or(Containers::strictFilter))
                    .ifPresent(problems::add);
        }
        Runtimes.check(() -> Runtimes.rangeProblem(config)).ifPresent(problems::add);
        if (config.access() == Config.AccessMode.ENFORCE && isService(config)) {
            Service.accessProblem().ifPresent(problems::add);
        }
        if (Service.lacksCniFiles(config) && isService(config)) {
            problems.add(CNI_FILES);
        }
        if (!Service.hasRightsFor(config) && isService(config)) {
            problems.add(FAST_PATH_RIGHTS);
        }
    }
}
