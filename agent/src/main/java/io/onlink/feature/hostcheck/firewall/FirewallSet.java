package io.onlink.feature.hostcheck.firewall;

import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.nft.NftUapi;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The elements of a set or verdict map of the firewall. */
final class FirewallSet {
    /** The maximum number of elements that are read. The content of a larger set counts as unknown. */
    static final int MAX_ELEMENTS = 4096;

    /** Registers have 4 bytes. Each field of a concatenated key starts a new one. */
    private static final int REGISTER_BYTES = 4;

    private final boolean hasIntervals;
    private final List<Element> elements = new ArrayList<>();
    private boolean sorted;

    /** Elements as nft lists them: the end of an interval does not count. */
    private int size;

    FirewallSet(boolean hasIntervals) {
        this.hasIntervals = hasIntervals;
    }

    /** An element. {@code last} is the end of a range of concatenated keys, otherwise null. */
    private static final class Element {
        private byte[] key = {};
        private byte @Nullable [] last;
        private boolean end;
        private @Nullable FirewallVerdict verdict;
    }

    /** A verdict of the map, and whether packets match its key. */
    record Hit(Match match, @Nullable FirewallVerdict verdict) {}

    boolean isTooLarge() {
        return size > MAX_ELEMENTS;
    }

    void add(AttributeReader attributes) throws NetlinkException {
        Element element = new Element();
        while (attributes.next()) {
            switch (attributes.type()) {
                case NftUapi.NFTA_SET_ELEM_KEY -> element.key = FirewallRules.value(attributes);
                case NftUapi.NFTA_SET_ELEM_KEY_END -> element.last = FirewallRules.value(attributes);
                case NftUapi.NFTA_SET_ELEM_DATA -> element.verdict = FirewallVerdict.of(attributes.nest());
                case NftUapi.NFTA_SET_ELEM_FLAGS ->
                    element.end = (attributes.be32() & NftUapi.NFT_SET_ELEM_INTERVAL_END) != 0;
                default -> {
                    // Timeouts, counters and comments.
                }
            }
        }
        elements.add(element);
        size += element.end ? 0 : 1;
        sorted = false;
    }

    /** The elements that packets match, or may match. */
    List<Hit> find(PartialBytes registers) {
        List<Hit> hits = new ArrayList<>();
        if (hasIntervals && !sorted) {
            // An interval ends before the next element. The end of one may be the start of the next.
            elements.sort(Comparator.<Element, byte[]>comparing(e -> e.key, Arrays::compareUnsigned)
                    .thenComparing(e -> !e.end));
            sorted = true;
        }
        for (int i = 0; i < elements.size(); i++) {
            Element element = elements.get(i);
            if (element.end) {
                continue;
            }
            Match match = match(registers, element, i + 1 < elements.size() ? elements.get(i + 1).key : null);
            if (match != Match.NO) {
                hits.add(new Hit(match, element.verdict));
            }
        }
        return hits;
    }

    private Match match(PartialBytes registers, Element element, byte @Nullable [] next) {
        byte[] key = element.key;
        PartialBytes value = registers.slice(0, key.length);
        byte[] last = element.last;
        if (last != null) {
            Match all = Match.YES;
            for (int at = 0; at < key.length; at += REGISTER_BYTES) {
                int to = Math.min(at + REGISTER_BYTES, key.length);
                all = all.and(value.slice(at, to - at)
                        .between(Arrays.copyOfRange(key, at, to), Arrays.copyOfRange(last, at, to)));
            }
            return all;
        }
        if (!hasIntervals) {
            return value.equal(key);
        }
        byte[] highest = new byte[key.length];
        Arrays.fill(highest, (byte) 0xff);
        return value.between(key, next == null ? highest : before(next));
    }

    /** The key before another one. */
    private static byte[] before(byte[] key) {
        byte[] before = key.clone();
        int i = before.length - 1;
        while (i > 0 && before[i] == 0) {
            before[i--] = (byte) 0xff;
        }
        before[i]--;
        return before;
    }
}
