package io.onlink.feature.guard.tc;

import io.onlink.base.inet.Prefix;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.nft.NftGuard;
import io.onlink.feature.guard.rules.AllowedSource;
import io.onlink.feature.guard.rules.Guard;
import io.onlink.feature.guard.rules.GuardChange;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.guard.rules.GuardDiff;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.feature.guard.tc.TcPlan.Step;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.NetlinkSocket;
import io.onlink.linux.netlink.TcUapi;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.rtnetlink.KernelMonitor;
import io.onlink.linux.rtnetlink.QdiscMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The packet guard as ingress filters (tc(8)), for kernels whose nftables lacks the required features.
 *
 * <p>It sees every IPIP packet that arrives, including those that this host would only forward, and drops all that do
 * not come from peers. Filters at preferences 1 to 3 run before it. Later filters do not see the tunnel packets of
 * peers. It does not see packets that IPsec decrypts in transport mode, because these do not arrive on a device.
 *
 * <p>A change consists of many requests. At no point in between does it accept more than before or after the change.
 */
public final class TcGuard implements Guard {
    /** Requests per batch. The longest has about 330 bytes. */
    private static final int REQUESTS_PER_BATCH = 24;

    /** The maximum number of rounds of reading and repairing per change. A second one is needed if hash tables outlived their filter. */
    private static final int MAX_ROUNDS = 4;

    /** Room for about 1,000 notifications, in bytes. The kernel doubles it. */
    private static final int NOTIFICATION_BUFFER_BYTES = 1024 * 1024;

    /** The maximum number of attempts to delete something that the kernel still uses, and the delay between them. */
    private static final int MAX_RETRIES = 100;

    private static final int RETRY_MILLIS = 5;

    private final String tunnel;
    private final NetlinkConnection connection;
    private final NetlinkConnection counters;
    private final LibC.Block noFds = new LibC.Block(Long.BYTES);

    /**
     * Devices whose clsact qdisc this process created. A later process recognizes it by {@link
     * TcLayout#MARK_CLSACT_CREATED}.
     */
    private final Set<Integer> createdClsact = new HashSet<>();

    /** Devices that had the guard when they were last read. */
    private final Set<Integer> guardedDevices = new HashSet<>();

    /** The subnets of this node as last applied. Used while there is no tunnel from which they could be read. */
    private Set<Prefix> lastOwn = Set.of();

    private TcGuard(String tunnel, NetlinkConnection connection, NetlinkConnection counters) {
        this.tunnel = tunnel;
        this.connection = connection;
        this.counters = counters;
    }

    /**
     * Connects to the kernel in the calling thread's network namespace. Changes nothing.
     *
     * @param tunnel name of the tunnel link, which need not exist yet
     */
    public static TcGuard open(String tunnel) throws KernelException {
        NetlinkConnection connection = NetlinkConnection.open();
        try {
            return new TcGuard(tunnel, connection, NetlinkConnection.open());
        } catch (KernelException e) {
            connection.close();
            throw e;
        }
    }

    /**
     * Adds a clsact qdisc with a filter that matches no packet, and deletes both. Skipped if a guard from an earlier
     * run exists, which proves that the kernel supports it.
     */
    @Override
    public void probe() throws KernelException {
        if (reading(TcDevice.all(connection, tunnel)).standing() != InstalledGuard.Standing.ABSENT) {
            return;
        }
        int device = TcDevice.findProbeDevice(connection);
        QdiscMessage.writeClsact(connection.request(), device);
        NetlinkError clsactError = error();
        if (clsactError != null && clsactError.errno() != Errno.EEXIST) {
            throw clsactError.toException("add a clsact qdisc for the packet guard (CONFIG_NET_SCH_INGRESS)");
        }
        NetlinkError error = null;
        if (clsactError == null) {
            TcLayout.Wanted probe = TcLayout.probeNode();
            FilterMessage.writeNode(connection.request(), device, probe.slot(), probe.low(), probe.node());
            error = error();
            QdiscMessage.writeDelete(connection.request(), device);
            error();
        }
        GactMessage.writeDelete(connection.request(), TcLayout.action(DropReason.MALFORMED));
        error();
        if (error != null) {
            throw error.toException("add a u32 filter for the packet guard (CONFIG_NET_CLS_U32, CONFIG_NET_ACT_GACT)");
        }
    }

    @Override
    public String backend() {
        return "tc";
    }

    /**
     * Reads the guard. New devices, such as those of a new container, first get the filters that all other devices
     * have.
     */
    @Override
    public InstalledGuard read() throws KernelException {
        List<TcDevice> devices = TcDevice.all(connection, tunnel);
        InstalledGuard reading = reading(devices);
        if (reading.standing() == InstalledGuard.Standing.ALTERED) {
            List<TcDevice> newDevices =
                    devices.stream().filter(this::isNewDevice).toList();
            List<TcDevice> others = devices.stream()
                    .filter(device -> !newDevices.contains(device))
                    .toList();
            boolean canCopy = !newDevices.isEmpty() && others.stream().anyMatch(device -> !device.tunnel());
            InstalledGuard guardOfOthers = reading(others);
            if (canCopy && guardOfOthers.standing() == InstalledGuard.Standing.INTACT) {
                guardNewDevices(newDevices, guardOfOthers.table());
                devices = TcDevice.all(connection, tunnel);
                reading = reading(devices);
            }
        }
        recordGuarded(devices);
        return reading;
    }

    private void guardNewDevices(List<TcDevice> newDevices, GuardTable table) throws KernelException {
        Set<Integer> indexes = newDevices.stream().map(TcDevice::index).collect(Collectors.toSet());
        List<Step> steps = steps(newDevices, table);
        for (int round = 0; round < MAX_ROUNDS && !steps.isEmpty(); round++) {
            execute(steps);
            List<TcDevice> now = TcDevice.all(connection, tunnel).stream()
                    .filter(device -> indexes.contains(device.index()))
                    .toList();
            steps = steps(now, table);
        }
    }

    private boolean isNewDevice(TcDevice device) {
        return device.wanted()
                && !guardedDevices.contains(device.index())
                && device.filters().isEmpty();
    }

    private void recordGuarded(List<TcDevice> devices) {
        guardedDevices.clear();
        devices.stream()
                .filter(device -> device.wanted() && device.filters().stream().anyMatch(TcPlan::isMarked))
                .forEach(device -> guardedDevices.add(device.index()));
    }

    private InstalledGuard reading(List<TcDevice> devices) throws KernelException {
        if (devices.stream().noneMatch(device -> device.filters().stream().anyMatch(TcPlan::isMarked))) {
            return TcActions.find(connection, DropReason.NESTED) == null
                    ? InstalledGuard.ABSENT
                    : InstalledGuard.ALTERED;
        }
        GuardTable table = table(devices);
        for (TcDevice device : devices) {
            try {
                if (!device.wanted()
                        || !TcPlan.between(device, table, createdClsact(device)).isEmpty()) {
                    return InstalledGuard.ALTERED;
                }
            } catch (KernelException e) {
                // Another program's filter is at a preference of the guard. apply() reports the details.
                return InstalledGuard.ALTERED;
            }
        }
        return InstalledGuard.intact(table);
    }

    /**
     * The sources accepted by the first underlay device, which all others must equal, and the destinations accepted by
     * the tunnel.
     */
    private GuardTable table(List<TcDevice> devices) {
        Set<AllowedSource> pairs = new TreeSet<>();
        Set<Prefix> destinations = new TreeSet<>();
        boolean hasTunnel = false;
        boolean first = true;
        for (TcDevice device : devices) {
            if (device.tunnel()) {
                hasTunnel = true;
                device.filters().stream()
                        .filter(TcPlan::isMarked)
                        .forEach(filter -> TcLayout.own(filter).ifPresent(destinations::add));
            } else if (device.wanted() && first) {
                first = false;
                device.filters().stream()
                        .filter(TcPlan::isMarked)
                        .forEach(filter -> TcLayout.pair(filter).ifPresent(pairs::add));
            }
        }
        return GuardTable.of(pairs, hasTunnel ? destinations : lastOwn);
    }

    @Override
    public void apply(GuardChange change) throws KernelException {
        GuardTable target = change instanceof GuardChange.Rewrite rewrite
                ? rewrite.table()
                : GuardDiff.after(table(TcDevice.all(connection, tunnel)), change);
        lastOwn = target.own();
        KernelException error = null;
        for (int round = 0; round <= MAX_ROUNDS; round++) {
            List<TcDevice> devices = readDevices();
            List<Step> steps = steps(devices, target);
            if (steps.isEmpty()) {
                // Clear these last: a device that became a bridge port needs its own filters until the bridge has them.
                clear(devices.stream().filter(device -> !device.wanted()).toList());
                recordGuarded(devices);
                return;
            }
            if (round < MAX_ROUNDS) {
                error = execute(steps);
            }
        }
        throw error == null
                ? new KernelException("another program keeps changing the tc filters of the packet guard", "")
                : error;
    }

    /**
     * Reads all devices. First clears those that have filters of the wrong kind: of a tunnel instead of an underlay
     * device, or the reverse.
     */
    private List<TcDevice> readDevices() throws KernelException {
        List<TcDevice> devices = TcDevice.all(connection, tunnel);
        List<TcDevice> outdated =
                devices.stream().filter(TcPlan::hasFiltersOfOtherRole).toList();
        if (outdated.isEmpty()) {
            return devices;
        }
        clear(outdated);
        return TcDevice.all(connection, tunnel);
    }

    private List<Step> steps(List<TcDevice> devices, GuardTable target) throws KernelException {
        List<Step> steps = TcActions.repairs(connection);
        for (TcDevice device : devices) {
            if (!device.hasClsact()) {
                createdClsact.remove(device.index());
            }
            if (device.wanted()) {
                steps.addAll(TcPlan.between(device, target, createdClsact(device)));
                if (!device.hasClsact()) {
                    createdClsact.add(device.index());
                }
            }
        }
        return steps;
    }

    private boolean createdClsact(TcDevice device) {
        return createdClsact.contains(device.index()) || TcPlan.isMarkedAsCreated(device);
    }

    /**
     * Sends the steps in batches. Steps that fail remain in the list. The next reading shows whether their device still
     * exists.
     *
     * @return the first error, or null
     */
    private @Nullable KernelException execute(List<Step> steps) throws KernelException {
        KernelException first = null;
        List<Step> failed = new ArrayList<>();
        for (int from = 0; from < steps.size(); from += REQUESTS_PER_BATCH) {
            List<Step> batch = steps.subList(from, Math.min(from + REQUESTS_PER_BATCH, steps.size()));
            MessageWriter request = connection.request();
            batch.forEach(step -> step.request().accept(request));
            for (Map.Entry<Integer, NetlinkError> error :
                    connection.execute(message -> null).entrySet()) {
                Step step = batch.get(error.getKey());
                failed.add(step);
                first = first == null
                        ? error.getValue().toException("update the packet guard with '" + step + "'")
                        : first;
            }
        }
        steps.clear();
        steps.addAll(failed);
        return first;
    }

    @Override
    public void remove() throws KernelException {
        KernelException filterError = clear(TcDevice.all(connection, tunnel));
        KernelException actionError = retryWhileBusy(TcActions.removal(connection));
        KernelException error = filterError == null ? actionError : filterError;
        if (error != null) {
            throw error;
        }
    }

    /**
     * Repeats failed deletions. For some milliseconds, the kernel refuses to delete what a deleted filter referred to.
     */
    private @Nullable KernelException retryWhileBusy(List<Step> steps) throws KernelException {
        List<Step> left = new ArrayList<>(steps);
        KernelException error = execute(left);
        for (int tries = 1; !left.isEmpty() && tries < MAX_RETRIES; tries++) {
            LibC.poll(noFds, 0, RETRY_MILLIS);
            error = execute(left);
        }
        return error;
    }

    /**
     * Removes the guard from the devices. Removes a clsact qdisc only if the agent created it and it is empty.
     *
     * @return the first error, or null
     */
    private @Nullable KernelException clear(List<TcDevice> devices) throws KernelException {
        List<Step> steps = new ArrayList<>();
        devices.forEach(device -> steps.addAll(TcPlan.deleteNodes(device)));
        execute(steps);
        steps.clear();
        devices.forEach(device -> steps.addAll(TcPlan.deleteTables(device)));
        retryWhileBusy(steps);
        steps.clear();
        devices.forEach(device -> steps.addAll(TcPlan.deleteFilters(device)));
        KernelException filterError = execute(steps);
        steps.clear();
        for (TcDevice device : devices) {
            if (device.hasClsact() && createdClsact(device) && isEmpty(device)) {
                steps.add(TcPlan.deleteClsact(device));
            }
            createdClsact.remove(device.index());
        }
        KernelException clsactError = execute(steps);
        return filterError == null ? clsactError : filterError;
    }

    private boolean isEmpty(TcDevice device) throws KernelException {
        return TcDevice.filters(connection, device.index(), TcUapi.TC_H_INGRESS).isEmpty()
                && TcDevice.filters(connection, device.index(), TcUapi.TC_H_EGRESS)
                        .isEmpty();
    }

    @Override
    public GuardCounts counts(boolean peers) throws KernelException {
        synchronized (counters) {
            return new GuardCounts(TcActions.counts(counters), Map.of());
        }
    }

    private @Nullable NetlinkError error() throws KernelException {
        return connection.execute(message -> null).get(0);
    }

    @Override
    public Watch watch(Runnable changed) throws KernelException {
        KernelMonitor monitor = KernelMonitor.start(
                port -> port == connection.port(),
                new NftGuard.ChangeListener(changed),
                TcGuard::openMonitorSocket,
                TcGuard::isRelevant);
        return monitor::close;
    }

    private static NetlinkSocket openMonitorSocket() throws KernelException {
        NetlinkSocket socket = NetlinkSocket.open(Uapi.NETLINK_ROUTE, NOTIFICATION_BUFFER_BYTES);
        try {
            socket.join(TcUapi.RTNLGRP_TC);
            return socket;
        } catch (KernelException e) {
            socket.close();
            throw e;
        }
    }

    /** Whether a notification may concern the guard. {@link KernelMonitor} reports changes of links. */
    static boolean isRelevant(MessageReader message) throws NetlinkException {
        return switch (message.type()) {
            case TcUapi.RTM_NEWTFILTER, TcUapi.RTM_DELTFILTER ->
                TcLayout.owns(FilterMessage.decode(message).pref());
            case TcUapi.RTM_NEWQDISC, TcUapi.RTM_DELQDISC ->
                QdiscMessage.decode(message).takesIngressFilters();
            case TcUapi.RTM_NEWACTION -> {
                GactMessage action = GactMessage.decode(message);
                yield action != null && TcLayout.isAction(action.index());
            }
            default -> false;
        };
    }

    @Override
    public void close() {
        connection.close();
        synchronized (counters) {
            counters.close();
        }
    }
}
