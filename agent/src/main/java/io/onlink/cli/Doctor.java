package io.onlink.cli;

import io.onlink.config.Config;
import io.onlink.config.StartupException;
import io.onlink.crypto.EphemeralKey;
import io.onlink.gossip.GossipSockets;
import io.onlink.gossip.MembershipException;
import io.onlink.host.HostProblem;
import io.onlink.host.HostWatch;
import io.onlink.host.NetworkdFiles;
import io.onlink.host.preflight.HostSetup;
import io.onlink.host.restore.OriginalState;
import io.onlink.host.workload.CniFiles;
import io.onlink.host.workload.Network;
import io.onlink.host.workload.NetworkCheck;
import io.onlink.host.workload.Problem;
import io.onlink.http.Json;
import io.onlink.inet.Family;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.firewall.Firewall;
import io.onlink.linux.nft.NatTable;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.ProcFiles;
import io.onlink.linux.xfrm.Xfrm;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.mesh.PeerView;
import io.onlink.observe.history.History;
import io.onlink.route.Carriers;
import io.onlink.route.Device;
import io.onlink.route.Dump;
import io.onlink.route.KernelException;
import io.onlink.route.Link;
import io.onlink.route.LinkPlan;
import io.onlink.route.Plan;
import io.onlink.route.ReconcileResult;
import io.onlink.route.Route;
import io.onlink.route.Table;
import io.onlink.route.TunnelSettings;
import io.onlink.subsystem.AutoSubnet;
import io.onlink.subsystem.PacketGuard;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code onlink doctor}: finds what on this host blocks the mesh. Needs no running agent and sends nothing. */
public final class Doctor {
    /** Marks findings that do not block the mesh. */
    private static final String NOTE = "note";

    /** An address for documentation (RFC 5737). Only the kernel is asked for the route to it. */
    private static final Ipv4 ELSEWHERE = Ipv4.parse("192.0.2.1");

    private static final Path FORWARD = Path.of("/proc/sys/net/ipv4/ip_forward");

    /** The program that the kernel loads modules with. */
    private static final Path MODPROBE = Path.of("/proc/sys/kernel/modprobe");

    private final Config config;
    private final LinuxKernel kernel;
    private final List<Finding> findings = new ArrayList<>();

    /**
     * Something that blocks the mesh.
     *
     * @param check the check that found it
     * @param text what is wrong, its effect on the mesh, and what to do
     * @param fix a safe repair, or one that does nothing if a person must decide
     */
    record Finding(String check, String text, Fix fix) {
        Finding(String check, String text) {
            this(check, text, () -> {});
        }
    }

    /** A repair. */
    interface Fix {
        void apply() throws IOException;
    }

    private Doctor(Config config, LinuxKernel kernel) {
        this.config = config;
        this.kernel = kernel;
    }

    /**
     * Prints what blocks the mesh, one line each. Returns the exit status: 0 if nothing does.
     *
     * @param fix whether to apply the safe repairs first
     */
    public static int run(Config config, boolean fix, boolean json, PrintStream out) throws StartupException {
        try (LinuxKernel kernel = LinuxKernel.open(config.tunnel())) {
            List<Finding> found = new Doctor(config, kernel).check();
            if (!fix) {
                return print(found, List.of(), json, out);
            }
            for (Finding finding : found) {
                try {
                    finding.fix.apply();
                } catch (IOException e) {
                    // It is found again.
                }
            }
            List<Finding> left = new Doctor(config, kernel).check();
            Set<String> texts = left.stream().map(Finding::text).collect(Collectors.toSet());
            return print(
                    left,
                    found.stream().filter(one -> !texts.contains(one.text)).toList(),
                    json,
                    out);
        } catch (KernelException e) {
            int status = StartupException.statusOf(e.errno());
            throw new StartupException(
                    status,
                    status == StartupException.NO_PERMISSION
                            ? "permission denied; run this command as root"
                            : e.text());
        }
    }

    static int print(List<Finding> left, List<Finding> fixed, boolean json, PrintStream out) {
        boolean healthy = left.stream().allMatch(one -> one.check.equals(NOTE));
        if (json) {
            out.print(Json.lines(Stream.concat(
                            left.stream().map(one -> Json.object("check", one.check, "text", one.text, "fixed", false)),
                            fixed.stream().map(one -> Json.object("check", one.check, "text", one.text, "fixed", true)))
                    .toList()));
        } else {
            fixed.forEach(one -> out.println("fixed: " + one.text));
            left.forEach(one -> out.println(one.check + ": " + one.text));
            if (left.isEmpty()) {
                out.println("nothing on this host blocks the mesh");
            }
        }
        return healthy ? 0 : 1;
    }

    private void add(String check, String text) {
        findings.add(new Finding(check, text));
    }

    private List<Finding> check() throws KernelException, StartupException {
        Dump dump = kernel.dump();
        checkModule(dump);
        checkGuard();
        if (config.encrypt() != Config.Encrypt.OFF) {
            EphemeralKey.problem().or(Xfrm::problem).ifPresent(text -> add("encrypt", text));
        }
        checkForwarding(dump);
        checkManagers(config.tunnel(), config.tunnel());
        config.bridge().ifPresent(bridge -> checkManagers(bridge, bridge));
        dump.links().stream()
                .map(Link::name)
                .filter(name -> name.startsWith(Device.PREFIX))
                .findFirst()
                .ifPresent(link -> checkManagers(link, Device.PREFIX + "*"));
        Optional<Ipv4> nodeIp = nodeIp(dump);
        if (nodeIp.isEmpty()) {
            add("node-ip", "this host has no route to other hosts; connect it, or set --node-ip");
            return findings;
        }
        OriginalState original = OriginalState.in(config.stateDir());
        try {
            Config resolved = AutoSubnet.resolve(config, kernel);
            HostSetup host = new HostSetup(config, kernel, kernel, original);
            TunnelSettings links = host.links(nodeIp.get(), resolved.subnets());
            Carriers carriers = host.carriers(links, true);
            checkCarrierModules(dump, carriers);
            checkMtu(dump, links);
            checkTraffic(dump, links, original);
            int mtu = dump.link(links.tunnel())
                    .map(tunnel -> carriers.smallestMtu(tunnel.mtu()))
                    .orElse(Integer.MAX_VALUE);
            checkWorkloads(dump, Network.of(resolved, mtu));
            checkPort(nodeIp.get());
        } catch (StartupException e) {
            add("settings", e.text());
        }
        return findings;
    }

    /** The kernel loads the module when the agent creates the tunnel, unless it is missing or on a blacklist. */
    private void checkModule(Dump dump) {
        boolean loaded = dump.link(config.tunnel()).isPresent()
                || dump.links().stream().anyMatch(link -> link.kind().equals("ipip"));
        if (!loaded && !modprobe("-n", "-q", "rtnl-link-ipip")) {
            findings.add(new Finding(
                    "module",
                    "the kernel cannot load the module ipip, so the agent cannot create the tunnel; run 'modprobe ipip',"
                            + " or install the kernel's extra modules",
                    () -> modprobe("-q", "ipip")));
        }
    }

    /** Each tunnel module creates a link of its kind when it is loaded. */
    private void checkCarrierModules(Dump dump, Carriers carriers) {
        Set<String> kinds = new TreeSet<>();
        carriers.list()
                .forEach(carrier -> carrier.sharedDevice().map(Device::kind).ifPresent(kinds::add));
        kinds.add(config.carriers().mode().name().toLowerCase(Locale.ROOT));
        kinds.remove("ipip"); // checked with the tunnel
        dump.links().forEach(link -> kinds.remove(link.kind()));
        for (String kind : kinds) {
            if (!modprobe("-n", "-q", "rtnl-link-" + kind)) {
                add(
                        "module",
                        "the kernel cannot load the module for " + kind
                                + " links, which these settings need; install the kernel's extra modules");
            }
        }
    }

    private static boolean modprobe(String... arguments) {
        try {
            List<String> command =
                    new ArrayList<>(List.of(Files.readString(MODPROBE).strip()));
            command.addAll(List.of(arguments));
            return output(command).isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    /** Runs a command. Empty if it fails or does not exist. */
    private static Optional<String> output(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.waitFor() == 0 ? Optional.of(output) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private void checkGuard() throws StartupException {
        if (config.guard() == Config.PacketGuard.OFF) {
            return;
        }
        try {
            PacketGuard.choose(config, new History(InstantSource.system())).close();
        } catch (StartupException e) {
            if (e.status() == StartupException.NO_PERMISSION) {
                throw e;
            }
            add("guard", e.text().replaceFirst("^guard: ", ""));
        }
    }

    /** The agent enables forwarding itself if it may. */
    private void checkForwarding(Dump dump) {
        if (config.ipForward() && Files.isWritable(FORWARD)) {
            return;
        }
        if (config.has(Family.IPV6) && !dump.ipv6Forwarding()) {
            // No repair: without accept_ra, the host would lose its default route.
            add(
                    "forwarding",
                    "net.ipv6.conf.all.forwarding is 0, so IPv6 packets between the mesh and this node's subnet are"
                            + " dropped; set accept_ra to 2 on links that use router advertisements, and then this to 1");
        }
        if (!config.has(Family.IPV4)) {
            return;
        }
        Stream.of(
                        "ip_forward",
                        "conf/" + config.tunnel() + "/forwarding",
                        "conf/" + config.bridge().orElse("-") + "/forwarding")
                .filter(name -> ProcFiles.read(name).orElse(1) == 0)
                .findFirst()
                .ifPresent(name -> findings.add(new Finding(
                        "forwarding",
                        ProcFiles.sysctl(name)
                                + " is 0, so packets between the mesh and this node's subnet are dropped;"
                                + " run 'sysctl -w " + ProcFiles.sysctl(name) + "=1'",
                        () -> ProcFiles.write(name, 1))));
    }

    /** Checks one link. The repair covers all links that match the pattern. */
    private void checkManagers(String link, String pattern) {
        String name = pattern.replace("-*", "");
        NetworkdFiles.managing(link)
                .ifPresent(file -> addRepairable(
                        "networkd",
                        file + " matches " + link
                                + ", so systemd-networkd removes the mesh's addresses and routes when it starts",
                        "printf '[Match]\\nName=" + pattern
                                + "\\n[Link]\\nUnmanaged=yes\\n' > /etc/systemd/network/00-onlink-" + name
                                + ".network; networkctl reload"));
        // It leaves links alone that it calls unmanaged, unavailable or connected (externally).
        output(List.of("nmcli", "-g", "GENERAL.STATE", "device", "show", link))
                .filter(state -> state.matches("(?s)[0-9]+ \\((?!unmanaged|unavailable|.*externally).*"))
                .ifPresent(state -> addRepairable(
                        "networkmanager",
                        "NetworkManager manages " + link + ", so it may remove the mesh's addresses and routes",
                        "printf '[device-onlink-" + name + "]\\nmatch-device=interface-name:" + pattern
                                + "\\nmanaged=0\\n' > /etc/NetworkManager/conf.d/onlink-" + name
                                + ".conf; nmcli general reload; nmcli device set " + link + " managed no"));
    }

    private void addRepairable(String check, String text, String command) {
        findings.add(new Finding(check, text + "; run: " + command, () -> output(List.of("/bin/sh", "-c", command))));
    }

    /** The node IP that the agent would detect. Names of seeds are not resolved. */
    private Optional<Ipv4> nodeIp(Dump dump) throws KernelException {
        if (config.nodeIp().isPresent()) {
            return config.nodeIp();
        }
        Ipv4 target = config.seeds().stream()
                .flatMap(seed -> seed.address().stream())
                .findFirst()
                .orElse(ELSEWHERE);
        return HostSetup.sourceFor(target, dump, kernel);
    }

    private void checkMtu(Dump dump, TunnelSettings links) {
        int underlay = LinkPlan.underlay(dump, links).map(Link::mtu).orElse(Integer.MAX_VALUE);
        int most = underlay - LinkPlan.OVERHEAD;
        if (links.mtu() > most) {
            add(
                    "mtu",
                    "the setting mtu is " + links.mtu() + ", but the underlay carries " + most
                            + " bytes in the tunnel, so larger packets are fragmented or lost; remove the setting");
        }
    }

    /** The checks of a running agent, for the peers that have routes now. */
    private void checkTraffic(Dump dump, TunnelSettings links, OriginalState original) throws KernelException {
        Firewall.read(); // fails without permission
        TreeMap<Ipv4, List<Prefix>> subnets = new TreeMap<>();
        for (Route route : dump.table().routes()) {
            subnets.computeIfAbsent(route.gateway(), any -> new ArrayList<>()).add(route.dst());
        }
        List<Peer> peers = new ArrayList<>();
        subnets.forEach((gateway, routes) -> peers.add(new Peer(new NodeName(gateway.toString()), gateway, routes)));
        boolean up = dump.link(links.tunnel()).filter(Link::up).isPresent();
        ReconcileResult now = new ReconcileResult(
                new PeerView(peers, List.of()), Plan.EMPTY, dump, Table.EMPTY, List.of(), List.of(), up, List.of(), 0);
        for (HostProblem problem :
                new HostWatch(kernel, links, config.gossipPort(), original, later -> {}).problems(now, Set.of())) {
            if (problem.kind() != HostProblem.Kind.FORWARDING) {
                // A firewall that accepts replies is open only as long as the agents probe each other.
                add(problem.isNote() && config.probe() ? NOTE : problem.kind().label(), problem.text());
            }
        }
    }

    private void checkWorkloads(Dump dump, Network network) throws KernelException {
        List<Problem> problems = new ArrayList<>();
        NetworkCheck.subnetInUse(network, dump.links()).map(Problem::new).ifPresent(problems::add);
        problems.addAll(NetworkCheck.read(network, dump.links()).problems());
        config.cni().map(CniFiles::others).ifPresent(problems::addAll);
        problems.forEach(problem -> add(problem.isNote() ? NOTE : "workload", problem.text()));
        if (config.masquerade()) {
            try (NatTable nat = new NatTable(network.subnets(), network.overlay())) {
                nat.probe();
            } catch (KernelException e) {
                add("masquerade", e.text());
            }
        }
    }

    private void checkPort(Ipv4 nodeIp) {
        try {
            new ControlClient(config.runDir().resolve("onlink.sock")).request("GET", "/livez");
            return; // the agent uses the port
        } catch (IOException e) {
            // No agent is running.
        }
        try {
            GossipSockets.checkPort(config.bind().orElse(nodeIp), config.gossipPort());
        } catch (MembershipException e) {
            add("port", String.valueOf(e.getMessage()));
        }
    }
}
