package io.onlink.linux.firewall;

import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.nft.NftUapi;
import org.jspecify.annotations.Nullable;

/**
 * What a rule does with a packet.
 *
 * @param code {@code NF_*} or {@code NFT_*}
 * @param chain the chain to continue with, for a jump or goto
 */
record FirewallVerdict(int code, String chain) {
    /** Decodes the attributes of a data value. Returns null if it is no verdict. */
    static @Nullable FirewallVerdict of(AttributeReader data) throws NetlinkException {
        if (!data.next() || data.type() != NftUapi.NFTA_DATA_VERDICT) {
            return null;
        }
        int code = 0;
        String chain = "";
        AttributeReader verdict = data.nest();
        while (verdict.next()) {
            if (verdict.type() == NftUapi.NFTA_VERDICT_CODE) {
                code = verdict.be32();
            } else if (verdict.type() == NftUapi.NFTA_VERDICT_CHAIN) {
                chain = FirewallRules.text(verdict);
            }
        }
        return new FirewallVerdict(code, chain);
    }
}
