package io.onlink.feature.workload.nft;

import io.onlink.linux.nft.NftChain;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftMatch;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftUapi;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Rules that lower the TCP MSS (RFC 9293 section 3.7.1) in the SYN segments that arrive from the mesh. These
 * connections must not depend on path MTU discovery:
 *
 * <ul>
 *   <li>A workload whose MTU exceeds that of an encrypted path would hang if it drops ICMP.
 *   <li>A peer as the client of a forwarded port would lower its MTU to this host's node IP, and with it that of its
 *       tunnel.
 *   <li>This host as the client of a forwarded port would hang. Linux does not cache the route to a local address, so
 *       an open socket never sees the new MTU.
 * </ul>
 */
final class MssClamp {
    /** After IPVS (100), whose replies look invalid until it has translated them. {@link NatTable} has rules here too. */
    static final NftChain FORWARD = new NftChain("forwarded", NftUapi.NF_INET_FORWARD, 150);

    /** After {@code srcnat} (100), which gives the reply its local source address back. */
    static final NftChain INPUT = new NftChain("clamp_input", NftUapi.NF_INET_LOCAL_IN, 150);

    private static final String TO_ROUTE = "clamp_to_route";
    private static final String TO_SMALLEST = "clamp_to_smallest";

    /** The input hook does not know the route's MTU. This fits the smallest one of IPv6. */
    private static final short OWN_MSS = 1220;

    private static final int TCP = 6;
    private static final int TCP_FLAGS = 13;
    private static final String SYN = "02";
    private static final int OPTION_MSS = 2;

    // include/uapi/linux/netfilter/nf_tables.h
    private static final int NFTA_EXTHDR_TYPE = 2;
    private static final int NFTA_EXTHDR_OFFSET = 3;
    private static final int NFTA_EXTHDR_LEN = 4;
    private static final int NFTA_EXTHDR_OP = 6;
    private static final int NFTA_EXTHDR_SREG = 7;
    private static final int NFT_EXTHDR_OP_TCPOPT = 1;
    private static final int NFTA_RT_DREG = 1;
    private static final int NFTA_RT_KEY = 2;
    private static final int NFT_RT_TCPMSS = 3;
    private static final int NFTA_BYTEORDER_SREG = 1;
    private static final int NFTA_BYTEORDER_DREG = 2;
    private static final int NFTA_BYTEORDER_OP = 3;
    private static final int NFTA_BYTEORDER_LEN = 4;
    private static final int NFTA_BYTEORDER_SIZE = 5;
    private static final int NFT_BYTEORDER_HTON = 1;

    /** The MSS that the routes to both ends allow. */
    private static final NftExpression ROUTE_MSS = new NftExpression(
            "rt", message -> message.be32(NFTA_RT_DREG, NftUapi.NFT_REG_1).be32(NFTA_RT_KEY, NFT_RT_TCPMSS));

    private static final NftExpression TO_NETWORK_ORDER = new NftExpression(
            "byteorder",
            message -> message.be32(NFTA_BYTEORDER_SREG, NftUapi.NFT_REG_1)
                    .be32(NFTA_BYTEORDER_DREG, NftUapi.NFT_REG_1)
                    .be32(NFTA_BYTEORDER_OP, NFT_BYTEORDER_HTON)
                    .be32(NFTA_BYTEORDER_LEN, Short.BYTES)
                    .be32(NFTA_BYTEORDER_SIZE, Short.BYTES));

    /** The kernel never raises the value. */
    private static final NftExpression SET_MSS = new NftExpression(
            "exthdr",
            message -> message.be32(NFTA_EXTHDR_SREG, NftUapi.NFT_REG_1)
                    .u8(NFTA_EXTHDR_TYPE, OPTION_MSS)
                    .be32(NFTA_EXTHDR_OFFSET, 2)
                    .be32(NFTA_EXTHDR_LEN, Short.BYTES)
                    .be32(NFTA_EXTHDR_OP, NFT_EXTHDR_OP_TCPOPT));

    private MssClamp() {}

    /**
     * The rules for the packets that arrive on these links. Each base chain gets one rule, because all packets of the host pass it.
     *
     * @param forwardedPort matches the connections to forwarded ports
     * @param local matches the packets with a source address of this host
     */
    static List<NftRule> rules(NftMatch forwardedPort, List<String> links, NftMatch local) {
        if (links.isEmpty()) {
            return List.of();
        }
        // The kernel masks four bytes without a function call. In TCP, these four bytes contain the flags.
        NftMatch maybeSyn = NftMatch.ANY.then(
                NftExpression.loadTransport(TCP_FLAGS - 1, Integer.BYTES),
                NftExpression.mask("00" + SYN + "0000"),
                NftExpression.compareU32(Comparison.NEQ, 0));
        NftExpression own = NftExpression.constant(
                ByteBuffer.allocate(Short.BYTES).putShort(OWN_MSS).array());
        List<NftRule> rules = new ArrayList<>();
        rules.add(new NftRule(
                FORWARD.name(), maybeSyn.then(NftExpression.goTo(TO_ROUTE)).steps()));
        rules.add(new NftRule(
                INPUT.name(),
                forwardedPort.then(NftExpression.goTo(TO_SMALLEST)).steps()));
        for (String link : links) {
            NftMatch syn = NftMatch.ANY
                    .named(NftUapi.NFT_META_IIFNAME, link)
                    .then(
                            NftExpression.loadMeta(NftUapi.NFT_META_L4PROTO),
                            NftExpression.compareU8(Comparison.EQ, TCP),
                            NftExpression.loadTransport(TCP_FLAGS, 1),
                            NftExpression.mask(SYN),
                            NftExpression.compareU8(Comparison.NEQ, 0));
            rules.add(new NftRule(
                    TO_ROUTE, syn.then(ROUTE_MSS, TO_NETWORK_ORDER, SET_MSS).steps()));
            rules.add(new NftRule(TO_SMALLEST, syn.and(local).then(own, SET_MSS).steps()));
        }
        return rules;
    }
}
