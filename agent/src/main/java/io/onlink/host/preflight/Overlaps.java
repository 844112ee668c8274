package io.onlink.host.preflight;

import static io.onlink.host.preflight.UsedNetworks.single;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Peer;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.unreachable.NameServers;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What this host uses inside the overlay besides the mesh: routes, addresses, name servers and the other ends of TCP
 * connections. {@code init}, {@code join}, {@code set}, {@code doctor} and the agent all judge by this reading.
 */
public final class Overlaps {
    private static final int MAX_PROBLEMS = 4;

    private final Config config;
    private final Path root;

    /** The networks that belonged to the mesh before this reading, or to an IPIP mesh that Onlink takes over. */
    private final Set<Prefix> mesh = new HashSet<>();

    private final Set<Ip> nameServers = new HashSet<>();

    /** The name servers, and the hosts outside the mesh with which this host has a connection. */
    private final NavigableSet<Ip> addresses = new TreeSet<>();

    /** Other programs' routes within the overlay, and this host's addresses there. */
    private final Set<Prefix> routes;

    /** A network or a single address within one prefix of the overlay. */
    public record Overlap(Prefix overlay, Prefix used, boolean isConnection) {}

    /** Reads this host, for a command. */
    public static Overlaps read(Config config, LinuxKernel kernel) throws KernelException {
        return new Overlaps(config, kernel, Path.of("/"), true);
    }

    /** Returns {@link #all} of this host. */
    public static List<Overlap> of(Config config) throws ExitException {
        try (LinuxKernel kernel = LinuxKernel.open(config.tunnel())) {
            return read(config, kernel).all();
        } catch (KernelException e) {
            throw ExitException.of(e.errno(), e.text());
        }
    }

    /**
     * Returns what {@code join} refuses, because the mesh would or could cut it off. An overlay around a seed contains
     * other networks on purpose, and so does the default range around a fixed subnet.
     */
    public static List<Overlap> endangered(Config config) throws ExitException {
        if (!config.hasChosenOverlay()) {
            return List.of();
        }
        return of(config).stream()
                .filter(one -> config.seeds().stream()
                        .flatMap(seed -> seed.address().stream())
                        .noneMatch(one.overlay::contains))
                .filter(one -> !one.isConnection || config.overlayUnreachable())
                .toList();
    }

    /**
     * Reads the host whose root directory this is.
     *
     * @param allRoutes false keeps only the routes that {@link #hidden} needs, and usually reads none
     */
    Overlaps(Config config, LinuxKernel kernel, Path root, boolean allRoutes) throws KernelException {
        this.config = config;
        this.root = root;
        Set<Prefix> overlay = Set.copyOf(config.overlay());
        Dump dump = kernel.dump();
        mesh.addAll(NodeStateFile.subnetsIn(config.stateDir()));
        dump.table().all().forEach(route -> mesh.add(route.dst()));
        dump.table().unreachable().stream()
                .filter(dst -> dst.isWithin(overlay) && !overlay.contains(dst))
                .forEach(mesh::add);
        dump.links().stream()
                .filter(link -> link.name().equals(config.tunnel())
                        || link.name().equals(config.bridge().orElse(""))
                        || link.tunnel().device().isPresent())
                .flatMap(Link::allAddresses)
                .forEach(address -> mesh.add(address.prefix()));
        kernel.foreignTunnelRoutes(config.overlay()).forEach(route -> mesh.add(route.dst()));

        nameServers.addAll(NameServers.of(root));
        nameServers.removeIf(server -> !single(server).isWithin(overlay));
        addresses.addAll(nameServers);
        // A connection from an address of the mesh leads to a peer, even if that peer has lost its routes.
        UsedNetworks.connections(root, overlay).stream()
                .filter(one -> one.established() && !isOwn(single(one.local())))
                .filter(one -> !single(one.remote()).isWithin(mesh))
                .forEach(one -> addresses.add(one.remote()));
        Set<Prefix> connected = dump.networksWithout(List.of(config.tunnel()));
        if (!allRoutes) {
            addresses.removeIf(address -> single(address).isWithin(connected) && !isOwn(single(address)));
        }
        routes = allRoutes || !addresses.isEmpty()
                ? UsedNetworks.routes(
                        kernel,
                        dst -> dst.isWithin(overlay)
                                && (allRoutes || !within(dst).isEmpty()))
                : Set.of();
    }

    private boolean isOwn(Prefix network) {
        return network.isWithin(mesh) || config.subnets().stream().anyMatch(subnet -> subnet.contains(network));
    }

    private NavigableSet<Ip> within(Prefix prefix) {
        return addresses.subSet(prefix.base(), true, prefix.last(), true);
    }

    /** Returns all that a subnet of the mesh could hide, connections last. A part of a listed network is left out. */
    public List<Overlap> all() {
        Set<Prefix> networks = new TreeSet<>(routes);
        nameServers.forEach(server -> networks.add(single(server)));
        networks.removeIf(this::isOwn);
        List<Overlap> all = new ArrayList<>();
        for (Prefix overlay : config.overlay()) {
            networks.stream()
                    .filter(network -> overlay.contains(network)
                            && !Prefix.of(network.base(), network.length() - 1).isWithin(networks))
                    .forEach(network -> all.add(new Overlap(overlay, network, false)));
            within(overlay).stream()
                    .filter(address ->
                            !nameServers.contains(address) && !single(address).isWithin(routes))
                    .forEach(address -> all.add(new Overlap(overlay, single(address), true)));
        }
        return all;
    }

    /**
     * Returns a problem for each route of the mesh that hides a name server or a connection.
     *
     * @param unreachable the destinations of the mesh's routes of that type
     * @param bridged the subnets of this host's bridge
     */
    public List<Problem> hidden(Set<Prefix> unreachable, Collection<Prefix> bridged, List<Peer> peers) {
        List<Problem> problems = new ArrayList<>();
        if (addresses.isEmpty()) {
            return problems;
        }
        Set<Ip> judged = new HashSet<>();
        bridged.forEach(subnet -> hiddenBySubnet(subnet, "this host", judged, problems));
        for (Peer peer : peers) {
            peer.subnets().forEach(subnet -> hiddenBySubnet(subnet, peer.name().text(), judged, problems));
        }
        for (Prefix overlay : config.overlay()) {
            List<Ip> hidden = unreachable.contains(overlay) ? hiddenBy(overlay, judged) : List.of();
            if (!hidden.isEmpty()) {
                problems.add(Code.HIDES_ROUTE
                        .error("the unreachable route for " + overlay + " hides " + describe(hidden))
                        .run("give the mesh another overlay-cidr, or run", "onlink set overlay-unreachable=false"));
            }
        }
        return problems.stream().limit(MAX_PROBLEMS).toList();
    }

    /** A name server in a subnet that this host knew before may be a workload, so it gets only a note. */
    private void hiddenBySubnet(Prefix subnet, String owner, Set<Ip> judged, List<Problem> problems) {
        List<Ip> hidden = hiddenBy(subnet, judged);
        String which = "the subnet " + subnet + " of " + owner;
        String advice = "give " + owner + " another subnet";
        if (hidden.stream().anyMatch(address -> !single(address).isWithin(mesh))) {
            problems.add(
                    Code.HIDES_ROUTE.error(which + " hides " + describe(hidden)).advise(advice));
        } else if (!hidden.isEmpty()) {
            problems.add(Code.HIDES_ROUTE
                    .note(which + " contains " + describe(hidden))
                    .advise("if that server is outside the mesh, " + advice));
        }
    }

    /** Returns the addresses that a route to {@code dst} takes from a shorter route, and adds them to those judged. */
    private List<Ip> hiddenBy(Prefix dst, Set<Ip> judged) {
        return within(dst).stream()
                .filter(judged::add)
                .filter(address -> routes.stream()
                        .noneMatch(route -> dst.contains(route) && route.contains(address) && !route.isWithin(mesh)))
                .filter(address ->
                        !nameServers.contains(address) || NameServers.of(root).contains(address))
                .toList();
    }

    private String describe(List<Ip> hidden) {
        return Problem.some(hidden.stream()
                .map(one -> one + (nameServers.contains(one) ? " (name server)" : " (TCP connection)"))
                .toList());
    }

    /** Returns the subnets that the bridge has now, or that the settings give it. */
    public List<Prefix> bridged(Dump dump) {
        Stream<Link> bridge = config.bridge().flatMap(dump::link).stream();
        return Stream.concat(config.bridgedSubnets().stream(), bridge.flatMap(Link::networks))
                .toList();
    }
}
