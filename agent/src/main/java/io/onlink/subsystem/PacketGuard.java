package io.onlink.subsystem;

import io.onlink.config.Config;
import io.onlink.config.StartupException;
import io.onlink.guard.DroppedSource;
import io.onlink.guard.Guard;
import io.onlink.guard.GuardCounts;
import io.onlink.guard.GuardReconciler;
import io.onlink.guard.InstalledGuard;
import io.onlink.linux.GuardBackend;
import io.onlink.mesh.Peer;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import io.onlink.route.KernelException;
import io.onlink.route.Protection;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The packet guard: the filter that decides which tunnel packets may enter. Chooses its back end (nftables or tc) at the
 * start. The filter stays in the kernel when the agent ends. Any thread.
 */
public final class PacketGuard implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PacketGuard.class);

    private final List<GuardBackend> others;
    private final String tunnel;
    private final @Nullable Guard guard;
    private final @Nullable GuardReconciler reconciler;

    private PacketGuard(
            @Nullable Guard guard, @Nullable GuardReconciler reconciler, List<GuardBackend> others, String tunnel) {
        this.guard = guard;
        this.reconciler = reconciler;
        this.others = List.copyOf(others);
        this.tunnel = tunnel;
    }

    /** No filter, and none of a previous run is removed. For agents that do not change the host. */
    public static PacketGuard none() {
        return new PacketGuard(null, null, List.of(), "");
    }

    /**
     * Chooses the back end. Writes nothing yet.
     *
     * @throws StartupException if the kernel does not support the configured back end
     */
    public static PacketGuard choose(Config config, History history) throws StartupException {
        return choose(config, GuardBackend.ALL, history);
    }

    public static PacketGuard choose(Config config, List<GuardBackend> backEnds, History history)
            throws StartupException {
        if (config.guard() == Config.PacketGuard.OFF) {
            LOG.warn(
                    "the packet guard is off: any host that can reach this one can send IPIP packets into the overlay");
            return new PacketGuard(null, null, backEnds, config.tunnel());
        }
        Guard guard = open(config.guard().name().toLowerCase(Locale.ROOT), config.tunnel(), backEnds);
        String backend = guard.backend();
        LOG.info("the packet guard uses {}", backend);
        List<GuardBackend> others =
                backEnds.stream().filter(one -> !one.name().equals(backend)).toList();
        GuardReconciler reconciler =
                new GuardReconciler(guard, config.subnets(), found -> repaired(backend, found, history));
        return new PacketGuard(guard, reconciler, others, config.tunnel());
    }

    private static void repaired(String backend, InstalledGuard.Standing found, History history) {
        String what = switch (found) {
            case ABSENT -> "removed the packet guard";
            case ALTERED -> "changed the packet guard";
            case INTACT -> "added hosts to the packet guard";
        };
        String text = "another program " + what + "; restored it (" + backend + ")";
        LOG.warn("{}", text);
        history.add(HistoryEvent.What.GUARD_REPAIRED, "", text, Map.of("backend", backend));
    }

    private static Guard open(String setting, String tunnel, List<GuardBackend> backEnds) throws StartupException {
        List<String> problems = new ArrayList<>();
        for (GuardBackend backEnd : backEnds) {
            if (!setting.equals("auto") && !setting.equals(backEnd.name())) {
                continue;
            }
            try {
                return backEnd.probed(tunnel);
            } catch (KernelException e) {
                if (StartupException.statusOf(e.errno()) == StartupException.NO_PERMISSION) {
                    throw new StartupException(
                            StartupException.NO_PERMISSION, "this needs root or CAP_NET_ADMIN: " + e.text());
                }
                problems.add(backEnd.name() + ": " + e.text());
            }
        }
        String modules = setting.equals("tc") ? "-a sch_ingress cls_u32 act_gact" : "nf_tables";
        boolean isModuleKnown = problems.stream().anyMatch(problem -> problem.contains("modprobe"));
        throw new StartupException(
                StartupException.UNAVAILABLE,
                "guard: this kernel cannot filter tunnel packets ("
                        + problems.stream().collect(Collectors.joining("; "))
                        + "); " + (isModuleKnown ? "load the module" : "run 'modprobe " + modules + "'")
                        + ", or use --guard off if your own firewall filters IPIP");
    }

    /** Removes filters that previous runs made with other back ends. Call it when this run's filter is in place. */
    public void replaceOthers() {
        for (GuardBackend other : others) {
            try {
                if (other.remove(tunnel)) {
                    LOG.info("removed the previous run's packet guard ({})", other.name());
                }
            } catch (KernelException e) {
                LOG.warn("cannot remove the previous run's packet guard ({}): {}", other.name(), e.text());
            }
        }
    }

    /** Whether carriers other than plain IPIP may be used: the back end checks them, or the guard is off. */
    public boolean coversCarriers() {
        return guard == null || guard.coversCarriers();
    }

    /** Updates the filter in step with the routes. */
    public List<Protection> protections() {
        return reconciler == null ? List.of() : List.of(reconciler);
    }

    /** Calls back when another program changes the filter, until closed. */
    public Guard.Watch watch(Runnable changed) throws KernelException {
        return guard == null ? () -> {} : guard.watch(changed);
    }

    /** A line for {@code onlink status}. */
    public String text() {
        if (guard == null || reconciler == null) {
            return "filter off\n";
        }
        return "filter " + guard.backend() + (reconciler.state().installed() ? "" : ", not active (see the log)")
                + "\n";
    }

    /** {@code nftables} or {@code tc}; empty if there is no guard. */
    public String backend() {
        return guard == null ? "" : guard.backend();
    }

    /** Reads the kernel's counters last, so that a failure there does not hide a missing guard. */
    public void measure(Readings to) throws KernelException {
        if (guard == null || reconciler == null) {
            return;
        }
        GuardReconciler.State state = reconciler.state();
        to.set(Metric.GUARD_ACTIVE, state.installed() ? 1 : 0, guard.backend());
        to.set(Metric.GUARD_REPAIRS, (double) state.repairs());
        GuardCounts counts = guard.counts(to.perPeer());
        counts.dropped().forEach((reason, packets) -> to.set(Metric.GUARD_DROPPED, (double) packets, reason.label()));
        for (Peer peer : to.peers()) {
            // A peer without counters gets no series: a 0 would be wrong.
            GuardCounts.Traffic traffic = counts.peers().get(peer.nodeIp());
            if (traffic != null) {
                String name = peer.name().text();
                to.set(Metric.PEER_RECEIVE_BYTES, (double) traffic.receiveBytes(), name);
                to.set(Metric.PEER_RECEIVE_PACKETS, (double) traffic.receivePackets(), name);
                to.set(Metric.PEER_TRANSMIT_BYTES, (double) traffic.transmitBytes(), name);
                to.set(Metric.PEER_TRANSMIT_PACKETS, (double) traffic.transmitPackets(), name);
            }
        }
    }

    /** Sources of recently dropped packets; empty if unknown. */
    public Set<DroppedSource> droppedSources() {
        try {
            return guard == null ? Set.of() : guard.droppedSources();
        } catch (KernelException e) {
            LOG.debug("cannot read the sources of dropped packets: {}", e.text());
            return Set.of();
        }
    }

    @Override
    public void close() {
        if (guard != null) {
            guard.close();
        }
    }
}
