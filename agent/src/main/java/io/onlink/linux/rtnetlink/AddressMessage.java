package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Ipv6;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Route;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;

/**
 * An address of a link ({@code struct ifaddrmsg}, rtnetlink(7)).
 *
 * @param index index of its link
 * @param local IFA_LOCAL
 * @param length ifa_prefixlen in bits
 * @param secondary IFA_F_SECONDARY: an older address has the same prefix. If that one is deleted, the kernel deletes
 *     this one too, unless {@code promote_secondaries} is set
 * @param protocol IFA_PROTO: the program that added the address; 0 if unset or the kernel is older than 5.18
 */
public record AddressMessage(int index, Ip local, int length, boolean secondary, int protocol) {
    private static final int IFADDRMSG_BYTES = 8;

    public static AddressMessage decode(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(IFADDRMSG_BYTES);
        Family family = Uapi.family(message.u8(0));
        Ip local = family == Family.IPV4 ? Ipv4.ANY : Ipv6.ANY;
        boolean hasLocal = false;
        int protocol = 0;
        while (attributes.next()) {
            // IPv6 has IFA_LOCAL only for an address with a peer.
            if (attributes.type() == Uapi.IFA_LOCAL || (attributes.type() == Uapi.IFA_ADDRESS && !hasLocal)) {
                local = attributes.address(family);
                hasLocal = attributes.type() == Uapi.IFA_LOCAL;
            }
            protocol = attributes.type() == Uapi.IFA_PROTO ? attributes.u8() : protocol;
        }
        int length = message.u8(1);
        if (length > family.bits()) {
            throw new NetlinkException("an address with a prefix length of " + length);
        }
        return new AddressMessage(message.u32(4), local, length, (message.u8(2) & Uapi.IFA_F_SECONDARY) != 0, protocol);
    }

    /** Whether both have the same address and prefix length. */
    boolean matches(Link.Address address) {
        return local.equals(address.ip()) && length == address.length();
    }

    /** Converts to the agent's model. Without {@code hasIfaProto} the kernel does not record who added an address. */
    Link.Address address(boolean hasIfaProto) {
        return new Link.Address(local, length, OwnershipMark.maker(this, hasIfaProto));
    }

    static void requestDump(MessageWriter writer, Family family) {
        writer.start(Uapi.RTM_GETADDR, Uapi.NLM_F_DUMP)
                .bytes(Uapi.af(family), 0, 0, 0)
                .u32(0);
    }

    /** Adds (RTM_NEWADDR) or deletes (RTM_DELADDR) an address. Marks an added address with IFA_PROTO 114. */
    public static void write(MessageWriter writer, int type, Link.Address address, int index) {
        MessageWriter message = writer.start(type, type == Uapi.RTM_NEWADDR ? Uapi.NLM_F_CREATE | Uapi.NLM_F_EXCL : 0)
                .bytes(Uapi.af(address.ip().family()), address.length(), 0, 0)
                .u32(index)
                .address(Uapi.IFA_LOCAL, address.ip())
                .address(Uapi.IFA_ADDRESS, address.ip());
        if (type == Uapi.RTM_NEWADDR) {
            message.u8(Uapi.IFA_PROTO, Route.PROTOCOL);
            if (address.ip() instanceof Ipv6) {
                // The subnet is this host's alone, so the address is usable at once.
                message.u32(
                        Uapi.IFA_FLAGS, Uapi.IFA_F_NODAD | (address.length() == 128 ? Uapi.IFA_F_NOPREFIXROUTE : 0));
            }
        }
    }
}
