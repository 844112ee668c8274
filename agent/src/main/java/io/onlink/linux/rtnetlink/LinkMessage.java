package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Ipv4;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Link;
import io.onlink.linux.model.Route;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A link ({@code struct ifinfomsg}, rtnetlink(7)).
 *
 * @param index interface index
 * @param name IFLA_IFNAME
 * @param kind IFLA_INFO_KIND, such as ipip or bridge; empty for hardware
 * @param mtu IFLA_MTU in bytes
 * @param up IFF_UP
 * @param carrier IFF_LOWER_UP
 * @param local local address of a tunnel link, otherwise 0.0.0.0
 * @param remote remote address of a tunnel link, otherwise 0.0.0.0
 * @param forwards its IPv4 sysctl {@code forwarding}; true for a link without IPv4
 * @param tunnel from IFLA_INFO_DATA, IFLA_GROUP and IFLA_AF_SPEC
 */
public record LinkMessage(
        int index,
        String name,
        String kind,
        int mtu,
        boolean up,
        boolean carrier,
        Ipv4 local,
        Ipv4 remote,
        boolean forwards,
        Link.Tunnel tunnel) {
    private static final int IFLA_INET_CONF = 1;
    /** {@code include/uapi/linux/if.h}. */
    private static final int IFF_LOWER_UP = 1 << 16;

    /** {@code include/uapi/linux/ip.h}. */
    private static final int IPV4_DEVCONF_FORWARDING = 1;

    private static final int IPV4_DEVCONF_RP_FILTER = 8;

    private static final int RP_FILTER_LOOSE = 2;
    private static final int IFINFOMSG_BYTES = 16;

    /** Longest link kind accepted, in bytes ({@code MODULE_NAME_LEN}). */
    private static final int MAX_KIND_BYTES = 64;

    public static LinkMessage decode(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(IFINFOMSG_BYTES);
        String name = "";
        Kind kind = Kind.NONE;
        int mtu = 0;
        boolean marked = false;
        AttributeReader conf = null;
        while (attributes.next()) {
            switch (attributes.type()) {
                case Uapi.IFLA_IFNAME -> name = attributes.text(Uapi.IFNAMSIZ - 1);
                case Uapi.IFLA_MTU -> mtu = attributes.u32();
                case Uapi.IFLA_LINKINFO -> kind = kind(name, attributes.nest());
                case Uapi.IFLA_GROUP -> marked = attributes.u32() == Route.PROTOCOL;
                case Uapi.IFLA_AF_SPEC -> conf = ipv4Settings(attributes.nest());
                default -> {
                    // A link has about sixty more attributes.
                }
            }
        }
        boolean up = (message.u32(8) & Uapi.IFF_UP) != 0;
        boolean carrier = (message.u32(8) & IFF_LOWER_UP) != 0;
        boolean forwards = conf == null || setting(conf, IPV4_DEVCONF_FORWARDING) != 0;
        Device data = kind.data;
        if (data == null) {
            return new LinkMessage(
                    message.u32(4), name, kind.name, mtu, up, carrier, Ipv4.ANY, Ipv4.ANY, forwards, Link.Tunnel.NONE);
        }
        boolean ours = marked && name.startsWith(Device.PREFIX);
        Link.Tunnel tunnel = new Link.Tunnel(
                data.header(),
                ours ? Optional.of(data) : Optional.empty(),
                conf != null && setting(conf, IPV4_DEVCONF_RP_FILTER) == RP_FILTER_LOOSE);
        return new LinkMessage(
                message.u32(4), name, kind.name, mtu, up, carrier, data.local(), data.remote(), forwards, tunnel);
    }

    /** The contents of IFLA_LINKINFO; data only for a tunnel. */
    private record Kind(String name, @Nullable Device data) {
        static final Kind NONE = new Kind("", null);
    }

    /** Relies on the kernel's order: IFLA_IFNAME comes before IFLA_LINKINFO. */
    private static Kind kind(String link, AttributeReader attributes) throws NetlinkException {
        String kind = kindName(attributes);
        if (kind.equals(Device.WIREGUARD)) {
            return new Kind(kind, Device.wireGuard(link));
        }
        return new Kind(
                kind, attributes.find(Uapi.IFLA_INFO_DATA) ? TunnelData.read(link, kind, attributes.nest()) : null);
    }

    private static String kindName(AttributeReader info) throws NetlinkException {
        return info.find(Uapi.IFLA_INFO_KIND) ? info.text(MAX_KIND_BYTES) : "";
    }

    /** A reader at IFLA_INET_CONF; null if there is none. */
    private static @Nullable AttributeReader ipv4Settings(AttributeReader families) throws NetlinkException {
        AttributeReader inet = families.findNest(Uapi.AF_INET);
        return inet.find(IFLA_INET_CONF) ? inet : null;
    }

    /** The kernel sends IFLA_INET_CONF as an array that starts with setting 1. */
    private static int setting(AttributeReader conf, int number) throws NetlinkException {
        return conf.u32At((number - 1) * Integer.BYTES);
    }

    /** Sets {@code rp_filter} to 2. This also works in a container, where /proc/sys is read-only. */
    static void writeLoose(MessageWriter writer, String name) {
        start(writer, Uapi.RTM_NEWLINK, 0, 0)
                .text(Uapi.IFLA_IFNAME, name)
                .nest(
                        Uapi.IFLA_AF_SPEC,
                        families -> families.nest(
                                Uapi.AF_INET,
                                inet -> inet.nest(
                                        IFLA_INET_CONF, conf -> conf.u32(IPV4_DEVCONF_RP_FILTER, RP_FILTER_LOOSE))));
    }

    /** Creates or changes a carrier's link, in the link group that marks it as ours. */
    static void writeDevice(MessageWriter writer, Device device, boolean exists) {
        start(writer, Uapi.RTM_NEWLINK, exists ? 0 : Uapi.NLM_F_CREATE | Uapi.NLM_F_EXCL, 0)
                .text(Uapi.IFLA_IFNAME, device.name())
                .u32(Uapi.IFLA_GROUP, Route.PROTOCOL)
                .nest(Uapi.IFLA_LINKINFO, info -> {
                    info.text(Uapi.IFLA_INFO_KIND, device.kind());
                    if (!device.isWireGuard()) {
                        info.nest(Uapi.IFLA_INFO_DATA, data -> TunnelData.write(data, device));
                    }
                });
    }

    public static void requestDump(MessageWriter writer) {
        start(writer, Uapi.RTM_GETLINK, Uapi.NLM_F_DUMP, 0).u32(Uapi.IFLA_EXT_MASK, Uapi.RTEXT_FILTER_SKIP_STATS);
    }

    static void request(MessageWriter writer, String name) {
        start(writer, Uapi.RTM_GETLINK, 0, 0).text(Uapi.IFLA_IFNAME, name);
    }

    static void request(MessageWriter writer, int index) {
        writer.start(Uapi.RTM_GETLINK, 0).u32(0).u32(index).u32(0).u32(0);
    }

    /**
     * Creates a link. An ipip link gets the local address unless that is 0.0.0.0.
     *
     * <p>With an address the kernel would set DF on all outer packets. Like tunl0, the link copies DF from the inner packet
     * instead, so that routers can fragment large packets.
     */
    public static void writeCreate(MessageWriter writer, String name, String kind, Ipv4 local) {
        start(writer, Uapi.RTM_NEWLINK, Uapi.NLM_F_CREATE | Uapi.NLM_F_EXCL, 0)
                .text(Uapi.IFLA_IFNAME, name)
                .nest(Uapi.IFLA_LINKINFO, info -> {
                    info.text(Uapi.IFLA_INFO_KIND, kind);
                    if (!local.equals(Ipv4.ANY)) {
                        info.nest(
                                Uapi.IFLA_INFO_DATA,
                                data -> data.address(Uapi.IFLA_IPTUN_LOCAL, local)
                                        .u8(Uapi.IFLA_IPTUN_PMTUDISC, 0));
                    }
                });
    }

    public static void writeMtu(MessageWriter writer, String name, int mtu) {
        start(writer, Uapi.RTM_NEWLINK, 0, 0).text(Uapi.IFLA_IFNAME, name).u32(Uapi.IFLA_MTU, mtu);
    }

    public static void writeUp(MessageWriter writer, String name) {
        start(writer, Uapi.RTM_NEWLINK, 0, Uapi.IFF_UP).text(Uapi.IFLA_IFNAME, name);
    }

    static void writeDown(MessageWriter writer, String name) {
        writer.start(Uapi.RTM_NEWLINK, 0).u32(0).u32(0).u32(0).u32(Uapi.IFF_UP).text(Uapi.IFLA_IFNAME, name);
    }

    static void writeDelete(MessageWriter writer, String name) {
        start(writer, Uapi.RTM_DELLINK, 0, 0).text(Uapi.IFLA_IFNAME, name);
    }

    /** Index of the bridge or bond that the link is a port of (IFLA_MASTER); 0 for none. */
    public static int master(MessageReader message) throws NetlinkException {
        AttributeReader attributes = message.attributes(IFINFOMSG_BYTES);
        return attributes.find(Uapi.IFLA_MASTER) ? attributes.u32() : 0;
    }

    /**
     * The link's name if it is on top of the link with that index, as a VLAN is, or a port of it (IFLA_MASTER).
     * Otherwise null.
     */
    static @Nullable String nameIfStackedOn(MessageReader message, int index) throws NetlinkException {
        AttributeReader attributes = message.attributes(IFINFOMSG_BYTES);
        String name = "";
        int lower = 0;
        boolean port = false;
        boolean lowerIsElsewhere = false;
        while (attributes.next()) {
            switch (attributes.type()) {
                case Uapi.IFLA_IFNAME -> name = attributes.text(Uapi.IFNAMSIZ - 1);
                case Uapi.IFLA_LINK -> lower = lower == 0 ? attributes.u32() : lower;
                case Uapi.IFLA_LINKINFO -> lower = lowerLink(attributes.nest(), lower);
                case Uapi.IFLA_MASTER -> port = attributes.u32() == index;
                case Uapi.IFLA_LINK_NETNSID -> lowerIsElsewhere = true;
                default -> {
                    // The other attributes do not matter here.
                }
            }
        }
        return port || (!lowerIsElsewhere && lower == index && message.u32(4) != index) ? name : null;
    }

    /**
     * Index of the link below. IFLA_LINK of a veth is its peer, which is not below it. A VXLAN has the index in its own
     * data.
     */
    private static int lowerLink(AttributeReader info, int iflaLink) throws NetlinkException {
        String kind = kindName(info);
        AttributeReader data = info.findNest(Uapi.IFLA_INFO_DATA);
        if (kind.equals("vxlan") && data.find(Uapi.IFLA_VXLAN_LINK)) {
            return data.u32();
        }
        return kind.equals("veth") ? -1 : iflaLink;
    }

    /** With index 0 the kernel finds the link by its name. */
    private static MessageWriter start(MessageWriter writer, int type, int flags, int linkFlags) {
        return writer.start(type, flags).u32(0).u32(0).u32(linkFlags).u32(linkFlags);
    }
}
