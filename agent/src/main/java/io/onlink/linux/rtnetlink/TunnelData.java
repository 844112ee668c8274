package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.linux.model.Device;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** IFLA_INFO_DATA of tunnel links ({@code include/uapi/linux/if_tunnel.h}). */
final class TunnelData {
    /** The numbers of a kind's attributes; {@link #NONE} where it has none. The output key follows the input key. */
    private record Attributes(int local, int remote, int ttl, int tos, int pmtudisc, int key, int udpPort) {}

    private static final int NONE = -1;
    private static final Attributes IPTUN = new Attributes(2, 3, 4, 5, 10, NONE, 18);
    private static final Map<String, Attributes> KINDS = Map.of(
            "ipip",
            IPTUN,
            "sit",
            IPTUN,
            "gre",
            new Attributes(6, 7, 8, 9, 10, 4, NONE),
            "vti",
            new Attributes(4, 5, NONE, NONE, NONE, 2, NONE));

    private static final int IFLA_IPTUN_ENCAP_TYPE = 15;
    private static final int IFLA_IPTUN_ENCAP_SPORT = 17;
    private static final int TUNNEL_ENCAP_FOU = 1;
    private static final int IFLA_GRE_IFLAGS = 2;
    private static final int IFLA_GRE_OFLAGS = 3;
    private static final int IFLA_GRE_COLLECT_METADATA = 18;
    private static final int GRE_KEY = 0x2000;

    private TunnelData() {}

    /** Reads the data of a link; null if its kind is no tunnel. */
    static @Nullable Device read(String link, String kindName, AttributeReader data) throws NetlinkException {
        Attributes of = KINDS.get(kindName);
        if (of == null) {
            return null;
        }
        Ipv4 local = Ipv4.ANY;
        Ipv4 remote = Ipv4.ANY;
        int ttl = 0;
        int tos = 0;
        boolean pmtudisc = false;
        long key = 0;
        int udpPort = 0;
        int sourcePort = 0;
        while (data.next()) {
            int type = data.type();
            local = type == of.local ? data.address() : local;
            remote = type == of.remote ? data.address() : remote;
            ttl = type == of.ttl ? data.u8() : ttl;
            tos = type == of.tos ? data.u8() : tos;
            pmtudisc = type == of.pmtudisc ? data.u8() != 0 : pmtudisc;
            key = type == of.key ? Integer.toUnsignedLong(data.be32()) : key;
            udpPort = type == of.udpPort ? data.be16() : udpPort;
            sourcePort = of.udpPort != NONE && type == IFLA_IPTUN_ENCAP_SPORT ? data.be16() : sourcePort;
        }
        return new Device(link, kindName, local, remote, key, udpPort, sourcePort, new OuterHeader(ttl, tos, pmtudisc));
    }

    static void write(MessageWriter data, Device device) {
        Attributes of = Objects.requireNonNull(KINDS.get(device.kind()));
        if (device.isShared()) {
            data.bytes(IFLA_GRE_COLLECT_METADATA, new byte[0]);
        } else {
            data.address(of.local, device.local()).address(of.remote, device.remote());
        }
        if (of.ttl != NONE) {
            OuterHeader header = device.header();
            data.u8(of.ttl, header.ttl()).u8(of.tos, header.tos()).u8(of.pmtudisc, header.pmtudisc() ? 1 : 0);
        }
        if (device.key() != 0) {
            data.be32(of.key, (int) device.key()).be32(of.key + 1, (int) device.key());
            if (device.kind().equals("gre")) {
                data.be16(IFLA_GRE_IFLAGS, GRE_KEY).be16(IFLA_GRE_OFLAGS, GRE_KEY);
            }
        }
        if (device.udpPort() != 0) {
            data.u16(IFLA_IPTUN_ENCAP_TYPE, TUNNEL_ENCAP_FOU)
                    .be16(IFLA_IPTUN_ENCAP_SPORT, device.sourcePort())
                    .be16(of.udpPort, device.udpPort());
        }
    }
}
