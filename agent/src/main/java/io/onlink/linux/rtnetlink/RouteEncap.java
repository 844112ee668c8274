package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import org.jspecify.annotations.Nullable;

/** The outer header that a route has for an {@code external} link: RTA_ENCAP, {@code include/uapi/linux/lwtunnel.h}. */
public record RouteEncap(Ipv4 source, Ipv4 destination, OuterHeader header) {
    /** The RTA_ENCAP_TYPE of such routes. */
    static final int LWTUNNEL_ENCAP_IP = 2;

    private static final int LWTUNNEL_IP_DST = 2;
    private static final int LWTUNNEL_IP_SRC = 3;
    private static final int LWTUNNEL_IP_TTL = 4;
    private static final int LWTUNNEL_IP_TOS = 5;
    private static final int LWTUNNEL_IP_FLAGS = 6;
    private static final int TUNNEL_DONT_FRAGMENT = 0x0100;

    /** Null if it has a flag that the agent never writes, such as the one for a key. */
    static @Nullable RouteEncap read(AttributeReader attributes) throws NetlinkException {
        Ipv4 source = Ipv4.ANY;
        Ipv4 destination = Ipv4.ANY;
        int ttl = 0;
        int tos = 0;
        int flags = 0;
        while (attributes.next()) {
            switch (attributes.type()) {
                case LWTUNNEL_IP_SRC -> source = attributes.address();
                case LWTUNNEL_IP_DST -> destination = attributes.address();
                case LWTUNNEL_IP_TTL -> ttl = attributes.u8();
                case LWTUNNEL_IP_TOS -> tos = attributes.u8();
                case LWTUNNEL_IP_FLAGS -> flags = attributes.be16();
                default -> {
                    // The id has no effect without its flag.
                }
            }
        }
        return (flags & ~TUNNEL_DONT_FRAGMENT) != 0
                ? null
                : new RouteEncap(source, destination, new OuterHeader(ttl, tos, flags != 0));
    }

    void write(MessageWriter route) {
        route.u16(Uapi.RTA_ENCAP_TYPE, LWTUNNEL_ENCAP_IP)
                .nest(
                        Uapi.RTA_ENCAP,
                        encap -> encap.address(LWTUNNEL_IP_SRC, source)
                                .address(LWTUNNEL_IP_DST, destination)
                                .u8(LWTUNNEL_IP_TTL, header.ttl())
                                .u8(LWTUNNEL_IP_TOS, header.tos())
                                .be16(LWTUNNEL_IP_FLAGS, header.pmtudisc() ? TUNNEL_DONT_FRAGMENT : 0));
    }
}
