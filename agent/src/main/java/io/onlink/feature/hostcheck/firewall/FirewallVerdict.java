package io.onlink.feature.hostcheck.firewall;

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
        AttributeReader verdict = data.nest();
        return new FirewallVerdict(
                verdict.findBe32(NftUapi.NFTA_VERDICT_CODE, 0), NftUapi.findName(verdict, NftUapi.NFTA_VERDICT_CHAIN));
    }
}
