package io.onlink.feature.fastpath;

import io.onlink.linux.ChangeWatch;
import io.onlink.linux.bpf.BpfFilters;
import io.onlink.linux.bpf.BpfFilters.Port;
import io.onlink.linux.bpf.BpfFilters.TcUse;
import io.onlink.linux.bpf.TcxLinks;
import io.onlink.linux.model.KernelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * This class keeps the programs on the links of a {@link Placement}. It prefers tcx, because a link drops packets for a
 * moment when it gets or loses the qdisc that filters need. If the uplink has that qdisc already, its filters must see
 * each arriving packet, so the programs become filters there. One thread at a time may use this class.
 */
final class Attachments implements AutoCloseable {
    /**
     * Without tcx, a new veth gets the programs only at this age. The CNI plugin "bandwidth" adds the qdisc ingress to
     * it first, which would fail beside the qdisc of the programs.
     */
    private static final Duration SET_UP = Duration.ofSeconds(5);

    /**
     * The kernel needs about 20 ms to attach a veth's programs by tcx. One update spends at most this time on that, so
     * that many containers delay neither the agent's start nor its other checks.
     */
    private static final Duration ATTACHING = Duration.ofMillis(300);

    /** These errors mean that another program has just deleted the link, or given it a qdisc. */
    private static final Set<String> PASSING = Set.of("ENODEV", "EEXIST");

    private final BpfFilters filters = new BpfFilters();
    private final ChangeWatch changes = ChangeWatch.ofLinks();
    private final Leases leases;
    private final String tunnel;
    private final String bridge;
    private final Function<Port, Optional<String>> obstacle;

    // These three have the indexes of links: when a veth was first seen, and which links have this run's programs.
    private final Map<Integer, Long> seenAt = new HashMap<>();
    private final Map<Integer, TcxLinks> withTcx = new HashMap<>();
    private final Set<Integer> withFilters = new HashSet<>();

    /** These are the links that fast packets pass or skip. */
    private List<Port> watched = List.of();

    /** These are the indexes of the watched links on which another process uses tcx. */
    private Set<Integer> withOtherTcx = Set.of();

    private volatile boolean kernelHasTcx = true;
    private String lastUplink = "";
    private boolean settled;
    private Placement placement = Placement.blocked("the agent is starting");

    /** A refused filter is not tried again, because each attempt disturbs the link. */
    private @Nullable KernelException refusal;

    /**
     * Connects to the kernel in the calling thread's network namespace.
     *
     * @param obstacle gets the uplink after each change of a link, and returns a further reason against the fast path
     */
    Attachments(Leases leases, String tunnel, String bridge, Function<Port, Optional<String>> obstacle)
            throws KernelException {
        this.obstacle = obstacle;
        this.leases = leases;
        this.tunnel = tunnel;
        this.bridge = bridge;
    }

    /**
     * Attaches and detaches programs if a link or tc has changed. The first call replaces the programs of an earlier
     * run. Returns the links that have the programs now.
     *
     * @param uplink the name of the link with the node IP
     * @param now a time of {@link System#nanoTime}
     */
    Placement update(String uplink, long now) throws KernelException {
        if (refusal != null) {
            throw refusal;
        }
        // The kernel announces no change of tcx.
        if (!changes.isDue(
                !settled || !uplink.equals(lastUplink) || !findOtherTcx().equals(withOtherTcx), now)) {
            return placement;
        }
        settled = false;
        lastUplink = uplink;
        List<Port> links = filters.ports();
        Map<Integer, TcUse> uses = new HashMap<>(filters.uses());
        watched = links.stream()
                .filter(link ->
                        link.master() != 0 || List.of(uplink, tunnel, bridge).contains(link.name()))
                .toList();
        withOtherTcx = findOtherTcx();
        withOtherTcx.forEach(
                index -> uses.put(index, uses.getOrDefault(index, TcUse.NONE).withTcx()));
        Placement allowed = Placement.of(links, uses, uplink, tunnel, bridge);
        if (allowed.uplink().isPresent()) {
            allowed = obstacle.apply(allowed.uplink().get())
                    .map(Placement::blocked)
                    .orElse(allowed);
        }
        Set<Integer> kept = allowed.veths().stream().map(Port::index).collect(Collectors.toCollection(HashSet::new));
        // Without a veth, the uplink's programs give no lease. They stay, so that the uplink loses no packet.
        links.stream().filter(link -> link.name().equals(uplink)).forEach(link -> kept.add(link.index()));
        detachAllBut(kept, uses);
        forgetDeletedLinks(links);

        Port card = allowed.uplink().orElse(null);
        if (card != null && !attachToUplink(card, uses.getOrDefault(card.index(), TcUse.NONE))) {
            return placement;
        }
        List<Port> veths = new ArrayList<>();
        for (Port veth : allowed.veths()) {
            if (attachToVeth(veth, uses.getOrDefault(veth.index(), TcUse.NONE), now)) {
                veths.add(veth);
            }
        }
        placement = new Placement(allowed.uplink(), allowed.obstacle(), veths, allowed.limited());
        settled = veths.size() == allowed.veths().size();
        return placement;
    }

    /** Returns false once the kernel has refused tcx. Any thread may call this. */
    boolean kernelHasTcx() {
        return kernelHasTcx;
    }

    private Set<Integer> findOtherTcx() {
        return watched.stream()
                .filter(link -> kernelHasTcx
                        && TcxLinks.count(link) > (withTcx.containsKey(link.index()) ? TcxLinks.PROGRAMS : 0))
                .map(Port::index)
                .collect(Collectors.toSet());
    }

    private void detachAllBut(Set<Integer> kept, Map<Integer, TcUse> uses) throws KernelException {
        for (Map.Entry<Integer, TcUse> link : uses.entrySet()) {
            if (link.getValue().ownFilters() > 0 && !kept.contains(link.getKey())) {
                filters.detach(link.getKey());
            }
        }
        withTcx.forEach((index, programs) -> {
            if (!kept.contains(index)) {
                programs.close();
            }
        });
        withTcx.keySet().retainAll(kept);
        withFilters.retainAll(kept);
        if (seenAt.keySet().retainAll(kept)) {
            leases.endAll();
        }
    }

    /** A new link can have the index of one that was just deleted together with its programs. */
    private void forgetDeletedLinks(List<Port> links) {
        for (Port link : links) {
            if (withTcx.containsKey(link.index()) && TcxLinks.count(link) < TcxLinks.PROGRAMS) {
                Objects.requireNonNull(withTcx.remove(link.index())).close();
            }
        }
    }

    /** Returns whether the uplink has the programs now. */
    private boolean attachToUplink(Port uplink, TcUse use) throws KernelException {
        if (use.clsact()) {
            TcxLinks earlier = withTcx.remove(uplink.index());
            if (earlier != null) {
                earlier.close();
            }
            return attachFilters(uplink, use, "from_uplink", "to_uplink");
        }
        if (attachTcx(uplink, "from_uplink", "to_uplink")) {
            return true;
        }
        return !kernelHasTcx && attachFilters(uplink, use, "from_uplink", "to_uplink");
    }

    /** Returns whether the veth has the programs now. */
    private boolean attachToVeth(Port veth, TcUse use, long now) throws KernelException {
        long age = now - seenAt.computeIfAbsent(veth.index(), index -> now);
        boolean hasTime = System.nanoTime() - now < ATTACHING.toNanos();
        if (withTcx.containsKey(veth.index()) || (hasTime && attachTcx(veth, "from_container", "to_container"))) {
            return true;
        }
        return !kernelHasTcx
                && (age >= SET_UP.toNanos() || use.ownFilters() > 0)
                && attachFilters(veth, use, "from_container", "to_container");
    }

    /** Returns whether the link has the programs by tcx now. */
    private boolean attachTcx(Port link, String ingress, String egress) throws KernelException {
        if (kernelHasTcx && !withTcx.containsKey(link.index())) {
            try {
                Optional<TcxLinks> programs = TcxLinks.attach(link, leases.program(ingress), leases.program(egress));
                programs.ifPresent(attached -> withTcx.put(link.index(), attached));
                kernelHasTcx = programs.isPresent();
            } catch (KernelException e) {
                throwUnlessPassing(e);
            }
        }
        return withTcx.containsKey(link.index());
    }

    /** Returns whether the link has the programs as filters now. */
    private boolean attachFilters(Port link, TcUse use, String ingress, String egress) throws KernelException {
        if (!use.hasBothPrograms() || !withFilters.contains(link.index())) {
            try {
                filters.attach(link, use, leases.program(ingress), leases.program(egress));
            } catch (KernelException e) {
                boolean lostQdisc = use.clsact()
                        && !filters.uses()
                                .getOrDefault(link.index(), TcUse.NONE)
                                .clsact();
                if (!lostQdisc) {
                    throwUnlessPassing(e);
                }
                return false;
            }
            withFilters.add(link.index());
        }
        return true;
    }

    private void throwUnlessPassing(KernelException failure) throws KernelException {
        if (!PASSING.contains(failure.errno())) {
            refusal = failure;
            throw failure;
        }
    }

    /** The filters stay attached, because a link drops packets for a moment when it gets or loses a qdisc. */
    @Override
    public void close() {
        withTcx.values().forEach(TcxLinks::close);
        changes.close();
        filters.close();
    }
}
