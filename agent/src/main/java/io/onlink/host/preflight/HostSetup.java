package io.onlink.host.preflight;

import io.onlink.base.config.Config;
import io.onlink.base.config.Seed;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.error.Privileges;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.Reconciler;
import io.onlink.core.route.plan.LinkPlan;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.AtomicFiles;
import io.onlink.core.state.FactsFile;
import io.onlink.extension.original.OriginalState;
import io.onlink.extension.underlay.NetworkCard;
import io.onlink.extension.underlay.NodeIp;
import io.onlink.extension.underlay.SeedLookup;
import io.onlink.feature.hostcheck.Coexistence;
import io.onlink.feature.hostcheck.ManagerFiles;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Links;
import io.onlink.linux.model.Route;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This class finds this host's underlay address (the node IP) and creates the IPIP tunnel before the agent joins the
 * mesh. Each kind of failure has its own error message.
 */
public final class HostSetup {
    private static final Logger LOG = LoggerFactory.getLogger(HostSetup.class);

    /** No route has this destination, so an attempt to delete such a route changes nothing. */
    private static final Prefix NOWHERE = Prefix.parse("255.255.255.255/32");

    private static final int MAX_CARDS = 8;

    private final Config config;
    private final Kernel kernel;
    private final LinuxKernel linux;
    private final OriginalState before;

    /**
     * The agent took its underlay address (node IP) from the source address of the route to this remote address. The
     * remote address is kept because a new DNS lookup may take long. It is null if the node IP is configured.
     */
    private @Nullable Ipv4 detectedBy;

    /** This field holds the existing tunnel link if its local endpoint is not this host's current underlay address. */
    private Optional<Link> stale = Optional.empty();

    /**
     * This field holds an ipip link, other than the agent's tunnel, whose local endpoint is this host's underlay
     * address. Such a link may be left over from an earlier configuration.
     */
    private Optional<Link> duplicate = Optional.empty();

    /**
     * This flag is true if the agent has yet to create or recreate its tunnel with this host's underlay address as the
     * local endpoint. The kernel refuses that while another ipip link ({@link #duplicate}) has the same local endpoint,
     * so if this flag is true and the other link cannot be deleted, the agent fails to start.
     */
    private boolean excluded;

    /** These network interfaces had this host's underlay address before the interface that has it now. */
    private List<String> cards = List.of();

    /**
     * If this host shares a public address behind NAT with other hosts, this list names the network interfaces that
     * have had this host's underlay address, the most recent first.
     */
    private List<String> latestCards = List.of();

    private boolean besideRoute;

    public HostSetup(Config config, Kernel kernel, LinuxKernel linux, OriginalState before) {
        this.config = config;
        this.kernel = kernel;
        this.linux = linux;
        this.before = before;
    }

    /**
     * Returns this host's underlay address: the configured one, or else one detected from the route to a seed
     * (bootstrap peer).
     */
    public Ipv4 nodeIp(List<Seed> seeds) throws ExitException, KernelException {
        if (config.nodeIp().isPresent()) {
            return config.nodeIp().get();
        }
        Ipv4 source = detectNodeIp(seeds);
        latestCards = NetworkCard.stored(config);
        Ipv4 nodeIp = config.sharedNat() ? onCard(source, kernel.dump()) : source;
        besideRoute = !nodeIp.equals(source);
        if (besideRoute) {
            LOG.info("a tunnel or a routing rule has that route; the node IP is {}, on the network card", nodeIp);
        }
        return nodeIp;
    }

    private Ipv4 onCard(Ipv4 source, Dump dump) throws KernelException {
        return config.sharedNat() && detectedBy != null
                ? NetworkCard.address(detectedBy, source, linux, dump, latestCards)
                : source;
    }

    /**
     * Returns whether this host's detected underlay address differs from the source address of its route to a seed
     * (bootstrap peer), as when a VPN has the default route. Such a VPN would drop packets from the underlay address.
     */
    public boolean isBesideRoute() {
        return besideRoute;
    }

    /**
     * Returns the remote address whose route was used to detect this host's underlay address (node IP), or nothing if
     * the node IP is configured.
     */
    public Optional<Ipv4> detectedBy() {
        return Optional.ofNullable(detectedBy);
    }

    /** Checks the configuration against this host's links and addresses, and returns the tunnel and bridge settings. */
    public TunnelSettings links(Ipv4 nodeIp, List<Prefix> subnets) throws ExitException, KernelException {
        TunnelSettings links = new TunnelSettings(
                config.tunnel(),
                subnets,
                nodeIp,
                config.mtu().orElse(0),
                config.bridge().orElse(""),
                config.ipForward());
        checkName("tunnel", links.tunnel(), linux);
        checkName("bridge", links.bridge(), linux);
        Dump dump = kernel.dump();
        Optional<String> problem = LinkPlan.unusable(dump, links);
        if (problem.isPresent()) {
            throw ExitException.config(problem.get());
        }
        Link underlay = LinkPlan.underlay(dump, links)
                .orElseThrow(() -> ExitException.unavailable("node-ip: " + nodeIp
                        + " is not an address of this host now; it has " + addresses(dump)
                        + (nodeIp.isPrivate() ? "" : ". If a 1:1 NAT translates it, set it as public-ip instead")));
        checkSubnets(subnets, nodeIp, underlay);
        stale = LinkPlan.stale(dump, links);
        duplicate = LinkPlan.conflicting(dump, links);
        excluded = LinkPlan.needsNodeIp(dump, links);
        return links;
    }

    /**
     * Rejects a configured link name that is an alternative name (altname) of an existing link. The kernel would
     * otherwise apply the agent's changes to that link, which may be the underlay interface.
     */
    static void checkName(String setting, String name, Links links) throws ExitException, KernelException {
        Optional<String> real = name.isEmpty() ? Optional.empty() : links.realName(name);
        if (real.isPresent() && !real.get().equals(name)) {
            throw ExitException.config(setting + ": " + name + " is an alternative name of the link " + real.get()
                    + "; choose another name");
        }
    }

    /**
     * Rejects a subnet of this host that overlaps a network of the underlay interface. A /32 or /128 address, such as
     * one that keepalived moves between hosts, does not count as a network unless it is {@code nodeIp}.
     */
    static void checkSubnets(List<Prefix> subnets, Ipv4 nodeIp, Link underlay) throws ExitException {
        for (Prefix subnet : subnets) {
            for (Link.Address address : underlay.allAddresses().toList()) {
                boolean network = address.length() < address.ip().family().bits()
                        || address.ip().equals(nodeIp);
                if (network && address.prefix().overlaps(subnet)) {
                    throw ExitException.config("subnet: " + subnet + " overlaps the underlay network "
                            + address.prefix() + " on " + underlay.name()
                            + "; choose a subnet outside it, and offer that network with the setting lan");
                }
            }
        }
    }

    /**
     * Deletes a tunnel link whose local endpoint is not {@code nodeIp}, so that the agent can create it again.
     *
     * <p>If other programs use the link, this method throws instead. The error message then shows the operator how to
     * change the endpoint in place, which the kernel allows except for tunl0.
     */
    static void deleteStale(Kernel kernel, Ipv4 nodeIp, StaleTunnel link) throws ExitException, KernelException {
        Link stale = link.link();
        String what = stale.name() + " has the node IP " + stale.local() + " instead of " + nodeIp;
        Optional<String> objection = link.objection(nodeIp);
        if (objection.isPresent()) {
            throw ExitException.unavailable("tunnel: " + what + "; " + objection.get());
        }
        delete(kernel, stale, what);
        LOG.info("{}; deleted it to create it again", what);
    }

    /**
     * Deletes a second ipip link that has the same local endpoint as the agent's tunnel, unless other programs use that
     * link. If they do, the agent continues, because packets to peers still leave through its own tunnel. However, this
     * method then throws if {@code excluded} is true, which means that the kernel does not allow both links.
     */
    static void deleteDuplicate(Kernel kernel, TunnelSettings links, StaleTunnel link, boolean excluded)
            throws ExitException, KernelException {
        Link duplicate = link.link();
        String what = duplicate.name() + " has the node IP " + links.nodeIp() + " too, and "
                + (excluded
                        ? "the kernel allows only one such ipip link"
                        : "packets from peers arrive there, not on " + links.tunnel());
        Optional<String> objection = link.objection(links.nodeIp());
        if (objection.isEmpty()) {
            delete(kernel, duplicate, what);
            LOG.info("{}; deleted it", what);
        } else if (excluded) {
            throw ExitException.unavailable("tunnel: " + what + "; " + objection.get());
        } else if (duplicate.up()) {
            LOG.warn("{}; {}", what, objection.get());
        }
    }

    private static void delete(Kernel kernel, Link link, String what) throws ExitException, KernelException {
        for (Failure failure : kernel.apply(List.of(new Change.DeleteLink(link.name())))) {
            throw ExitException.of(failure.errno(), "tunnel: " + what + ": " + failure);
        }
    }

    /** Creates the directory for the Unix socket through which the command line controls the agent. */
    public static void prepareRunDir(Path directory) throws ExitException {
        try {
            AtomicFiles.makeDirectory(directory);
        } catch (AccessDeniedException e) {
            throw noPermission(directory, Privileges.read().fileDenied());
        } catch (IOException e) {
            throw ExitException.unavailable(
                    "run-dir: cannot create " + directory + ": " + IoErrors.text(e) + "; choose another --run-dir");
        }
        Optional<String> why = Privileges.whyNotWritable(directory);
        if (why.isPresent()) {
            throw noPermission(directory, why.get());
        }
    }

    private static ExitException noPermission(Path directory, String why) {
        return new ExitException(ExitException.NO_PERMISSION, "cannot write to " + directory + ": " + why);
    }

    /**
     * Creates the tunnel link. Without it, the agent must not join the mesh, as it could not receive peers' packets.
     */
    public void setUp(Reconciler reconciler, TunnelSettings links) throws ExitException, KernelException {
        if (duplicate.isPresent()) {
            deleteDuplicate(kernel, links, StaleTunnel.of(duplicate.get(), linux, before), excluded);
        }
        if (stale.isPresent()) {
            deleteStale(kernel, links.nodeIp(), StaleTunnel.of(stale.get(), linux, before));
        }
        ReconcileResult result = reconciler.reconcile(dump -> PeerView.EMPTY, dst -> false);
        for (Change change : result.applied()) {
            LOG.info("{} (at the start)", change);
        }
        // If the additional tunnel link for IPv6 cannot be created, a host without an IPv4 subnet cannot start. A host
        // with an IPv4 subnet continues and reports the failure.
        boolean isolated = links.subnet(Family.IPV4).isEmpty()
                && result.failures().stream().anyMatch(failure -> failure.change() instanceof Change.WriteDevice);
        if (result.tunnelUp() && !isolated) {
            Link tunnel = result.dump().link(config.tunnel()).orElse(null);
            if (tunnel != null && !tunnel.kind().equals("ipip")) {
                LOG.warn(
                        "{} is of kind {}, not ipip: it gets the routes, but packets are not encapsulated"
                                + " (for tests only)",
                        tunnel.name(),
                        tunnel.kind());
            }
            if (config.guard() != Config.PacketGuard.OFF) {
                Coexistence.ipipUser(config, result.dump(), linux)
                        .ifPresent(user -> LOG.warn(
                                "{}. The packet guard drops its packets unless they come from a peer of this mesh. To use it, run 'onlink set guard=off' and filter IPIP with your own firewall",
                                user));
            }
            warnOfNetworkd(links);
            checkRights();
            return;
        }
        // Only the first failure is reported, because later failures are mostly its consequences.
        Failure first = result.failures().stream()
                .filter(failure -> !(failure.change() instanceof Change.EnableForwarding))
                .findFirst()
                .orElse(result.failures().get(0));
        throw ExitException.of(first.errno(), "cannot create the tunnel: " + first);
    }

    private static void warnOfNetworkd(TunnelSettings links) {
        for (String link : List.of(links.tunnel(), links.bridge())) {
            ManagerFiles.managing(link)
                    .ifPresent(file -> LOG.warn(
                            "{} matches {}, so systemd-networkd removes the mesh's addresses and routes when it starts; run"
                                    + " 'onlink doctor'",
                            file,
                            link));
        }
    }

    /**
     * Tests the permission to write routes, by deleting a route that does not exist. If the agent found its links
     * already set up, no earlier step of its startup has needed that permission.
     */
    private void checkRights() throws ExitException, KernelException {
        Change nothing =
                new Change.DeleteRoute(Route.plain(NOWHERE, NOWHERE.base().v4()));
        for (Failure failure : kernel.apply(List.of(nothing))) {
            throw ExitException.of(
                    failure.errno(), "cannot write routes: " + failure.errno() + ", " + failure.reason());
        }
    }

    /**
     * Stores the name of the network interface that has this host's underlay address, so that the agent can prefer that
     * interface after a restart.
     */
    public void rememberCard(FactsFile facts, Dump dump, TunnelSettings links) {
        String present = LinkPlan.underlay(dump, links).map(Link::name).orElse("");
        cards = facts.get(FactsFile.Fact.CARD).stream()
                .takeWhile(name -> !name.equals(present))
                .limit(MAX_CARDS)
                .toList();
        latestCards = Stream.concat(Stream.of(present), latestCards.stream()).toList();
        facts.keep(
                FactsFile.Fact.CARD,
                Stream.concat(cards.stream(), Stream.of(present)).toList());
    }

    /**
     * Detects this host's underlay address (node IP) again, and returns it if the agent should switch to it. The result
     * is empty if the node IP is configured or unchanged.
     *
     * <p>{@code heard} says whether another host has answered this agent. While it is false, any newly detected address
     * is returned, because the right address may have been missing at startup. Once it is true, a node IP that is still
     * on an interface is replaced only by the address of an interface that had the node IP earlier.
     */
    public Optional<Ipv4> otherNodeIp(Dump dump, TunnelSettings links, boolean heard) throws KernelException {
        Ipv4 target = detectedBy;
        boolean confirmed = heard && LinkPlan.underlay(dump, links).isPresent();
        List<Ipv4> onFormerCards = cards.stream()
                .flatMap(name -> dump.link(name).stream())
                .flatMap(link -> link.addresses().stream())
                .map(Link.Address::local)
                .toList();
        if (target == null || (confirmed && onFormerCards.isEmpty())) {
            return Optional.empty();
        }
        Optional<Ipv4> source = NodeIp.sourceFor(target, dump, linux);
        // A DHCP client takes a link-local address while it has no lease. The lease usually returns.
        if (source.isEmpty() || source.get().isLinkLocal()) {
            return Optional.empty();
        }
        Ipv4 now = onCard(source.get(), dump);
        boolean moves = !now.equals(links.nodeIp()) && (!confirmed || onFormerCards.contains(now));
        return moves ? Optional.of(now) : Optional.empty();
    }

    /**
     * Returns the source address of the route to the first seed (bootstrap peer) whose name resolves. If no name
     * resolves, the routes to the peers that the agent knew before its restart are used.
     */
    private Ipv4 detectNodeIp(List<Seed> seeds) throws ExitException, KernelException {
        Optional<SeedLookup.Found> found = SeedLookup.system().first(seeds);
        if (found.isEmpty()) {
            return nodeIpByPreviousPeers();
        }
        Ipv4 seed = found.get().address();
        detectedBy = seed;
        Dump dump = kernel.dump();
        boolean hidden = dump.table().unreachable().stream().anyMatch(dst -> dst.contains(seed));
        Ipv4 source = NodeIp.sourceFor(seed, dump, linux)
                .orElseThrow(() -> ExitException.unavailable("node-ip: cannot be detected: the route to the seed "
                        + found.get().seed()
                        + (hidden ? " is an unreachable route of the previous run" : " has no source address")
                        + "; set --node-ip"));
        LOG.info(
                "node IP {} detected by the route to the seed {}",
                source,
                found.get().seed());
        return source;
    }

    /**
     * Detects this host's underlay address from the routes to the peers stored before the restart. This needs no DNS:
     * after a power failure of a whole site, name servers reached through the mesh are unreachable until a host starts.
     */
    private Ipv4 nodeIpByPreviousPeers() throws ExitException, KernelException {
        Dump dump = kernel.dump();
        Optional<Map.Entry<Ipv4, Ipv4>> known = NodeIp.routeToPreviousPeer(config, dump, linux);
        if (config.seeds().isEmpty()) {
            return firstNodeIp(known.map(Map.Entry::getKey).orElse(NodeIp.ELSEWHERE), dump);
        }
        String none = "none of the seeds " + config.seeds() + " resolves to an IPv4 address of another host";
        Map.Entry<Ipv4, Ipv4> route = known.orElseThrow(
                () -> ExitException.unavailable("node-ip: cannot be detected: " + none + "; set --node-ip"));
        detectedBy = route.getKey();
        LOG.warn(
                "{}; node IP {} detected by the route to {}, a peer of the previous run",
                none,
                route.getValue(),
                detectedBy);
        return route.getValue();
    }

    /**
     * Returns the source address of the route to {@code target} as this host's underlay address. This method is for a
     * host without a configured seed (bootstrap peer), such as the first host of a mesh.
     */
    private Ipv4 firstNodeIp(Ipv4 target, Dump dump) throws ExitException, KernelException {
        Ipv4 source = NodeIp.sourceFor(target, dump, linux)
                .orElseThrow(() -> ExitException.config(
                        "node-ip: cannot be detected without a seed or a default route; set --node-ip"));
        detectedBy = target;
        LOG.info(
                "node IP {} detected by {}",
                source,
                target.equals(NodeIp.ELSEWHERE)
                        ? "the default route"
                        : "the route to " + target + ", a peer of the previous run");
        return source;
    }

    private static String addresses(Dump dump) {
        return dump.links().stream()
                .flatMap(link -> link.fixedAddresses().stream().map(a -> a.local() + " on " + link.name()))
                .limit(20)
                .collect(Collectors.joining(", "));
    }
}
