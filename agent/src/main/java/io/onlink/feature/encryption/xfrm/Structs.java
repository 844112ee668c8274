package io.onlink.feature.encryption.xfrm;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.encryption.ipsec.EspPolicy;
import io.onlink.feature.encryption.ipsec.EspState;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.Uapi;
import java.nio.ByteOrder;

/** The parts that messages about states and about policies share, as 64-bit processors lay them out. */
final class Structs {
    /** The {@code reqid} that marks states and policies as ours. IKE daemons count theirs up from small numbers. */
    static final int REQID = 114_000_000;

    private Structs() {}

    /** {@code struct xfrm_selector}, 56 bytes. */
    static void selector(MessageWriter out, EspPolicy.Selector selector) {
        address(out, selector.dst());
        address(out, selector.src());
        port(out, selector.dstPort());
        port(out, selector.srcPort());
        family(out, prefixLength(selector.dst()), prefixLength(selector.src()));
        out.bytes(selector.protocol(), 0, 0, 0);
        // No link. The kernel ignores the field "user" for packets, but it keeps our selectors distinct from all
        // others.
        out.u32(0).u32(REQID);
    }

    private static int prefixLength(Ipv4 address) {
        return address.equals(Ipv4.ANY) ? 0 : 32;
    }

    private static void port(MessageWriter out, int port) {
        out.be32(port == 0 ? 0 : port << 16 | 0xffff);
    }

    /** {@code struct xfrm_id}, 24 bytes. */
    static void id(MessageWriter out, EspState state) {
        address(out, state.dst());
        out.be32(state.spi()).bytes(XfrmUapi.IPPROTO_ESP, 0, 0, 0);
    }

    /** {@code xfrm_address_t}, 16 bytes. */
    static void address(MessageWriter out, Ipv4 address) {
        zeros(out.be32(address.bits()), 12);
    }

    /** AF_INET in 16 bits, and the two 8-bit fields after it. */
    static void family(MessageWriter out, int first, int second) {
        boolean little = ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN;
        out.bytes(little ? Uapi.AF_INET : 0, little ? 0 : Uapi.AF_INET, first, second);
    }

    /** {@code struct xfrm_lifetime_cfg} and {@code _cur}, 96 bytes. A limit would stop traffic while the agent is down. */
    static void unlimitedLifetime(MessageWriter out) {
        for (int limit = 0; limit < 4; limit++) {
            out.u32(-1).u32(-1);
        }
        zeros(out, 64);
    }

    static int mode(EspState state) {
        return state.tunnel() ? XfrmUapi.XFRM_MODE_TUNNEL : XfrmUapi.XFRM_MODE_TRANSPORT;
    }

    static void zeros(MessageWriter out, int bytes) {
        for (int written = 0; written < bytes; written += Integer.BYTES) {
            out.u32(0);
        }
    }

    static int be32(MessageReader in, int offset) {
        return in.isLittleEndian() ? Integer.reverseBytes(in.u32(offset)) : in.u32(offset);
    }

    static long u64(MessageReader in, int offset) {
        long first = Integer.toUnsignedLong(in.u32(offset));
        long second = Integer.toUnsignedLong(in.u32(offset + Integer.BYTES));
        return in.isLittleEndian() ? second << 32 | first : first << 32 | second;
    }
}
