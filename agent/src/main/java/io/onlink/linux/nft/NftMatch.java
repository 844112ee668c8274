package io.onlink.linux.nft;

import static io.onlink.linux.nft.NftExpression.compare;
import static io.onlink.linux.nft.NftExpression.compareAddress;
import static io.onlink.linux.nft.NftExpression.compareLink;
import static io.onlink.linux.nft.NftExpression.compareU8;
import static io.onlink.linux.nft.NftExpression.count;
import static io.onlink.linux.nft.NftExpression.inputLink;
import static io.onlink.linux.nft.NftExpression.load;
import static io.onlink.linux.nft.NftExpression.loadMeta;
import static io.onlink.linux.nft.NftExpression.loadPort;
import static io.onlink.linux.nft.NftExpression.lookup;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.linux.model.Outer;
import io.onlink.linux.nft.NftExpression.Comparison;
import io.onlink.linux.nft.NftExpression.LinkProperty;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** The expressions of a rule in a table of the family inet, built from left to right. Immutable. */
public record NftMatch(List<NftExpression> steps) {
    public static final NftMatch ANY = new NftMatch(List.of());

    public static NftMatch family(Family family) {
        return ANY.of(family);
    }

    /** The {@code NFPROTO_*} of an IP version. */
    public static int protocol(Family family) {
        return family == Family.IPV4 ? NftUapi.NFPROTO_IPV4 : NftUapi.NFPROTO_IPV6;
    }

    public static NftMatch outer(Outer outer) {
        NftMatch protocol =
                family(Family.IPV4).then(NftExpression.PROTOCOL, compareU8(Comparison.EQ, outer.protocol()));
        String port = HexFormat.of().toHexDigits((short) outer.port());
        return outer.port() == 0 ? protocol : protocol.then(loadPort(), compare(Comparison.EQ, port));
    }

    /** The rules that give this verdict to the packets from these links. */
    public static Stream<NftMatch> from(List<String> links, NftExpression verdict) {
        return links.stream()
                .map(link -> ANY.named(NftUapi.NFT_META_IIFNAME, link).then(verdict));
    }

    /** Packets that arrive on a link with this name or kind. */
    public static NftMatch link(LinkProperty property, String value) {
        return ANY.then(inputLink(property), compareLink(Comparison.EQ, value));
    }

    /**
     * Compares the name of a link as iptables does.
     *
     * @param key {@code NFT_META_IIFNAME} or {@code NFT_META_OIFNAME}
     * @param name a final {@code +} stands for any ending
     */
    public NftMatch named(int key, String name) {
        return named(loadMeta(key), name);
    }

    /** The same for a name that the expression loads. */
    public NftMatch named(NftExpression link, String name) {
        String bytes = name.endsWith("+") ? name.substring(0, name.length() - 1) : name + "\0";
        return then(link, compare(Comparison.EQ, HexFormat.of().formatHex(bytes.getBytes(StandardCharsets.UTF_8))));
    }

    /** Loads the source address of an IP header that starts {@code offset} bytes after the first one. */
    public static NftExpression source(Family family, int offset) {
        int bytes = family.bits() / Byte.SIZE;
        // In both families, the header ends with the two addresses.
        return load(offset + family.headerBytes() - 2 * bytes, bytes);
    }

    public static NftExpression destination(Family family) {
        int bytes = family.bits() / Byte.SIZE;
        return load(family.headerBytes() - bytes, bytes);
    }

    public NftMatch of(Family family) {
        return then(loadMeta(NftUapi.NFT_META_NFPROTO), compareU8(Comparison.EQ, protocol(family)));
    }

    public NftMatch in(NftExpression key, NftSet set) {
        return then(key, lookup(set.name()));
    }

    public NftMatch in(NftExpression address, Prefix prefix) {
        // nft rejects a range of one value.
        return prefix.base().equals(prefix.last())
                ? then(address, compareAddress(Comparison.EQ, prefix.base()))
                : then(
                        address,
                        compareAddress(Comparison.GTE, prefix.base()),
                        compareAddress(Comparison.LTE, prefix.last()));
    }

    /** Compares with a netmask, which nft and iptables print as a prefix. nft would print {@link #in} as a range. */
    public NftMatch within(NftExpression address, Prefix prefix) {
        byte[] netmask = prefix.base().highest(0).lowest(prefix.length()).bytes();
        return then(
                address,
                NftExpression.mask(HexFormat.of().formatHex(netmask)),
                compareAddress(Comparison.EQ, prefix.base()));
    }

    /** Packets whose connection has one of these bits in its state or status ({@code NFT_CT_*}). */
    public NftMatch tracked(int key, int bits) {
        return then(
                NftExpression.loadTracking(key),
                NftExpression.maskU32(bits),
                NftExpression.compareU32(Comparison.NEQ, 0));
    }

    /** Packets that go against the direction in which their connection was opened. */
    public NftMatch reply() {
        return then(
                NftExpression.loadTracking(NftUapi.NFT_CT_DIRECTION),
                compareU8(Comparison.EQ, NftUapi.IP_CT_DIR_REPLY));
    }

    public NftMatch accept() {
        return then(NftExpression.ACCEPT);
    }

    /** Drops the packet, and counts it in the named counter. */
    public NftMatch drop(String counter) {
        return then(count(counter), NftExpression.DROP);
    }

    /** The packets that also match the other. */
    public NftMatch and(NftMatch other) {
        return then(other.steps.toArray(NftExpression[]::new));
    }

    public NftMatch then(NftExpression... more) {
        List<NftExpression> all = new ArrayList<>(steps);
        all.addAll(List.of(more));
        return new NftMatch(all);
    }
}
