package io.onlink.feature.workload;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.route.Protection;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.workload.nft.TransitTable;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.nft.LinkTable;
import io.onlink.linux.nft.TableNames;
import io.onlink.linux.rtnetlink.ForwardingSwitch;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps this host from becoming a router between its other networks.
 *
 * <p>The mesh needs IP forwarding, but the kernel then forwards between all links. So the {@link TransitTable} drops
 * that transit traffic for as long as no other program has asked for forwarding; see {@link ForwardingSwitch}.
 * As a {@link Protection}, this class writes the table before a pass turns forwarding on. Any thread may call it.
 */
public final class Transit implements Protection, AutoCloseable {
    private final Config config;
    private final List<Prefix> subnets;
    private final LinkTable table = new LinkTable(TableNames.TRANSIT);

    private List<Link> links = List.of();
    private boolean closed;

    /** This becomes false if the kernel cannot check a reverse path while it forwards, as before Linux 5.19. */
    private boolean checksSources = true;

    private volatile Optional<Problem> failure = Optional.empty();

    public Transit(Config config, List<Prefix> subnets) {
        this.config = config;
        this.subnets = subnets;
    }

    @Override
    public synchronized void follow(Dump dump) {
        links = dump.links();
        update();
    }

    /** Writes or removes the table. Call it regularly, because the kernel announces only some sysctl changes. */
    synchronized void update() {
        if (closed || links.isEmpty()) {
            return;
        }
        TransitTable wanted = wanted();
        try {
            if (table.keep(Optional.of(wanted).filter(any -> !wanted.closed().isEmpty()))) {
                failure = Optional.empty();
            }
        } catch (KernelException e) {
            failure = cannotFilter(wanted, e);
            if (checksSources && !wanted.networks().isEmpty()) {
                checksSources = false;
                update();
            }
        }
    }

    private TransitTable wanted() {
        Map<Family, List<String>> closedLinks = new EnumMap<>(Family.class);
        List<Family> families =
                Stream.of(Family.values()).filter(this::isForMesh).toList();
        List<Link> outside = families.isEmpty()
                ? List.of()
                : links.stream().filter(this::isOutside).toList();
        List<String> names = outside.stream().map(Link::name).toList();
        for (Family family : families) {
            closedLinks.put(
                    family,
                    names.stream()
                            .filter(name -> !ForwardingSwitch.isSetFor(name, family))
                            .toList());
        }
        List<String> bridges = outside.stream()
                .filter(link -> link.kind().equals("bridge"))
                .map(Link::name)
                .toList();
        return new TransitTable(closedLinks, names, bridges, networksBehindOtherLinks(), checksSources);
    }

    /** A Kubernetes node must be a router, because kube-proxy forwards between any two links. */
    private boolean isForMesh(Family family) {
        int value = ForwardingSwitch.read(family);
        boolean willBeSet = value == 0
                && config.ipForward()
                && (family == Family.IPV4 || !family.among(subnets).isEmpty());
        return !config.kubernetes() && (value == ForwardingSwitch.FOR_MESH || willBeSet);
    }

    private boolean isOutside(Link link) {
        return !link.name().equals("lo")
                && !link.name().equals(config.tunnel())
                && link.tunnel().device().isEmpty()
                && !config.bridge().equals(Optional.of(link.name()));
    }

    /** With direct routes, the packets of peers arrive on a NIC, also those for a LAN that this host offers. */
    private List<Prefix> networksBehindOtherLinks() {
        boolean direct = config.carriers().direct() == CarrierSettings.Direct.AUTO;
        List<Prefix> networks = new ArrayList<>(NetworkRules.withoutBridge(config, subnets));
        networks.addAll(direct ? config.lans() : List.of());
        return networks;
    }

    /** A host with a single network has no transit traffic to filter. */
    private Optional<Problem> cannotFilter(TransitTable wanted, KernelException cause) {
        List<String> networks = links.stream()
                .filter(link -> wanted.outside().contains(link.name())
                        && link.allAddresses().findAny().isPresent())
                .map(Link::name)
                .toList();
        return networks.size() < 2
                ? Optional.empty()
                : Optional.of(Code.TRANSIT.note("this host routes between " + Problem.some(networks)
                        + ", because it cannot filter that traffic: " + cause.text()));
    }

    /** Returns a note for each IP version of which packets were dropped lately. Anybody can send those. */
    List<Problem> problems(boolean withDrops) {
        List<Problem> problems = new ArrayList<>(failure.stream().toList());
        for (Family family : Family.values()) {
            List<String> from =
                    withDrops && isForMesh(family) ? table.linksIn(TransitTable.droppedSet(family)) : List.of();
            if (!from.isEmpty()) {
                problems.add(Code.TRANSIT
                        .note("this host forwards only for the mesh, so it drops " + family + " packets from "
                                + Problem.some(from) + " to its other networks")
                        .run(
                                "to make it a router, put this setting into /etc/sysctl.d, and run",
                                "sysctl -w " + ProcFiles.sysctl(ForwardingSwitch.of(family)) + "=1"));
            }
        }
        return problems;
    }

    @Override
    public synchronized void close() {
        closed = true;
        table.close();
    }
}
