package io.onlink.feature.hostcheck;

import io.onlink.base.config.Config;
import io.onlink.base.config.Seed;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.route.plan.Carriers;
import io.onlink.core.route.plan.Hop;
import io.onlink.core.route.plan.ProbeResults;
import io.onlink.core.route.plan.Trial;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.route.plan.Way;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.hostcheck.firewall.BlockingRule;
import io.onlink.feature.hostcheck.firewall.Firewall;
import io.onlink.feature.hostcheck.firewall.MeshTraffic;
import io.onlink.feature.hostcheck.firewall.MeshTraffic.Device;
import io.onlink.feature.hostcheck.firewall.MeshTraffic.Remote;
import io.onlink.feature.path.probe.Forwarding;
import io.onlink.feature.path.probe.Probes;
import io.onlink.feature.workload.Network;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Outer;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the facts about this host that {@link HostCheck} judges. Changes nothing. One thread at a time. */
public final class HostWatch {
    /** Peers of one group. A check of the agent takes the next group, so that its cost does not grow with the mesh. */
    static final int GROUP = 32;

    private static final Prefix ANY = Prefix.of(Ipv4.ANY, 0);

    private static final Problem LEGACY = Code.UNJUDGED
            .note("iptables-legacy has a filter table, whose rules Onlink cannot read")
            .advise("compare 'iptables-legacy -S' with docs/firewalls.md");

    private final LinuxKernel kernel;
    private final TunnelSettings settings;
    private final Carriers carriers;
    private final int gossipPort;
    private final Optional<Ipv4> resolver;
    private final boolean dhcp;
    private final Config config;
    private final List<Prefix> overlay;
    private final boolean detectsNodeIp;
    private final HiddenRoutes hidden;

    private @Nullable Firewall firewall;

    /** Each base chain in which the last check has found a drop, with the protocol and port of the packets. */
    private final Set<List<?>> named = new HashSet<>();

    private @Nullable HostFacts last;
    private @Nullable List<Ipv4> expected;
    private List<Remote> lastRemotes = List.of();
    private String workloads = "";
    private int nextGroup;
    private Forwarding forwarding = Forwarding.UNCHECKED;

    /** The groups in which the last check found its problems. They are checked every time. */
    private Set<Integer> troubled = Set.of();

    public HostWatch(LinuxKernel kernel, TunnelSettings settings, Carriers carriers, Config config) {
        this.kernel = kernel;
        this.settings = settings;
        this.carriers = carriers;
        this.gossipPort = config.gossipPort();
        this.resolver = Optional.of(Network.RESOLVER).filter(any -> config.dns());
        this.dhcp = config.dhcp();
        this.config = config;
        this.overlay = config.hasChosenOverlay() ? config.overlay() : List.of();
        this.detectsNodeIp = config.nodeIp().isEmpty();
        this.hidden = new HiddenRoutes(kernel, config, settings.subnets());
    }

    /**
     * The problems that this host has now.
     *
     * @param paths says which peers' packets arrive
     * @param all whether to check all peers, not only those whose turn it is
     */
    public List<Problem> check(Dump dump, List<Hop> hops, ProbeResults paths, boolean all) throws KernelException {
        Firewall rules = firewall == null ? Firewall.read() : firewall.refreshed();
        firewall = rules;
        workloads = workloads(dump);
        int groups = Math.max(1, (hops.size() + GROUP - 1) / GROUP);
        int turn = nextGroup % groups;
        nextGroup = turn + 1;
        Map<Object, Problem> found = new LinkedHashMap<>();
        Set<Integer> withProblems = new HashSet<>();
        Map<Forwarding.Use, Boolean> forwarded = new HashMap<>();
        List<BlockingRule> avoided = checkPreferred(hops, rules, forwarded);
        named.clear();
        boolean cutOff = false;
        boolean shadowed = false;
        for (int group = 0; group < groups; group++) {
            if (all || group == turn || troubled.contains(group)) {
                List<Hop> some = hops.subList(group * GROUP, Math.min(hops.size(), (group + 1) * GROUP));
                HostFacts facts = facts(dump, some, paths, rules, avoided);
                facts.firewall().forEach(rule -> named.add(List.of(rule.base(), rule.outer())));
                last = facts;
                cutOff |= facts.cutsOffWorkloads();
                shadowed |= facts.shadowsWorkloads();
                for (Problem problem : HostCheck.problems(facts)) {
                    // These name the first peer that they affect.
                    boolean once = Set.of(Code.SHADOWED, Code.SHADOWED_NODE_IP, Code.SOURCE, Code.RP_FILTER)
                            .contains(problem.code());
                    if (found.putIfAbsent(once ? problem.code() : problem, problem) == null) {
                        withProblems.add(group);
                    }
                }
            }
        }
        troubled = withProblems;
        forwarding = new Forwarding(forwarded, Optional.empty(), shadowed, cutOff);
        hidden.find(dump, hops).forEach(problem -> found.put(problem, problem));
        if (ProcFiles.hasLegacyFilter()) {
            found.put(LEGACY, LEGACY);
        }
        return Stream.concat(found.values().stream(), rules.unjudged().stream().map(Code.UNJUDGED::note))
                .toList();
    }

    /** Returns a note for each chain that closes some of these ports. Call it after {@link #check}. */
    public List<Problem> closedPorts(Dump dump, List<MeshTraffic.Port> ports) throws KernelException {
        // The tunnel may not exist yet, but its name is known.
        Device tunnel =
                new Device(settings.tunnel(), kernel.index(settings.tunnel()).orElse(0));
        List<Remote> peers = new ArrayList<>(List.of(new Remote(ANY, ANY, tunnel, List.of(), List.of())));
        for (Family family : Family.values()) {
            lastRemotes.stream()
                    .filter(peer ->
                            peer.subnet().family() == family && !peer.nic().equals(Device.UNKNOWN))
                    .findFirst()
                    .ifPresent(peers::add);
        }
        MeshTraffic traffic = new MeshTraffic(
                device(UnderlayRoutes.nicOfNodeIp(dump, settings)),
                Device.UNKNOWN,
                settings.nodeIp(),
                gossipPort,
                settings.firstSubnets(),
                peers);
        List<BlockingRule> closed = Objects.requireNonNull(firewall).closing(traffic, ports).stream()
                .filter(rule -> !named.contains(List.of(rule.base(), rule.outer())))
                .toList();
        return FirewallAdvice.closedPorts(closed, ports, Objects.requireNonNull(last));
    }

    /** As of the last {@link #check}. */
    public Forwarding forwarding() {
        return forwarding;
    }

    /** Judges each carrier above the tunnel by its first peer, and returns the rules because of which one is avoided. */
    private List<BlockingRule> checkPreferred(List<Hop> hops, Firewall rules, Map<Forwarding.Use, Boolean> forwarded)
            throws KernelException {
        List<BlockingRule> avoided = new ArrayList<>();
        for (Hop hop : hops) {
            for (Way way : hop.preferred()) {
                Forwarding.Use use =
                        new Forwarding.Use(hop.family(), way.carrier().format().id());
                if (!forwarded.containsKey(use)) {
                    List<BlockingRule> drops = forwardDrops(hop, way, rules);
                    boolean worse = !drops.isEmpty()
                            && forwardDrops(hop, hop.base(), rules).isEmpty();
                    avoided.addAll(worse ? drops : List.of());
                    forwarded.put(use, !worse && (forwards(hop, way) || !forwards(hop, hop.base())));
                }
            }
        }
        return avoided;
    }

    private boolean forwards(Hop hop, Way way) {
        return hop.family() != Family.IPV4
                || ProcFiles.read("conf/" + way.via().linkOr(settings.tunnel()) + "/forwarding")
                                .orElse(1)
                        != 0;
    }

    private List<BlockingRule> forwardDrops(Hop hop, Way way, Firewall rules) throws KernelException {
        Remote peer = new Remote(
                ANY, hop.peer().subnets().get(0), device(way.via().linkOr(settings.tunnel())), List.of(), List.of());
        MeshTraffic traffic = new MeshTraffic(
                Device.UNKNOWN,
                device(workloads),
                settings.nodeIp(),
                gossipPort,
                settings.firstSubnets(),
                List.of(peer));
        return rules.blocking(traffic).stream()
                .filter(rule -> rule.dropsAllWorkloads() && counts(rule))
                .toList();
    }

    private HostFacts facts(Dump dump, List<Hop> hops, ProbeResults paths, Firewall rules, List<BlockingRule> avoided)
            throws KernelException {
        UnderlayRoutes routes = new UnderlayRoutes(kernel, settings, dump);
        Set<Outer> inUse = new HashSet<>();
        Map<String, Device> devices = new HashMap<>();
        List<Remote> remotes = new ArrayList<>();
        for (Hop hop : hops) {
            inUse.addAll(hop.way().outers());
            fallback(hop, paths).forEach(inUse::add);
            Device through = device(hop.way().via().linkOr(settings.tunnel()), devices);
            remotes.add(remote(hop, through, device(routes.linkTo(hop), devices), paths));
        }
        if (hops.isEmpty()) {
            List<Outer> outers = carriers.outers(config.encryptsAllPairs(settings.nodeIp()));
            inUse.addAll(outers);
            Device tunnel = device(settings.tunnel());
            remotes.add(new Remote(ANY, ANY, tunnel, outers, List.of()));
            for (Ipv4 host : expected()) {
                Device nic = device(routes.linkTo(host), devices);
                remotes.add(new Remote(Prefix.of(host, 32), ANY, tunnel, outers, List.of(), List.of(), nic));
            }
        } else {
            expected = null;
        }
        lastRemotes = remotes;
        MeshTraffic traffic = new MeshTraffic(
                device(UnderlayRoutes.nicOfNodeIp(dump, settings)),
                device(workloads),
                settings.nodeIp(),
                gossipPort,
                settings.firstSubnets(),
                remotes,
                resolver,
                dhcp);
        return new HostFacts(
                settings.tunnel(),
                routes.underlay(),
                settings.nodeIp(),
                workloads,
                settings.bridge(),
                notForwarding(),
                routes.detours(),
                routes.wrongSources(),
                new Shadows(kernel, settings, workloads).find(dump, hops),
                overlay,
                rules.blocking(traffic).stream().filter(this::counts).toList(),
                avoided,
                inUse,
                ProcFiles.trackedPercent().orElse(0),
                dump.links().stream()
                        .flatMap(link -> link.fixedAddresses().stream())
                        .map(Link.Address::local)
                        .collect(Collectors.toSet()),
                detectsNodeIp);
    }

    /** Returns the last peers and the seeds. What drops their packets may be the reason why this host has no peers. */
    private List<Ipv4> expected() {
        if (expected == null) {
            Stream<Ipv4> last =
                    PeerCacheFile.readIfAllowed(config.stateDir()).stream().map(Advertisement::nodeIp);
            Stream<Ipv4> seeds =
                    config.seeds().stream().map(Seed::host).filter(Ip::isMeant).map(Ipv4::parse);
            expected = Stream.concat(last, seeds)
                    .filter(host -> !host.equals(settings.nodeIp()) && !host.isLoopback())
                    .distinct()
                    .limit(GROUP)
                    .toList();
        }
        return expected;
    }

    /** The agent's forward rules overcome the policy of iptables, even if they are not written yet. They may not cover direct routes. */
    private boolean counts(BlockingRule rule) {
        return !rule.isForwardPolicy()
                || isDirect(rule)
                || !(config.forwardRulesAlways()
                        || (config.forwardRules() && firewall != null && firewall.hasDocker()));
    }

    private boolean isDirect(BlockingRule rule) {
        return !rule.link().isEmpty()
                && !rule.link().equals(settings.tunnel())
                && !rule.link().startsWith(io.onlink.linux.model.Device.PREFIX);
    }

    private Remote remote(Hop hop, Device link, Device nic, ProbeResults paths) {
        List<Outer> outers = Stream.concat(
                        hop.wanted().stream().flatMap(way -> way.outers().stream()), fallback(hop, paths))
                .distinct()
                .toList();
        Trial probes = paths.inUse(hop.peer().name(), hop.family());
        return new Remote(
                hop.peer().nat().there().isPresent() ? ANY : Prefix.of(hop.way().endpoint(), 32),
                hop.peer().subnets().get(0),
                link,
                outers,
                hop.way().outers().stream()
                        .filter(outer -> probes.passes() && (hop.encrypted() || !outer.equals(Outer.ESP)))
                        .toList(),
                probes == Trial.FAILS ? List.of(new MeshTraffic.Port(Probes.PORT, false, true)) : List.of(),
                nic);
    }

    /** A path that fails depends on the fallbacks that both hosts offer. Those inside ESP do not help. */
    private Stream<Outer> fallback(Hop hop, ProbeResults paths) {
        boolean fails = paths.inUse(hop.peer().name(), hop.family()) == Trial.FAILS;
        boolean plain = !hop.encrypted() && !hop.way().esp();
        return carriers.list().stream()
                .filter(one -> fails
                        && (plain || one.wireGuard().isPresent())
                        && one.isFallback()
                        && hop.peer().features().containsAll(one.features()))
                .flatMap(one -> one.format().outer().stream());
    }

    /** Only the families of this node's subnets need to be forwarded. A link that does not exist yet will follow the rest. */
    private List<String> notForwarding() {
        boolean all = ProcFiles.read("ip_forward").orElse(1) != 0;
        Stream<String> ipv4 = Stream.of(settings.tunnel(), settings.bridge())
                .filter(link -> !link.isEmpty() && settings.subnet(Family.IPV4).isPresent())
                .map(link -> "conf/" + link + "/forwarding")
                .filter(path -> ProcFiles.read(path).orElse(all ? 1 : 0) == 0)
                .map(path -> all ? path : "ip_forward");
        Stream<String> ipv6 = settings.subnet(Family.IPV6).stream()
                .map(subnet -> HostFacts.IPV6_FORWARDING)
                .filter(path -> ProcFiles.read(path).orElse(1) == 0);
        return Stream.concat(ipv4.distinct(), ipv6).toList();
    }

    /** The link with this node's subnet: the configured bridge, or one that another program manages. */
    private String workloads(Dump dump) {
        return !settings.bridge().isEmpty()
                ? settings.bridge()
                : dump.links().stream()
                        .filter(link -> link.tunnel().equals(Link.Tunnel.NONE)
                                && !link.name().equals(settings.tunnel()))
                        .filter(link ->
                                link.networks().anyMatch(network -> network.isWithin(Set.copyOf(settings.subnets()))))
                        .map(Link::name)
                        .findFirst()
                        .orElse("");
    }

    private Device device(String link, Map<String, Device> known) throws KernelException {
        Device device = known.containsKey(link) ? known.get(link) : device(link);
        known.put(link, device);
        return device;
    }

    private Device device(String link) throws KernelException {
        OptionalInt index = link.isEmpty() || link.equals("lo") ? OptionalInt.empty() : kernel.index(link);
        return index.isPresent() ? new Device(link, index.getAsInt()) : Device.UNKNOWN;
    }
}
