package io.onlink.feature.fastpath;

import io.onlink.linux.ChangeWatch;
import io.onlink.linux.bpf.BpfFilters;
import io.onlink.linux.bpf.BpfFilters.Port;
import io.onlink.linux.bpf.BpfFilters.TcUse;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Errno;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** This class keeps the programs on exactly the links of a {@link Placement}. One thread at a time may use it. */
final class Attachments implements AutoCloseable {
    /**
     * A new veth gets the programs only at this age. The CNI plugin "bandwidth" adds the qdisc ingress to it first,
     * which would fail beside the qdisc of the programs.
     */
    private static final Duration SET_UP = Duration.ofSeconds(5);

    private final BpfFilters filters = new BpfFilters();
    private final ChangeWatch changes = ChangeWatch.ofLinks();
    private final Leases leases;
    private final String tunnel;
    private final String bridge;

    /** This map has the time at which each veth was first seen, by its index. */
    private final Map<Integer, Long> seenAt = new HashMap<>();

    /** This map has the links with the programs of this run, by their index. The value is true for the uplink. */
    private final Map<Integer, Boolean> attached = new HashMap<>();

    private String lastUplink = "";
    private boolean settled;
    private Placement placement = Placement.blocked("the agent is starting");

    /** Connects to the kernel in the calling thread's network namespace. */
    Attachments(Leases leases, String tunnel, String bridge) throws KernelException {
        this.leases = leases;
        this.tunnel = tunnel;
        this.bridge = bridge;
    }

    /**
     * Attaches and detaches programs if a link or tc has changed. The first call replaces or deletes all programs of
     * an earlier run. Returns the links that have the programs now.
     *
     * @param uplink the name of the link with the node IP
     * @param now a time of {@link System#nanoTime}
     */
    Placement update(String uplink, long now) throws KernelException {
        if (!changes.isDue(!settled || !uplink.equals(lastUplink), now)) {
            return placement;
        }
        settled = false;
        lastUplink = uplink;
        List<Port> links = filters.ports();
        Map<Integer, TcUse> uses = filters.uses();
        Placement allowed = Placement.of(links, uses, uplink, tunnel, bridge);
        seenAt.keySet().retainAll(allowed.veths().stream().map(Port::index).collect(Collectors.toSet()));
        List<Port> veths = new ArrayList<>();
        for (Port veth : allowed.veths()) {
            long age = now - seenAt.computeIfAbsent(veth.index(), index -> now);
            if (age >= SET_UP.toNanos()
                    || uses.getOrDefault(veth.index(), TcUse.NONE).ownFilters() > 0) {
                veths.add(veth);
            }
        }
        List<Port> wanted =
                Stream.concat(allowed.uplink().stream(), veths.stream()).toList();
        detachOthers(wanted.stream().map(Port::index).collect(Collectors.toSet()), uses);
        for (Port link : wanted) {
            attach(link, allowed.uplink().equals(Optional.of(link)), uses.getOrDefault(link.index(), TcUse.NONE));
        }
        placement = new Placement(allowed.uplink(), allowed.obstacle(), veths, allowed.limited());
        settled = veths.size() == allowed.veths().size();
        return placement;
    }

    private void detachOthers(Set<Integer> wanted, Map<Integer, TcUse> uses) throws KernelException {
        for (Map.Entry<Integer, TcUse> link : uses.entrySet()) {
            if (link.getValue().ownFilters() > 0 && !wanted.contains(link.getKey())) {
                filters.detach(link.getKey());
            }
        }
        if (attached.keySet().retainAll(wanted)) {
            leases.endAll();
        }
    }

    private void attach(Port link, boolean isUplink, TcUse use) throws KernelException {
        if (use.hasBothPrograms() && Objects.equals(attached.get(link.index()), isUplink)) {
            return;
        }
        try {
            if (isUplink) {
                leases.attachToUplink(filters, link);
            } else {
                leases.attachToVeth(filters, link);
            }
            attached.put(link.index(), isUplink);
        } catch (KernelException e) {
            // A container can end at any time.
            if (isUplink || !e.errno().equals(Errno.name(Errno.ENODEV))) {
                throw e;
            }
        }
    }

    /** The programs stay attached, because a link drops packets for a moment when it gets or loses a qdisc. */
    @Override
    public void close() {
        changes.close();
        filters.close();
    }
}
