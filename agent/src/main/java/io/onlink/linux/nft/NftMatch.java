package io.onlink.linux.nft;

import io.onlink.guard.DropReason;
import io.onlink.inet.Family;
import io.onlink.inet.Prefix;
import io.onlink.linux.nft.NftExpression.Compare;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftExpression.Count;
import io.onlink.linux.nft.NftExpression.InputLink;
import io.onlink.linux.nft.NftExpression.LinkProperty;
import io.onlink.linux.nft.NftExpression.Load;
import io.onlink.linux.nft.NftExpression.LoadMeta;
import io.onlink.linux.nft.NftExpression.LoadPort;
import io.onlink.linux.nft.NftExpression.Lookup;
import io.onlink.route.Outer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** The expressions of a rule in a table of the family inet, built from left to right. Immutable. */
record NftMatch(List<NftExpression> steps) {
    static final NftMatch ANY = new NftMatch(List.of());

    static NftMatch family(Family family) {
        return ANY.of(family);
    }

    /** The {@code NFPROTO_*} of an IP version. */
    static int protocol(Family family) {
        return family == Family.IPV4 ? NftUapi.NFPROTO_IPV4 : NftUapi.NFPROTO_IPV6;
    }

    static NftMatch outer(Outer outer) {
        NftMatch protocol = family(Family.IPV4).then(NftLayout.PROTOCOL, Compare.u8(Comparison.EQ, outer.protocol()));
        String port = HexFormat.of().toHexDigits((short) outer.port());
        return outer.port() == 0 ? protocol : protocol.then(new LoadPort(), new Compare(Comparison.EQ, port));
    }

    /** Packets that arrive on a link with this name or kind. */
    static NftMatch link(LinkProperty property, String value) {
        return ANY.then(new InputLink(property), Compare.link(Comparison.EQ, value));
    }

    /** Loads the source address of an IP header that starts {@code offset} bytes after the first one. */
    static Load source(Family family, int offset) {
        int bytes = family.bits() / Byte.SIZE;
        // In both families, the header ends with the two addresses.
        return new Load(offset + family.headerBytes() - 2 * bytes, bytes, NftUapi.NFT_REG_1);
    }

    static Load destination(Family family) {
        int bytes = family.bits() / Byte.SIZE;
        return new Load(family.headerBytes() - bytes, bytes, NftUapi.NFT_REG_1);
    }

    NftMatch of(Family family) {
        return then(new LoadMeta(NftUapi.NFT_META_NFPROTO), Compare.u8(Comparison.EQ, protocol(family)));
    }

    NftMatch in(NftExpression key, NftSet set) {
        return then(key, new Lookup(set.name()));
    }

    NftMatch in(Load address, Prefix prefix) {
        // nft rejects a range of one value.
        return prefix.base().equals(prefix.last())
                ? then(address, Compare.address(Comparison.EQ, prefix.base()))
                : then(
                        address,
                        Compare.address(Comparison.GTE, prefix.base()),
                        Compare.address(Comparison.LTE, prefix.last()));
    }

    NftMatch accept() {
        return then(NftLayout.ACCEPT);
    }

    NftMatch drop(DropReason reason) {
        return then(new Count(reason.label()), NftLayout.DROP);
    }

    NftMatch then(NftExpression... more) {
        List<NftExpression> all = new ArrayList<>(steps);
        all.addAll(List.of(more));
        return new NftMatch(all);
    }
}
