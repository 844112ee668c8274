package io.onlink.feature.hostcheck.firewall;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.nft.NftUapi;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A rule of IPv4 destination NAT, as {@code docker run -p} writes it. Access rules do not cover the node IP, so such a rule can bypass them.
 *
 * @param at the only address of the host at which the rule applies; empty for all
 * @param port that of the target; 0 if the rule keeps the port
 */
public record PublishedPort(Optional<Ip> at, Ip target, int port) {
    // include/uapi/linux/netfilter/nf_tables_compat.h and nf_tables.h
    private static final int NFTA_TARGET_REV = 2;
    private static final int NFTA_TARGET_INFO = 3;
    private static final int NFTA_NAT_REG_PROTO_MIN = 5;

    // struct nf_nat_range of nf_nat.h, which iptables uses from revision 1 on
    private static final int RANGE_ADDRESS = 4;
    private static final int RANGE_PORT = 36;

    /** The offset of the destination in the header (RFC 791 section 3.1). */
    private static final int DESTINATION = 16;

    /** Empty for any other rule. */
    static Optional<PublishedPort> of(FirewallRules.Rule rule) {
        Map<Integer, byte[]> registers = new HashMap<>();
        Optional<Ip> at = Optional.empty();
        boolean destination = false;
        try {
            for (AttributeReader list = rule.expressions(); list.next(); ) {
                FirewallExpression e = FirewallExpression.decode(list.nest());
                byte[] info = e.bytes(NFTA_TARGET_INFO);
                if (destination && e.name.equals("cmp") && e.number(NftUapi.NFTA_CMP_OP) == 0) {
                    at = address(e.value(NftUapi.NFTA_CMP_DATA));
                } else if (e.name.equals("immediate")) {
                    registers.put(e.number(NftUapi.NFTA_IMMEDIATE_DREG), e.value(NftUapi.NFTA_IMMEDIATE_DATA));
                } else if (e.name.equals("nat") && e.number(NftUapi.NFTA_NAT_TYPE) != NftUapi.NFT_NAT_SNAT) {
                    return of(
                            at,
                            registers.getOrDefault(e.number(NftUapi.NFTA_NAT_REG_ADDR_MIN), new byte[0]),
                            registers.getOrDefault(e.number(NFTA_NAT_REG_PROTO_MIN), new byte[0]));
                } else if (e.name.equals("target")
                        && e.text(NftUapi.NFTA_TARGET_NAME).equals("DNAT")
                        && e.number(NFTA_TARGET_REV) > 0
                        && rule.chain.table().filters(Family.IPV4)) {
                    return of(
                            at,
                            Arrays.copyOfRange(info, RANGE_ADDRESS, RANGE_ADDRESS + Integer.BYTES),
                            Arrays.copyOfRange(info, RANGE_PORT, info.length));
                }
                destination = e.name.equals("payload")
                        && e.number(NftUapi.NFTA_PAYLOAD_BASE) == NftUapi.NFT_PAYLOAD_NETWORK_HEADER
                        && e.number(NftUapi.NFTA_PAYLOAD_OFFSET) == DESTINATION;
            }
        } catch (NetlinkException e) {
            // The check of the firewall reports a rule that cannot be read.
        }
        return Optional.empty();
    }

    private static Optional<PublishedPort> of(Optional<Ip> at, byte[] target, byte[] port) {
        return address(target)
                .map(ip -> new PublishedPort(
                        at,
                        ip,
                        ByteBuffer.wrap(Arrays.copyOf(port, Short.BYTES)).getChar()));
    }

    private static Optional<Ip> address(byte[] bytes) {
        return bytes.length == Integer.BYTES ? Optional.of(Ip.of(bytes)) : Optional.empty();
    }
}
