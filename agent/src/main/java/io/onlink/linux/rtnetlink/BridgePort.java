package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Ip;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * A link that is attached to a bridge.
 *
 * @param name its name on this host
 * @param mtu in bytes
 * @param addresses global addresses of its other end, if that is in another network namespace, as for a container
 */
public record BridgePort(String name, int mtu, List<Ip> addresses) {
    private static final int IFINFOMSG_BYTES = 16;
    private static final int IFADDRMSG_BYTES = 8;

    /** From {@code linux/if_addr.h}, since Linux 4.20. */
    private static final int IFA_TARGET_NETNSID = 10;

    /** A port, and where its other end is; {@code namespace} is negative if that is not in another one. */
    private record Veth(LinkMessage link, int namespace, int peerIndex) {}

    /** The ports of a bridge in the calling thread's network namespace; none if it does not exist. Needs CAP_NET_ADMIN. */
    public static List<BridgePort> of(String bridge) throws KernelException {
        try (NetlinkConnection connection = NetlinkConnection.open()) {
            OptionalInt index = new LinkChanges(connection).index(bridge);
            if (index.isEmpty()) {
                return List.of();
            }
            LinkMessage.requestDump(connection.request());
            NetlinkConnection.Answer<Veth> links = connection.dump(
                    Uapi.RTM_NEWLINK,
                    message -> LinkMessage.master(message) == index.getAsInt() ? veth(message) : null);
            List<BridgePort> ports = new ArrayList<>();
            for (Veth port : links.orThrow("list the ports of " + bridge)) {
                ports.add(new BridgePort(port.link.name(), port.link.mtu(), peerAddresses(connection, port)));
            }
            return ports;
        }
    }

    private static Veth veth(MessageReader message) throws NetlinkException {
        LinkMessage link = LinkMessage.decode(message);
        AttributeReader attributes = message.attributes(IFINFOMSG_BYTES);
        int namespace = link.kind().equals("veth") && attributes.find(Uapi.IFLA_LINK_NETNSID) ? attributes.u32() : -1;
        int peerIndex = attributes.find(Uapi.IFLA_LINK) ? attributes.u32() : link.index();
        return new Veth(link, namespace, peerIndex);
    }

    /** None if the container has just ended. */
    private static List<Ip> peerAddresses(NetlinkConnection connection, Veth port) throws KernelException {
        if (port.namespace < 0) {
            return List.of();
        }
        connection
                .request()
                .start(Uapi.RTM_GETADDR, Uapi.NLM_F_DUMP)
                .u32(0)
                .u32(port.peerIndex)
                .u32(IFA_TARGET_NETNSID, port.namespace);
        return connection.dump(Uapi.RTM_NEWADDR, BridgePort::address).values();
    }

    /** An older kernel ignores the namespace and answers with this host's addresses. */
    private static @Nullable Ip address(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(IFADDRMSG_BYTES);
        boolean isIp = message.u8(0) == Uapi.AF_INET || message.u8(0) == Uapi.AF_INET6;
        boolean global = message.u8(3) == 0;
        boolean elsewhere = false;
        Ip address = null;
        while (isIp && attributes.next()) {
            elsewhere |= attributes.type() == IFA_TARGET_NETNSID;
            if (attributes.type() == Uapi.IFA_LOCAL || (attributes.type() == Uapi.IFA_ADDRESS && address == null)) {
                address = Ip.of(attributes.bytes());
            }
        }
        return global && elsewhere ? address : null;
    }
}
