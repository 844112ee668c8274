package io.onlink.feature.guard.tc;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.TcUapi;
import io.onlink.linux.netlink.Uapi;
import io.onlink.linux.rtnetlink.LinkMessage;
import io.onlink.linux.rtnetlink.QdiscMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A network device and its part in the guard.
 *
 * @param tunnel whether it delivers packets from a tunnel: an ipip link of any name, because a tunnel may be renamed,
 *     or the link with the tunnel's name
 * @param wanted whether the guard must be on this device
 * @param hasClsact whether it has a clsact or ingress qdisc
 * @param filters filters at the guard's preferences, in the kernel's order
 */
record TcDevice(
        int index, String name, boolean tunnel, boolean wanted, boolean hasClsact, List<FilterMessage> filters) {
    /** The bits of a handle that contain the hash table. */
    private static final int TABLE_MASK = 0xfff00000;

    private static final int LOOPBACK = 1;

    TcDevice {
        filters = List.copyOf(filters);
    }

    /** The fields of a link that matter here ({@code struct ifinfomsg}). */
    private record Port(int index, String name, String kind, int master, int flags) {
        static Port decode(MessageReader message) throws NetlinkException {
            LinkMessage link = LinkMessage.decode(message);
            return new Port(link.index(), link.name(), link.kind(), LinkMessage.master(message), message.u32(8));
        }

        boolean has(int flag) {
            return (flags & flag) != 0;
        }
    }

    /**
     * Returns the devices that need the guard or have filters at its preferences.
     *
     * <p>Tunnel packets can arrive on any device, whatever the routes say. So every device that is up needs the guard,
     * with two exceptions. Loopback carries only packets of this host's own processes. Packets that arrive on a port of
     * a bridge or bond and are for this host pass the bridge or bond as well, while packets that are only bridged do
     * not matter. Ports of a VRF do need the guard.
     */
    static List<TcDevice> all(NetlinkConnection connection, String tunnel) throws KernelException {
        LinkMessage.requestDump(connection.request());
        List<Port> ports = connection.dump(Uapi.RTM_NEWLINK, Port::decode).orThrow("list the links");
        QdiscMessage.requestDump(connection.request());
        List<QdiscMessage> qdiscs =
                connection.dump(TcUapi.RTM_NEWQDISC, QdiscMessage::decode).orThrow("list the qdiscs");
        Map<Integer, Boolean> hooks = new HashMap<>();
        qdiscs.forEach(qdisc -> hooks.merge(qdisc.device(), qdisc.takesIngressFilters(), Boolean::logicalOr));
        Map<Integer, String> kinds = new HashMap<>();
        ports.forEach(port -> kinds.put(port.index, port.kind));
        List<TcDevice> devices = new ArrayList<>();
        for (Port port : ports) {
            boolean isMeshTunnel = port.name.equals(tunnel);
            boolean hasClsact = hooks.getOrDefault(port.index, false);
            List<FilterMessage> guardFilters =
                    hasClsact ? guardFilters(filters(connection, port.index, TcUapi.TC_H_INGRESS)) : List.of();
            boolean isPort =
                    port.master != 0 && !kinds.getOrDefault(port.master, "").equals("vrf");
            boolean up = port.has(Uapi.IFF_UP) || guardFilters.stream().anyMatch(TcPlan::isMarked);
            boolean wanted = isMeshTunnel || (up && !isPort && !port.has(TcUapi.IFF_LOOPBACK));
            if (wanted || !guardFilters.isEmpty()) {
                boolean isTunnel = isMeshTunnel || port.kind.equals("ipip");
                devices.add(new TcDevice(port.index, port.name, isTunnel, wanted, hasClsact, guardFilters));
            }
        }
        return devices;
    }

    /**
     * Index of the device on which {@link TcGuard#probe} tests filters: a device that is down, otherwise loopback. Some
     * kernels drop outgoing packets of a device while its first ingress filter is added or its last one deleted.
     */
    static int findProbeDevice(NetlinkConnection connection) throws KernelException {
        LinkMessage.requestDump(connection.request());
        return connection.dump(Uapi.RTM_NEWLINK, Port::decode).orThrow("list the links").stream()
                .filter(port -> !port.has(Uapi.IFF_UP))
                .findFirst()
                .map(Port::index)
                .orElse(LOOPBACK);
    }

    /**
     * Selects the filters at the guard's preferences. For a u32 filter, the kernel also returns the nodes of other
     * filters with the same preference, for example of egress filters. These are recognized by their root table, which
     * contains no node of the guard.
     */
    static List<FilterMessage> guardFilters(List<FilterMessage> filters) {
        Set<Integer> roots = new HashSet<>();
        Set<Integer> prefs = new HashSet<>();
        for (FilterMessage filter : filters) {
            if (TcPlan.isMarked(filter) && filter.table() == FilterMessage.ROOT) {
                roots.add(filter.handle() & TABLE_MASK);
                prefs.add(filter.pref());
            }
        }
        return filters.stream()
                .filter(filter -> filter.chain() == 0 && TcLayout.owns(filter.pref()))
                .filter(filter -> filter.table() != FilterMessage.ROOT
                        || filter.handle() == 0
                        || !prefs.contains(filter.pref())
                        || roots.contains(filter.handle() & TABLE_MASK))
                .toList();
    }

    /** All filters of a device's hook. Empty if the device does not exist. */
    static List<FilterMessage> filters(NetlinkConnection connection, int device, int parent) throws KernelException {
        FilterMessage.requestDump(connection.request(), device, parent);
        return connection
                .dump(TcUapi.RTM_NEWTFILTER, FilterMessage::decode)
                .orThrow("list the filters of device " + device, Errno.ENODEV, Errno.EINVAL);
    }
}
