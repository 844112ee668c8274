package io.onlink.feature.unreachable;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.ReservedSubnets;
import io.onlink.core.route.UnreachableRoutes;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.feature.Subsystem;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This class chooses the prefixes that get unreachable routes, so that their packets cannot follow the default route.
 *
 * <ul>
 *   <li>With {@code overlay-unreachable}, the overlay gets such a route.
 *   <li>Each LAN that has had a gateway gets such a route.
 *   <li>So do the subnets of the peers that the mesh expects back, unless the overlay's route covers them. The route is
 *       there before it is needed, because the tunnel may go down while no agent runs.
 *   <li>With {@code encrypt: require}, so do the subnets of all present and former peers.
 * </ul>
 *
 * <p>Only the loop's thread uses this class, but any thread may call {@link #describe}.
 */
public final class UnreachablePrefixes implements UnreachableRoutes, Subsystem {
    private static final String ADVICE =
            "packets for addresses of overlay-cidr that no known peer has follow the default"
                    + " route unencrypted; run 'onlink set overlay-unreachable=true' if only this mesh uses"
                    + " overlay-cidr, or else set it to false";

    private static final String NODE_IP = "node IP";
    private static final Logger LOG = LoggerFactory.getLogger(UnreachablePrefixes.class);

    private final Config config;
    private final TunnelSettings links;
    private final boolean required;
    private final Supplier<List<Ip>> nameServers;
    private final ListFile<Prefix> file;
    private final HostRegister register;
    private final LostLans lostLans = new LostLans();

    /** The map has the prefixes of the overlay that get no unreachable route, each with the reason. */
    private final Map<Prefix, String> exempt = new ConcurrentSkipListMap<>();

    /** Prefixes that have had a node IP get no unreachable route until a restart, so absent peers can return. */
    private final Set<Prefix> withNodes = new HashSet<>();

    private Supplier<Set<Ipv4>> resolvedSeeds = Set::of;
    private List<Prefix> ownSubnets = List.of();

    /** The known subnets are null until the kernel's routes are read for the first time. */
    private @Nullable KnownSubnets known;

    public UnreachablePrefixes(
            Config config,
            TunnelSettings links,
            StateDirectory state,
            HostRegister register,
            Supplier<List<Ip>> nameServers) {
        this.config = config;
        this.links = links;
        this.required = config.encrypt() == Config.Encrypt.REQUIRE;
        this.nameServers = nameServers;
        this.file = ListFile.subnets(state);
        this.register = register;
        if (needsAdvice()) {
            LOG.warn("{}", ADVICE);
        }
    }

    /**
     * Adds the unreachable routes for the stored subnets of peers, before any check can end the agent's start. Routes
     * that the kernel refuses are ignored here, because {@link #install} reports them later.
     */
    public static void restore(Config config, Kernel kernel) throws KernelException {
        ListFile<Prefix> stored = ListFile.subnets(StateDirectory.of(config.stateDir()));
        if (stored.last().isEmpty()) {
            return;
        }
        Dump dump = kernel.dump();
        var unused = kernel.apply(new KnownSubnets(stored.last())
                        .update(
                                PeerView.EMPTY,
                                networks(config, dump),
                                seedsAndGateways(config, dump).navigableKeySet())
                        .stream()
                        .filter(dst -> isAccepted(config, dst)
                                && !dump.table().unreachable().contains(dst))
                        .<Change>map(dst -> new Change.SetUnreachable(dst, true))
                        .toList());
    }

    private boolean needsAdvice() {
        return required && !config.isSet(Setting.OVERLAY_UNREACHABLE);
    }

    /** Sets the source of the addresses of seeds that are given by name. */
    public void resolvedSeeds(Supplier<Set<Ipv4>> seeds) {
        resolvedSeeds = seeds;
    }

    /** Sets this host's subnets, once they are chosen. */
    public void ownSubnets(List<Prefix> subnets) {
        ownSubnets = subnets;
    }

    /** Frees the stored subnets without a known owner after {@code onlink forget}, which covers all gone hosts. */
    @Override
    public void departed(Map<NodeName, Departure> hosts) {
        boolean forgotten = hosts.values().stream().anyMatch(how -> how.cause() == Departure.Cause.FORGOTTEN);
        if (forgotten && !required && known != null) {
            known.forgetLost((subnet, owner) -> owner == null && isInOverlay(subnet));
        }
    }

    @Override
    public Set<Prefix> desired(Dump dump, PeerView view) {
        List<Peer> peers = view.peers();
        NavigableMap<Ip, String> underlay = seedsAndGateways(config, dump);
        peers.forEach(peer -> underlay.put(peer.nodeIp(), NODE_IP));
        underlay.put(links.nodeIp(), NODE_IP);
        if (known == null) {
            List<Advertisement> cached = PeerCacheFile.read(config.stateDir());
            cached.forEach(peer -> underlay.put(peer.nodeIp(), NODE_IP));
            known = new KnownSubnets(earlierSubnets(dump, cached));
            for (ReservedSubnets.Reserved one : register.reserved().oldestFirst()) {
                known.wasOf(one.subnet(), one.owner());
            }
        }
        known.follow(view);
        if (!required) {
            known.forgetLost((subnet, owner) -> owner != null && !register.expects(owner));
        }
        Set<Prefix> networks = new HashSet<>(ownSubnets);
        networks.addAll(networks(config, dump));
        List<Prefix> subnets = new ArrayList<>(known.update(view, networks, underlay.navigableKeySet()));

        Set<Prefix> overlay = overlay(underlay);
        if (!required) {
            subnets.removeIf(subnet -> subnet.isWithin(overlay));
            lostLans.update(known.lost().filter(dst -> !isInOverlay(dst)), peers, dump);
        }
        file.keep(subnets);
        Set<Prefix> desired = new HashSet<>(subnets);
        desired.addAll(overlay);
        if (required && (config.overlayUnreachable() || needsAdvice())) {
            desired.addAll(withoutRoute(dump, overlay));
        }
        return desired;
    }

    @Override
    public Set<Prefix> sinks() {
        return lostLans.sinks();
    }

    /** Returns the prefixes of the overlay that get an unreachable route. */
    private Set<Prefix> overlay(NavigableMap<Ip, String> underlay) {
        if (!config.overlayUnreachable()) {
            return Set.of();
        }
        // Resolved seeds and name servers exempt only the overlay, not subnets. A name server can be behind a peer, and
        // a DNS answer must not end the protection of that peer's subnet.
        resolvedSeeds.get().forEach(address -> underlay.putIfAbsent(address, "seed"));
        nameServers.get().forEach(address -> underlay.putIfAbsent(address, "name server"));
        return config.overlay().stream()
                .filter(prefix -> !isExempt(prefix, underlay))
                .collect(Collectors.toSet());
    }

    /**
     * Returns this host's subnets that neither a link nor the overlay's route covers. If the default route led to these
     * subnets, the packet guard would accept their addresses from the uplink.
     */
    private List<Prefix> withoutRoute(Dump dump, Set<Prefix> overlay) {
        Set<Prefix> covered = new HashSet<>(overlay);
        covered.addAll(dump.networksWithout(List.of()));
        return ownSubnets.stream().filter(subnet -> !subnet.isWithin(covered)).toList();
    }

    private boolean isInOverlay(Prefix subnet) {
        return config.overlay().stream().anyMatch(prefix -> prefix.contains(subnet));
    }

    private static NavigableMap<Ip, String> seedsAndGateways(Config config, Dump dump) {
        NavigableMap<Ip, String> underlay = new TreeMap<>();
        config.seeds().forEach(seed -> seed.address().ifPresent(address -> underlay.put(address, "seed")));
        dump.gateways().forEach(address -> underlay.put(address, "default gateway"));
        return underlay;
    }

    private static Set<Prefix> networks(Config config, Dump dump) {
        return Set.copyOf(
                dump.networksWithout(List.of(config.tunnel(), config.bridge().orElse(""))));
    }

    /**
     * Returns the subnets from before the restart. Kernel routes count too, as the state directory may be lost or
     * read-only.
     */
    private List<Prefix> earlierSubnets(Dump dump, List<Advertisement> cached) {
        List<Prefix> subnets = new ArrayList<>(file.last());
        if (required) {
            cached.forEach(peer -> subnets.addAll(peer.subnets()));
            dump.table().routes().stream().filter(Route::intact).map(Route::dst).forEach(subnets::add);
        }
        dump.table().unreachable().stream()
                .filter(dst -> !isOverlay(dst) && !(dst.isSingleAddress() && Placeholder.RANGE.contains(dst)))
                .forEach(subnets::add);
        subnets.removeIf(subnet -> !isAccepted(config, subnet));
        return subnets;
    }

    private static boolean isAccepted(Config config, Prefix subnet) {
        return Stream.concat(config.overlay().stream(), config.acceptLans().stream())
                .anyMatch(prefix -> prefix.contains(subnet));
    }

    /** Returns whether a prefix is the overlay, or was before. An earlier overlay contains this host's subnet. */
    private boolean isOverlay(Prefix dst) {
        return config.overlay().contains(dst)
                || links.subnets().stream().anyMatch(own -> dst.contains(own) && !dst.equals(own));
    }

    private boolean isExempt(Prefix prefix, NavigableMap<Ip, String> underlay) {
        if (withNodes.contains(prefix)) {
            return true;
        }
        NavigableMap<Ip, String> needed = underlay.subMap(prefix.base(), true, prefix.last(), true);
        if (needed.containsValue(NODE_IP)) {
            withNodes.add(prefix);
        }
        if (needed.isEmpty()) {
            exempt.remove(prefix);
        } else if (!exempt.containsKey(prefix)) {
            String reason = prefix + " gets no unreachable route, because it contains the "
                    + needed.firstEntry().getValue() + " " + needed.firstKey()
                    + "; make overlay-cidr smaller, or run 'onlink set overlay-unreachable=false'";
            exempt.put(prefix, reason);
            LOG.warn("{}", reason);
        }
        return exempt.containsKey(prefix);
    }

    /**
     * Writes the unreachable routes at the agent's start, before the first reconcile pass.
     *
     * @throws KernelException if the kernel cannot be read, or refuses a route
     */
    public void install(Kernel kernel) throws KernelException {
        Dump dump = kernel.dump();
        for (Failure failure : kernel.apply(UnreachableRoutes.changes(
                dump, UnreachableRoutes.withPlaceholders(desired(dump, PeerView.EMPTY), dump, PeerView.EMPTY)))) {
            if (!UnreachableRoutes.isHarmless(failure)) {
                throw new KernelException(failure.toString(), failure.errno());
            }
        }
    }

    /** Clears the stored subnets when this host leaves, so that the next start adds no routes for them. */
    @Override
    public void leave(boolean clean) {
        file.keep(List.of());
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        (needsAdvice() ? Stream.of(ADVICE) : exempt.values().stream())
                .forEach(text -> to.problem(Code.OVERLAY.note(text)));
    }
}
