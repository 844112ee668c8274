package io.onlink.linux.rtnetlink;

import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Recognizes the notifications that a container causes when it starts or ends on a bridge. Its packets are routed with
 * the bridge as their link, so no route or rule depends on its veth. This class is not thread-safe.
 */
final class ContainerPorts {
    private static final int IFINFOMSG_BYTES = 16;
    private static final int AF_BRIDGE = 7;
    private static final int IFLA_INFO_SLAVE_KIND = 4;
    private static final int MAX_KIND_BYTES = 64;

    /** The field {@code ifi_change} has all bits set for a link that was just created or moved here. */
    private static final int CHANGE_OFFSET = 12;

    /** These veths have had no carrier, except as the port of a container. */
    private final Set<Integer> unused = new HashSet<>();

    private final Map<Integer, LinkMessage> bridges = new HashMap<>();

    /** The first port decides whether a bridge counts as one for containers, so only further ports are routine. */
    private final Set<Integer> withPorts = new HashSet<>();

    /** Takes each notification about a link, in their order. Returns whether it concerns only such a port. */
    boolean isAboutPort(MessageReader message) throws NetlinkException {
        message.requirePayload(IFINFOMSG_BYTES);
        if (message.u8(0) == AF_BRIDGE) {
            return true;
        }
        LinkMessage link = LinkMessage.decode(message);
        int index = link.index();
        if (message.type() == Uapi.RTM_DELLINK) {
            bridges.remove(index);
            withPorts.remove(index);
            return unused.remove(index);
        }
        if (link.kind().equals("bridge")) {
            // A new port can change the bridge's MAC address or offloads.
            boolean same = link.equals(bridges.put(index, link));
            if (!same) {
                withPorts.remove(index);
            }
            return same;
        }
        int master = LinkMessage.master(message);
        boolean routine = link.kind().equals("veth")
                && (master == 0
                        ? !link.carrier() && (unused.contains(index) || message.u32(CHANGE_OFFSET) == -1)
                        : leadsToContainer(message, link));
        if (routine) {
            unused.add(index);
        } else {
            unused.remove(index);
        }
        return routine && (master == 0 || !withPorts.add(master));
    }

    /** While a veth is being deleted, the kernel no longer says where its other end was. */
    private boolean leadsToContainer(MessageReader message, LinkMessage link) throws NetlinkException {
        AttributeReader info = message.attributes(IFINFOMSG_BYTES).findNest(Uapi.IFLA_LINKINFO);
        return info.find(IFLA_INFO_SLAVE_KIND)
                && info.text(MAX_KIND_BYTES).equals("bridge")
                && (message.attributes(IFINFOMSG_BYTES).find(Uapi.IFLA_LINK_NETNSID)
                        || BridgePort.isNamedByRuntime(link.name())
                        || (!link.up() && unused.contains(link.index())));
    }

    /** Forgets all links, because notifications were lost. */
    void clear() {
        unused.clear();
        bridges.clear();
        withPorts.clear();
    }
}
