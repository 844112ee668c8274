package io.onlink.feature.unreachable;

import io.onlink.base.config.Config;
import io.onlink.base.config.Defaults;
import io.onlink.base.config.Setting;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.ReservedSubnets;
import io.onlink.core.route.UnreachableRoutes;
import io.onlink.core.route.plan.TunnelSettings;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.FactsFile.Fact;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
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
 * This class chooses the prefixes that get a kernel route of type "unreachable", so that packets to them cannot follow
 * the default route.
 *
 * <ul>
 *   <li>With the setting {@code overlay-unreachable}, the mesh's whole address range (the overlay) gets such a route.
 *   <li>Each LAN that this host has routed through a peer gets such a route.
 *   <li>So do the subnets of all peers that this host routes to or has routed to. The route is added while the tunnel
 *       still works, because the tunnel may go down while no agent runs. Unless encryption is required, the
 *       overlay's route stands for the subnets that it covers.
 * </ul>
 *
 * <p>Only the thread of the agent's main loop uses this class, but any thread may call {@link #describe}.
 */
public final class UnreachablePrefixes implements UnreachableRoutes, Subsystem {
    private static final String NODE_IP = "node IP";
    private static final Logger LOG = LoggerFactory.getLogger(UnreachablePrefixes.class);

    private final Config config;
    private final Supplier<Config.Encrypt> encrypt;
    private final TunnelSettings links;
    private final Supplier<List<Ip>> nameServers;
    private final ListFile<Prefix> file;
    private final FactsFile facts;
    private final HostRegister register;
    private final LostLans lostLans = new LostLans();

    /**
     * The setting {@code overlay-unreachable} gives each prefix of the mesh's address range a route of type
     * "unreachable", unless the prefix contains an address that must stay reachable without the mesh. This map has the
     * prefixes that contain such an address, each with an explanation for the user.
     */
    private final Map<Prefix, String> exempt = new ConcurrentSkipListMap<>();

    /**
     * These prefixes of the mesh's address range have contained a host's underlay address. They get no route of type
     * "unreachable" until the agent restarts, because such a route would keep that host from reconnecting.
     */
    private final Set<Prefix> withNodes = new HashSet<>();

    /** Whether the settings or a pair have required encryption during this run, or {@code auto} has a public pair. */
    private boolean required;

    private Config.@Nullable Encrypt followed;

    private Supplier<Set<Ipv4>> resolvedSeeds = Set::of;
    private List<Prefix> ownSubnets = List.of();
    private List<Prefix> peerSubnets = List.of();

    /** This field remembers the subnets of present and former peers. It is null until {@link #desired} first runs. */
    private @Nullable KnownSubnets known;

    public UnreachablePrefixes(
            Supplier<Config> settings,
            TunnelSettings links,
            FactsFile facts,
            HostRegister register,
            Supplier<List<Ip>> nameServers) {
        this.config = settings.get();
        this.encrypt = () -> settings.get().encrypt();
        this.links = links;

        this.nameServers = nameServers;
        this.file = ListFile.subnets(facts.directory());
        this.facts = facts;
        this.register = register;
        followSetting();
    }

    /** The setting {@code encrypt} can change while the agent runs. */
    private void followSetting() {
        Config.Encrypt now = encrypt.get();
        if (now == followed) {
            return;
        }
        followed = now;
        required |= now == Config.Encrypt.REQUIRE;
        // The peers may have been off since this host came from 0.8.0, or from another value of the setting.
        boolean knowsPublicHost = register.members().stream()
                .anyMatch(host ->
                        links.nodeIp().crossesInternet() || host.node().nodeIp().crossesInternet());
        if (now == Config.Encrypt.AUTO
                && (knowsPublicHost || !facts.get(Fact.HAD_PUBLIC_PAIR).isEmpty())) {
            notePublicPair();
        }
    }

    private void notePublicPair() {
        required = true;
        facts.keepAndRetry(Fact.HAD_PUBLIC_PAIR, List.of("true"));
    }

    /**
     * Adds routes of type "unreachable" for the peer subnets in the state directory, before a failed startup check can
     * stop the agent. Routes that the kernel refuses are ignored here, because {@link #install} reports them later.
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

    /** Returns the prefixes of the mesh's address range to which an agent will add a route of type "unreachable". */
    public static Set<Prefix> expected(Config config, Dump dump, Ipv4 nodeIp, List<Ip> nameServers) {
        Set<Ip> needed = new HashSet<>(seedsAndGateways(config, dump).keySet());
        needed.add(nodeIp);
        needed.addAll(nameServers);
        PeerCacheFile.read(config.stateDir()).forEach(advert -> needed.add(advert.nodeIp()));
        return config.overlay().stream()
                .filter(prefix -> config.overlayUnreachable() && needed.stream().noneMatch(prefix::contains))
                .collect(Collectors.toSet());
    }

    /** Sets the supplier of the resolved addresses of the seeds (bootstrap peers) that are configured by DNS name. */
    public void resolvedSeeds(Supplier<Set<Ipv4>> seeds) {
        resolvedSeeds = seeds;
    }

    public void ownSubnets(List<Prefix> subnets) {
        ownSubnets = subnets;
    }

    @Override
    public Set<Prefix> desired(Dump dump, PeerView view) {
        List<Peer> peers = view.peers();
        followSetting();
        boolean auto = followed == Config.Encrypt.AUTO;
        if (peers.stream().anyMatch(peer -> peer.isPublic() && (auto || peer.requiresEncryption()))) {
            notePublicPair();
        }
        required = required || peers.stream().anyMatch(Peer::requiresEncryption);
        NavigableMap<Ip, String> underlay = seedsAndGateways(config, dump);
        peers.forEach(peer -> underlay.put(peer.nodeIp(), NODE_IP));
        underlay.put(links.nodeIp(), NODE_IP);
        if (known == null) {
            List<Advertisement> cached = PeerCacheFile.read(config.stateDir());
            cached.forEach(advert -> underlay.put(advert.nodeIp(), NODE_IP));
            known = new KnownSubnets(earlierSubnets(dump, cached));
            for (ReservedSubnets.Reserved one : register.reserved().oldestFirst()) {
                known.wasOf(one.subnet(), one.owner());
            }
        }
        known.follow(view);
        Set<Prefix> networks = new HashSet<>(ownSubnets);
        networks.addAll(networks(config, dump));
        List<Prefix> subnets = new ArrayList<>(known.update(view, networks, underlay.navigableKeySet()));

        peerSubnets = List.copyOf(subnets);

        Set<Prefix> overlay = overlay(underlay);
        if (!required) {
            subnets.removeIf(subnet -> subnet.isWithin(overlay));
        }
        lostLans.update(required ? Stream.empty() : known.lost().filter(dst -> !isInOverlay(dst)), peers, dump);
        // Outside the overlay's route, only this file keeps plain text off the default route after a power failure.
        if (required && !subnets.stream().allMatch(subnet -> subnet.isWithin(overlay))) {
            file.keepNow(subnets);
        } else {
            file.keep(subnets);
        }
        Set<Prefix> desired = new HashSet<>(subnets);
        desired.addAll(overlay);
        if (required && (config.overlayUnreachable() || !config.isSet(Setting.OVERLAY_UNREACHABLE))) {
            desired.addAll(withoutRoute(dump, overlay));
        }
        if (required) {
            config.lans().stream()
                    .flatMap(lan -> networksOf(lan, dump))
                    .filter(network -> peers.stream()
                            .flatMap(peer -> peer.lanRoutes().stream())
                            .noneMatch(route -> route.contains(network)))
                    .filter(network -> underlay.subMap(network.base(), true, network.last(), true)
                            .isEmpty())
                    .forEach(desired::add);
        }
        return desired;
    }

    /**
     * Returns the connected networks in a LAN that this host offers, or the last ones if it has none. When their link
     * goes down, the decrypted packets of peers must not take the default route. The rest of the LAN may need it.
     */
    private static Stream<Prefix> networksOf(Prefix lan, Dump dump) {
        Stream<Prefix> connected = dump.links().stream().flatMap(Link::networks);
        return Stream.concat(connected, dump.isAttachedTo(lan) ? Stream.of() : dump.table().unreachable().stream())
                .filter(lan::overlaps);
    }

    @Override
    public boolean outlastLeave() {
        followSetting();
        return required;
    }

    @Override
    public Set<Prefix> sinks() {
        return lostLans.sinks();
    }

    /**
     * Returns the prefixes of the mesh's address range that get a route of type "unreachable". A prefix gets none if it
     * contains an address that must stay reachable without the mesh; {@code underlay} maps each such address to a
     * description, such as "default gateway".
     */
    private Set<Prefix> overlay(NavigableMap<Ip, String> underlay) {
        if (!config.overlayUnreachable()) {
            return Set.of();
        }
        // A prefix of the mesh's address range gets no "unreachable" route if it contains a name server or a seed
        // (bootstrap peer) found by DNS. These addresses enter the map "underlay" only here, after desired() has passed
        // its keys to KnownSubnets.update(). A peer's subnet that contains one must still get its "unreachable" route:
        // a name server in a peer's subnet is reached through the mesh, and DNS answers are not trusted.
        resolvedSeeds.get().forEach(address -> underlay.putIfAbsent(address, "seed"));
        nameServers.get().forEach(address -> underlay.putIfAbsent(address, "name server"));
        return config.overlay().stream()
                .filter(prefix -> !isExempt(prefix, underlay))
                .collect(Collectors.toSet());
    }

    /**
     * Returns this host's subnets that are neither in a connected network nor in a prefix of {@code overlay}. The
     * caller gives them routes of type "unreachable". Otherwise the default route would cover them, and packets from
     * the uplink with source addresses in them would pass the reverse path check of the agent's packet filter.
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
     * Returns the peer subnets that the agent knew before its restart. They are also read from the kernel's routes,
     * because the state directory may be lost or read-only.
     */
    private List<Prefix> earlierSubnets(Dump dump, List<Advertisement> cached) {
        List<Prefix> subnets = new ArrayList<>(file.last());
        if (required) {
            cached.forEach(advert -> subnets.addAll(advert.subnets()));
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

    /**
     * Returns whether {@code dst} is or was configured as a prefix of the mesh's address range. Any prefix that
     * contains a subnet of this host and is larger than that subnet is assumed to have been configured earlier.
     */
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
     * Writes the routes of type "unreachable" to the kernel at the agent's start, before its main loop runs.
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

    /** Clears the stored peer subnets when this host leaves the mesh, unless their routes have to stay. */
    @Override
    public void leave(boolean clean) {
        if (!required) {
            file.keep(List.of());
        } else if (known != null) {
            // No pass may have stored them since encryption became required.
            file.keepNow(peerSubnets);
        }
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        exempt.values().forEach(text -> to.problem(Code.OVERLAY.note(text)));
        if (!config.hasChosenOverlay() && !config.overlay().equals(Defaults.rangesAround(config.subnets()))) {
            to.problem(Code.OVERLAY
                    .note("the subnets of this mesh lie in several ranges, so a new host would refuse some of them")
                    .run("run on all hosts", "onlink set overlay-cidr=" + config.text(Setting.OVERLAY_CIDR)));
        }
    }
}
