package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.ContainerBridges;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Link;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

    /** Docker attaches such a port before it moves the other end into the container. */
    private static final Pattern RUNTIME_PORT = Pattern.compile("veth[0-9a-f]{7}");

    /** A port, and where its other end is; {@code namespace} is negative if that is not in another one. */
    private record Veth(LinkMessage link, int master, int namespace, int peerIndex) {}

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

    /** A link has this interface index. {@code master} is the index of its bridge or bond, or not positive. */
    public record Attached(String name, int index, int master) {}

    /** Returns all links of the calling thread's network namespace, each with its master. */
    public static List<Attached> masters() throws KernelException {
        return allLinks().stream()
                .map(one -> new Attached(one.link.name(), one.link.index(), one.master))
                .toList();
    }

    /** Returns the MTUs of a bridge's ports in bytes. */
    public static List<Integer> mtus(String bridge) throws KernelException {
        List<Veth> all = allLinks();
        return all.stream()
                .filter(one -> one.link.name().equals(bridge))
                .flatMap(master -> all.stream().filter(port -> port.master == master.link.index()))
                .map(port -> port.link.mtu())
                .toList();
    }

    /**
     * Finds the bridges whose ports all lead to other network namespaces.
     *
     * @param own the bridge of the mesh, which is left out
     * @param underlay addresses in networks with other machines. On a host that is a container itself, the uplink is a veth too
     */
    public static ContainerBridges containerBridges(List<Link> links, String own, Collection<Ipv4> underlay)
            throws KernelException {
        return containerBridges(links, own, underlay, List.of());
    }

    /** The same, but the {@code known} bridges also count while they have no port. */
    public static ContainerBridges containerBridges(
            List<Link> links, String own, Collection<Ipv4> underlay, List<String> known) throws KernelException {
        List<Link> candidates = links.stream()
                .filter(link -> !link.name().equals(own)
                        && (link.kind().equals("bridge") || ContainerBridges.isExpected(link.name())))
                .toList();
        List<Veth> all = candidates.isEmpty() ? List.of() : allLinks();
        Map<String, Integer> indexes = all.stream()
                .collect(Collectors.toMap(one -> one.link.name(), one -> one.link.index(), (first, last) -> last));
        List<String> names = new ArrayList<>();
        List<String> except = new ArrayList<>();
        for (Link link : candidates) {
            int index = indexes.getOrDefault(link.name(), Integer.MIN_VALUE);
            List<Veth> ports = all.stream().filter(one -> one.master == index).toList();
            boolean inside = link.kind().equals("bridge")
                    && ports.stream()
                            .allMatch(port -> port.namespace >= 0
                                    || (port.link.kind().equals("veth") && isNamedByRuntime(port.link.name())))
                    && link.networks().noneMatch(network -> underlay.stream().anyMatch(network::contains));
            if (inside
                    && (ContainerBridges.hasRuntimeName(link.name())
                            || known.contains(link.name())
                            || ports.stream().anyMatch(port -> port.namespace >= 0))) {
                names.add(link.name());
            } else if (ContainerBridges.isExpected(link.name())) {
                except.add(link.name());
            }
        }
        return new ContainerBridges(names, except);
    }

    static boolean isNamedByRuntime(String port) {
        return RUNTIME_PORT.matcher(port).matches();
    }

    /** All addresses of the containers on a bridge, also those in their other networks. */
    public static Set<Ip> allAddresses(String bridge) throws KernelException {
        try (NetlinkConnection connection = NetlinkConnection.open()) {
            OptionalInt index = new LinkChanges(connection).index(bridge);
            Set<Ip> addresses = new HashSet<>();
            for (Veth port : allLinks()) {
                if (index.equals(OptionalInt.of(port.master))) {
                    addresses.addAll(peerAddresses(connection, new Veth(port.link, port.master, port.namespace, 0)));
                }
            }
            return addresses;
        }
    }

    private static List<Veth> allLinks() throws KernelException {
        try (NetlinkConnection connection = NetlinkConnection.open()) {
            LinkMessage.requestDump(connection.request());
            return connection.dump(Uapi.RTM_NEWLINK, BridgePort::veth).orThrow("list the links");
        }
    }

    private static Veth veth(MessageReader message) throws NetlinkException {
        LinkMessage link = LinkMessage.decode(message);
        AttributeReader attributes = message.attributes(IFINFOMSG_BYTES);
        int namespace = link.kind().equals("veth") && attributes.find(Uapi.IFLA_LINK_NETNSID) ? attributes.u32() : -1;
        int peerIndex = attributes.find(Uapi.IFLA_LINK) ? attributes.u32() : link.index();
        return new Veth(link, LinkMessage.master(message), namespace, peerIndex);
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
