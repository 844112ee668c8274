package io.onlink.host;

import io.onlink.host.restore.OriginalState;
import io.onlink.inet.Family;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.LegacyIptables;
import io.onlink.linux.firewall.BlockingRule;
import io.onlink.linux.firewall.Firewall;
import io.onlink.linux.firewall.MeshTraffic;
import io.onlink.linux.firewall.MeshTraffic.Device;
import io.onlink.linux.firewall.MeshTraffic.Remote;
import io.onlink.linux.rtnetlink.LinuxKernel;
import io.onlink.linux.rtnetlink.ProcFiles;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.route.Change;
import io.onlink.route.Failure;
import io.onlink.route.KernelException;
import io.onlink.route.Link;
import io.onlink.route.LinkPlan;
import io.onlink.route.ReconcileResult;
import io.onlink.route.TunnelSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Checks this host after each reconcile pass, and logs what drops packets of the mesh. It also enables forwarding on
 * the tunnel and the bridge, if the settings say so.
 */
public final class HostWatch {
    /** Number of peers whose routes are looked up in a check. */
    private static final int MAX_LOOKUPS = 16;

    private static final long MIN_INTERVAL = TimeUnit.SECONDS.toNanos(1);

    private static final Logger LOG = LoggerFactory.getLogger(HostWatch.class);

    private final LinuxKernel kernel;
    private final TunnelSettings settings;
    private final int gossipPort;
    private final OriginalState original;
    private final LongConsumer checkLater;

    private boolean checked;
    private long checkedAt;
    private long extraInterval;
    private long scheduledAt;
    private boolean unreadable;

    /** As last read. They count until the firewall can be read again. */
    private List<BlockingRule> firewall = List.of();

    private volatile List<HostProblem> problems = List.of();

    /**
     * A watch over this host.
     *
     * @param checkLater must call {@link #check} again after that many nanoseconds
     */
    public HostWatch(
            LinuxKernel kernel,
            TunnelSettings settings,
            int gossipPort,
            OriginalState original,
            LongConsumer checkLater) {
        this.kernel = kernel;
        this.settings = settings;
        this.gossipPort = gossipPort;
        this.original = original;
        this.checkLater = checkLater;
    }

    /**
     * Enables forwarding and checks the host. If the last check was less than a second ago, the next one is scheduled.
     *
     * @param result of the last pass
     * @param heard peers whose packets arrive through the tunnel
     * @param now nanoseconds of a monotonic clock
     */
    public void check(ReconcileResult result, Set<NodeName> heard, long now) {

        long wait = checkedAt + MIN_INTERVAL + extraInterval - now;
        if (checked && wait > 0) {
            if (now - scheduledAt >= 0) {
                scheduledAt = now + wait;
                checkLater.accept(wait);
            }
            return;
        }
        checked = true;
        scheduledAt = now;
        checkedAt = now;
        List<HostProblem> found = problems(result, heard);
        List<HostProblem> known = problems;
        found.stream()
                .filter(problem -> !known.contains(problem))
                .forEach(problem ->
                        LOG.atLevel(problem.isNote() ? Level.INFO : Level.WARN).log("host: {}", problem.text()));
        known.stream()
                .filter(problem -> !found.contains(problem))
                .forEach(problem -> LOG.info("host: solved: {}", problem.text()));
        problems = found;
    }

    /** Adds this many nanoseconds to the least time between two checks. */
    public void slowDown(long nanos) {
        extraInterval = nanos;
    }

    /** The problems that this host has now. Changes nothing. */
    public List<HostProblem> problems(ReconcileResult result, Set<NodeName> heard) {
        return HostCheck.problems(facts(result, heard));
    }

    /** Number of problems by label; thread-safe. */
    public Map<String, Integer> counts() {
        Map<String, Integer> counts = new HashMap<>();
        problems.stream()
                .filter(problem -> !problem.isNote())
                .forEach(problem -> counts.merge(problem.kind().label(), 1, Integer::sum));
        return counts;
    }

    /** The lines for {@code onlink status}, one for each problem; thread-safe. */
    public String text() {
        StringBuilder text = new StringBuilder();
        problems.forEach(
                problem -> text.append("host    ").append(problem.text()).append('\n'));
        return text.toString();
    }

    /** Only the families of this node's subnets need to be forwarded. */
    private Map<String, Integer> forwarding() {
        Map<String, Integer> forwarding = new HashMap<>();
        for (String link : List.of(settings.tunnel(), settings.bridge())) {
            if (!link.isEmpty() && settings.subnet(Family.IPV4).isPresent()) {
                ProcFiles.read("conf/" + link + "/forwarding").ifPresent(value -> forwarding.put(link, value));
            }
        }
        if (settings.subnet(Family.IPV6).isPresent()) {
            ProcFiles.read(HostFacts.IPV6_FORWARDING)
                    .ifPresent(value -> forwarding.put(HostFacts.IPV6_FORWARDING, value));
        }
        return forwarding;
    }

    private HostFacts facts(ReconcileResult result, Set<NodeName> heard) {
        String underlay =
                LinkPlan.underlay(result.dump(), settings).map(Link::name).orElse("");
        int filter = underlay.isEmpty()
                ? 0
                : HostCheck.effectiveFilter(
                        ProcFiles.read("conf/all/rp_filter").orElse(0),
                        ProcFiles.read("conf/" + underlay + "/rp_filter").orElse(0));
        Map<Ipv4, String> detours = new HashMap<>();
        Map<Ipv4, Ipv4> sources = new HashMap<>();
        Map<Prefix, String> shadowed = new HashMap<>();
        try {
            if (filter == HostCheck.STRICT) {
                detours.putAll(detours(result, underlay));
            }
            sources.putAll(sources(result));
            shadowed.putAll(shadowed(result));
            firewall = Firewall.read().blocking(traffic(result, underlay, heard));
            unreadable = false;
        } catch (KernelException e) {
            if (!unreadable) {
                LOG.info("cannot read this host's routes or firewall: {}", e.text());
            }
            unreadable = true;
        }
        return new HostFacts(
                settings.tunnel(),
                underlay,
                forwarding(),
                filter,
                detours,
                sources,
                shadowed,
                firewall,
                LegacyIptables.drops(),
                ProcFiles.trackedPercent().orElse(0),
                result.dump().links().stream()
                        .flatMap(link -> link.fixedAddresses().stream())
                        .map(Link.Address::local)
                        .collect(Collectors.toSet()));
    }

    private MeshTraffic traffic(ReconcileResult result, String underlay, Set<NodeName> heard) throws KernelException {
        List<Remote> peers = new ArrayList<>();
        Set<String> links = new HashSet<>();
        for (Peer peer : result.view().peers().stream().limit(MAX_LOOKUPS).toList()) {
            for (Prefix subnet : firstOfEachFamily(peer.subnets())) {
                Device link = device(
                        routeLink(result, subnet).orElse(subnet.family() == Family.IPV4 ? settings.tunnel() : ""));
                peers.add(new Remote(Prefix.of(peer.nodeIp(), 32), subnet, link, heard.contains(peer.name())));
            }
            links.add(kernel.linkTo(peer.nodeIp()).orElse(""));
        }
        if (links.isEmpty()) {
            links.add(underlay);
        }
        // The node IP may be on lo, and peers may be behind different links.
        Device outer = links.size() == 1 ? device(links.iterator().next()) : Device.UNKNOWN;
        return new MeshTraffic(
                outer,
                device(settings.tunnel()),
                device(workloads()),
                settings.nodeIp(),
                gossipPort,
                settings.firstSubnets(),
                peers);
    }

    private static List<Prefix> firstOfEachFamily(List<Prefix> subnets) {
        return Stream.of(Family.values())
                .flatMap(family -> family.among(subnets).stream().limit(1))
                .toList();
    }

    /** The link of our route to a subnet; empty if there is no such route. */
    private Optional<String> routeLink(ReconcileResult result, Prefix subnet) {
        return Stream.concat(result.desired().routes().stream(), result.dump().table().routes().stream())
                .filter(route -> route.dst().equals(subnet))
                .findFirst()
                .map(route -> route.via().linkOr(settings.tunnel()));
    }

    /** The link with this node's subnet: the configured bridge, or one that another program manages. */
    private String workloads() throws KernelException {
        if (!settings.bridge().isEmpty()) {
            return settings.bridge();
        }
        return settings.subnet().last() instanceof Ipv4 last
                ? kernel.connectedLink(new Ipv4(last.bits() - 1)).orElse("")
                : "";
    }

    private Device device(String link) throws KernelException {
        OptionalInt index = link.isEmpty() || link.equals("lo") ? OptionalInt.empty() : kernel.index(link);
        return index.isPresent() ? new Device(link, index.getAsInt()) : Device.UNKNOWN;
    }

    private Map<Ipv4, String> detours(ReconcileResult result, String underlay) throws KernelException {
        Map<Ipv4, String> detours = new HashMap<>();
        for (Peer peer : result.view().peers().stream().limit(MAX_LOOKUPS).toList()) {
            kernel.linkTo(peer.nodeIp())
                    .filter(link -> !link.equals(underlay))
                    .ifPresent(link -> detours.put(peer.nodeIp(), link));
        }
        return detours;
    }

    /** Asks the kernel, because all routing tables and rules count. Refused routes are reported elsewhere. */
    private Map<Prefix, String> shadowed(ReconcileResult result) throws KernelException {
        Map<Prefix, String> shadowed = new HashMap<>();
        if (!result.tunnelUp()) {
            return shadowed;
        }
        Set<Prefix> refused = refusedRoutes(result);
        List<Prefix> routed = result.view().peers().stream()
                .flatMap(peer -> firstOfEachFamily(peer.subnets()).stream())
                .filter(subnet -> !refused.contains(subnet))
                .limit(MAX_LOOKUPS)
                .toList();
        for (Prefix subnet : routed) {
            Optional<String> ours = routeLink(result, subnet);
            kernel.linkTo(subnet.base())
                    .filter(link -> ours.isPresent() && !link.equals(ours.get()))
                    .ifPresent(link -> shadowed.put(subnet, link));
        }
        return shadowed;
    }

    private static Set<Prefix> refusedRoutes(ReconcileResult result) {
        Set<Prefix> subnets = new HashSet<>();
        for (Failure failure : result.failures()) {
            if (failure.change() instanceof Change.AddRoute add) {
                subnets.add(add.route().dst());
            }
        }
        return subnets;
    }

    /** If the tunnel has no local address, as tunl0, the route to the peer determines the source of outer packets. */
    private Map<Ipv4, Ipv4> sources(ReconcileResult result) throws KernelException {
        Map<Ipv4, Ipv4> sources = new HashMap<>();
        boolean fixed = result.dump()
                .link(settings.tunnel())
                .filter(link -> !link.local().equals(Ipv4.ANY))
                .isPresent();
        if (fixed) {
            return sources;
        }
        for (Peer peer : result.view().peers().stream().limit(MAX_LOOKUPS).toList()) {
            kernel.sourceFor(peer.nodeIp())
                    .filter(source -> !source.equals(settings.nodeIp()))
                    .ifPresent(source -> sources.put(peer.nodeIp(), source));
        }
        return sources;
    }
}
