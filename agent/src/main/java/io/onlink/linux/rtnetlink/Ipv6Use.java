package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds IPv6 addresses and routes that other programs have added to a link. The kernel itself adds a
 * link-local address and its routes.
 */
final class Ipv6Use {
    private static final int IFADDRMSG_BYTES = 8;
    private static final int RTMSG_BYTES = 12;
    private static final byte[] ANY = new byte[16];

    /** Docker before version 27 adds this address to a bridge, and does not remove it with the network. */
    private static final Ip DOCKER_GATEWAY = Ip.parse("fe80::1");

    private final NetlinkConnection connection;

    Ipv6Use(NetlinkConnection connection) {
        this.connection = connection;
    }

    private record Address(int index, Ip ip, String text, boolean linkLocal, int protocol) {}

    private record Ipv6Route(Set<Integer> links, boolean hasNexthopObject, int protocol, Prefix dst, String text) {
        /**
         * If a route uses a nexthop object, the kernel may omit the link. Such a route counts as a use: the kernel has
         * already filtered by link.
         */
        boolean mayLeaveBy(int link) {
            return links.contains(link) || (links.isEmpty() && hasNexthopObject);
        }
    }

    /** Describes one IPv6 address or route of the link that another program added. Empty if there is none. */
    Optional<String> of(int link, Set<Ip> ours) throws KernelException {
        connection
                .request()
                .start(Uapi.RTM_GETADDR, Uapi.NLM_F_DUMP)
                .bytes(Uapi.AF_INET6, 0, 0, 0)
                .u32(0);
        List<Address> addresses = values(connection.dump(Uapi.RTM_NEWADDR, Ipv6Use::address), "addresses");
        // Before Linux 5.18 the kernel does not mark its link-local addresses, so they all count as the kernel's.
        boolean hasIfaProto = addresses.stream().anyMatch(address -> address.protocol != 0);
        Optional<String> address = addresses.stream()
                .filter(one -> one.index == link && one.protocol != Route.PROTOCOL && !ours.contains(one.ip))
                .filter(one -> !one.ip.equals(DOCKER_GATEWAY))
                .filter(one -> !one.linkLocal || (hasIfaProto && one.protocol != Uapi.IFAPROT_KERNEL_LL))
                .findFirst()
                .map(one -> "address " + one.text);
        return address.isPresent() ? address : route(link, ours);
    }

    private Optional<String> route(int link, Set<Ip> ours) throws KernelException {
        connection
                .request()
                .start(Uapi.RTM_GETROUTE, Uapi.NLM_F_DUMP)
                .bytes(Uapi.AF_INET6, 0, 0, 0)
                .bytes(0, 0, 0, 0)
                .u32(0)
                .u32(Uapi.RTA_OIF, link);
        return values(connection.dump(Uapi.RTM_NEWROUTE, Ipv6Use::ipv6Route), "routes").stream()
                .filter(ipv6Route -> ipv6Route.protocol != Uapi.RTPROT_KERNEL
                        && ipv6Route.protocol != Route.PROTOCOL
                        && ipv6Route.mayLeaveBy(link))
                // Docker also leaves a second route for our subnet behind.
                .filter(ipv6Route -> ipv6Route.dst.isSingleAddress()
                        || !ours.contains(ipv6Route.dst.base().next()))
                .findFirst()
                .map(ipv6Route -> "route " + ipv6Route.text + " (protocol " + ipv6Route.protocol + ")");
    }

    /** A kernel without IPv6 rejects the request or returns IPv4 entries, which the decoders ignore. */
    static <T> List<T> values(NetlinkConnection.Answer<T> answer, String what) throws KernelException {
        return answer.orThrow("list the IPv6 " + what, Errno.EOPNOTSUPP);
    }

    private static @Nullable Address address(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(IFADDRMSG_BYTES);
        if (message.u8(0) != Uapi.AF_INET6) {
            return null;
        }
        byte[] address = ANY;
        int protocol = 0;
        while (attributes.next()) {
            address = attributes.type() == Uapi.IFA_ADDRESS ? attributes.bytes() : address;
            protocol = attributes.type() == Uapi.IFA_PROTO ? attributes.u8() : protocol;
        }
        boolean linkLocal = message.u8(3) == Uapi.RT_SCOPE_LINK;
        String text = text(address, message.u8(1));
        return new Address(message.u32(4), Ip.of(address), text, linkLocal, protocol);
    }

    private static @Nullable Ipv6Route ipv6Route(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(RTMSG_BYTES);
        if (message.u8(0) != Uapi.AF_INET6) {
            return null;
        }
        byte[] dst = ANY;
        Set<Integer> links = Set.of();
        boolean hasNexthopObject = false;
        while (attributes.next()) {
            switch (attributes.type()) {
                case Uapi.RTA_DST -> dst = attributes.bytes();
                case Uapi.RTA_OIF -> links = Set.of(attributes.u32());
                case Uapi.RTA_MULTIPATH -> links = RouteMessage.paths(attributes);
                case Uapi.RTA_NH_ID -> hasNexthopObject = true;
                default -> {
                    // The other attributes do not name a link.
                }
            }
        }
        return new Ipv6Route(
                links, hasNexthopObject, message.u8(5), Prefix.of(Ip.of(dst), message.u8(1)), text(dst, message.u8(1)));
    }

    private static String text(byte[] address, int length) throws NetlinkException {
        try {
            return InetAddress.getByAddress(address).getHostAddress() + "/" + length;
        } catch (UnknownHostException e) {
            throw new NetlinkException("an IPv6 address of " + address.length + " bytes");
        }
    }
}
