package io.onlink.feature.guard.nft;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.DropReason;
import io.onlink.feature.guard.rules.AllowedSource;
import io.onlink.feature.guard.rules.GuardCounts;
import io.onlink.feature.guard.rules.GuardTable;
import io.onlink.feature.guard.rules.InstalledGuard;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.nft.NftChain;
import io.onlink.linux.nft.NftElement;
import io.onlink.linux.nft.NftReader;
import io.onlink.linux.nft.NftRule;
import io.onlink.linux.nft.NftSet;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the peers and the counters of the guard from one of its tables. */
final class GuardReader {
    /**
     * A peer's rule in the form of {@link NftRule#canonical}. A prefix of length 0 has a range in place of a mask.
     * nft reloads a range as two comparisons or as one expression, depending on its version.
     */
    private static final Pattern PEER_RULE =
            Pattern.compile(Pattern.quote(new NftRule("", NftLayout.LOAD_INNER_SOURCE).canonical())
                    + "(?:(?<single>(?:bitwise\\{1=00000001, 2=00000001, 3=00000004, 4=\\{1=(?<mask>[0-9a-f]{8})\\}, 5=\\{\\}\\})?"
                    + "cmp\\{1=00000001, 3=\\{(?:1=(?<one>[0-9a-f]{8}))?\\}\\})"
                    + "|cmp\\{1=00000001, 2=00000005, 3=\\{(?:1=(?<from>[0-9a-f]{8}))?\\}\\}"
                    + "cmp\\{1=00000001, 2=00000003, 3=\\{(?:1=(?<to>[0-9a-f]{8}))?\\}\\}"
                    + "|(?<range>range\\{1=00000001, 3=\\{(?:1=(?<low>[0-9a-f]{8}))?\\}, 4=\\{(?:1=(?<high>[0-9a-f]{8}))?\\}\\})"
                    + "|lookup\\{1=(?<set>[0-9a-f]+), 2=00000001\\})"
                    + Pattern.quote(new NftRule("", NftLayout.ACCEPT_PEER).canonical()));

    /** The conversion that nft 1.1 adds before {@code NftExpression.setMeta} when it loads the table. */
    private static final Pattern BYTE_ORDER = Pattern.compile("byteorder\\{[^{}]*\\}");

    private final NftReader table;

    /** The rule of a peer that was decoded, with zeros in place of its addresses. The other peers' rules are equal. */
    private byte[] sample = {};

    /** Offsets of the first and last address in {@link #sample}. */
    private int firstAt;

    private int lastAt;

    /** The bits that the mask of {@link #sample} leaves out; 0 if it has no mask. */
    private int hostBits;

    GuardReader(NftReader table) {
        this.table = table;
    }

    /** Reads the complete table and compares it with the layout. */
    InstalledGuard read(NftLayout layout) throws KernelException {
        Integer objects = table.objects();
        if (objects == null) {
            return InstalledGuard.ABSENT;
        }
        Map<String, List<byte[]>> rules = table.rules("");
        if (!hasLayout(layout, rules)) {
            return InstalledGuard.ALTERED;
        }
        SortedSet<AllowedSource> pairs = new TreeSet<>();
        int expected = NftLayout.OBJECT_COUNT;
        for (NftElement sender : table.elements(NftLayout.SENDERS.name())) {
            Ipv4 peer = sender.address();
            List<byte[]> chain = rules.getOrDefault(sender.jump(), List.of());
            if (!sender.jump().equals(NftLayout.chainOf(peer)) || chain.size() != 1) {
                return InstalledGuard.ALTERED;
            }
            SortedSet<Prefix> prefixes = prefixes(chain.get(0));
            if (prefixes == null) {
                return InstalledGuard.ALTERED;
            }
            prefixes.forEach(prefix -> pairs.add(new AllowedSource(peer, prefix)));
            expected++;
        }
        SortedSet<Prefix> own = intervals(table.elements(NftLayout.OWN.name()));
        if (own == null || objects != expected) {
            return InstalledGuard.ALTERED;
        }
        SortedSet<Ipv4> peers = GuardBatch.nodeIps(pairs);
        boolean alike = true;
        for (NftSet set : NftLayout.PEER_SETS) {
            alike &= peers.equals(addresses(set));
        }
        GuardTable content = new GuardTable(pairs, own);
        // The agent never writes overlapping elements.
        boolean minimal = content.pairs().equals(pairs) && content.own().equals(own);
        return alike && minimal ? InstalledGuard.intact(content) : InstalledGuard.ALTERED;
    }

    private boolean hasLayout(NftLayout layout, Map<String, List<byte[]>> rules) throws KernelException {
        for (NftChain chain : layout.chains()) {
            if (!table.hasChain(chain)) {
                return false;
            }
        }
        List<String> found = layout.chainNames().stream()
                .flatMap(chain -> rules.getOrDefault(chain, List.of()).stream()
                        .map(rule -> chain
                                + BYTE_ORDER.matcher(NftReader.canonical(rule)).replaceAll("")))
                .toList();
        if (found.size() != layout.rules().size()) {
            return false;
        }
        for (int i = 0; i < found.size(); i++) {
            if (Stream.of(layout.rules().get(i), layout.reloaded().get(i))
                    .map(rule -> rule.chain() + rule.canonical())
                    .noneMatch(found.get(i)::equals)) {
                return false;
            }
        }
        return table.hasSetsAndCounters(
                NftLayout.SETS, NftLayout.counters(GuardCounts.NONE).keySet());
    }

    /** The inner sources in the rule of a peer. Null if it is another rule, or if they are no prefixes. */
    private @Nullable SortedSet<Prefix> prefixes(byte[] rule) throws KernelException {
        if (rule.length == sample.length && Arrays.equals(withoutAddresses(rule), sample)) {
            ByteBuffer bytes = ByteBuffer.wrap(rule);
            return prefixes(new Ipv4(bytes.getInt(firstAt)), new Ipv4(bytes.getInt(lastAt) | hostBits));
        }
        Matcher matcher = PEER_RULE.matcher(NftReader.canonical(rule));
        if (!matcher.matches()) {
            return null;
        }
        String set = matcher.group("set");
        if (set != null) {
            byte[] name = HexFormat.of().parseHex(set);
            return intervals(table.elements(new String(name, 0, name.length - 1, StandardCharsets.UTF_8)));
        }
        boolean single = matcher.group("single") != null;
        boolean range = matcher.group("range") != null;
        Ipv4 first = address(matcher.group(single ? "one" : range ? "low" : "from"));
        Ipv4 last = address(matcher.group(single ? "one" : range ? "high" : "to"));
        String mask = matcher.group("mask");
        int hosts = mask == null ? 0 : ~address(mask).bits();
        int firstFound = onlyOffset(rule, first);
        int lastFound = onlyOffset(rule, last);
        if (firstFound >= 0 && lastFound >= 0) {
            firstAt = firstFound;
            lastAt = lastFound;
            hostBits = hosts;
            sample = withoutAddresses(rule);
        }
        return prefixes(first, new Ipv4(last.bits() | hosts));
    }

    private static @Nullable SortedSet<Prefix> prefixes(Ipv4 first, Ipv4 last) {
        Prefix prefix = NftElement.prefix(first, last);
        return prefix == null ? null : new TreeSet<>(Set.of(prefix));
    }

    private byte[] withoutAddresses(byte[] rule) {
        byte[] bytes = rule.clone();
        ByteBuffer.wrap(bytes).putInt(firstAt, 0).putInt(lastAt, 0);
        return bytes;
    }

    /** Where a rule contains an address. -1 if these bytes occur more than once. */
    private static int onlyOffset(byte[] rule, Ipv4 address) {
        ByteBuffer bytes = ByteBuffer.wrap(rule);
        int found = -1;
        for (int at = 0; at <= rule.length - Integer.BYTES; at++) {
            if (bytes.getInt(at) == address.bits()) {
                if (found >= 0) {
                    return -1;
                }
                found = at;
            }
        }
        return found;
    }

    /** An address in a rule in the form of {@link NftRule#canonical}, which omits zeros. */
    private static Ipv4 address(@Nullable String hex) {
        return hex == null ? Ipv4.ANY : new Ipv4(HexFormat.fromHexDigits(hex));
    }

    /** Whether marks in the set of dropped sources are in host byte order, because nft has loaded the table. */
    boolean hasMarksInHostOrder() throws KernelException {
        return table.rules(NftLayout.OUTER).values().stream()
                .flatMap(List::stream)
                .anyMatch(rule -> BYTE_ORDER.matcher(NftReader.canonical(rule)).find());
    }

    private static @Nullable SortedSet<Prefix> intervals(List<NftElement> elements) {
        SortedSet<Ipv4> starts = new TreeSet<>();
        SortedSet<Ipv4> ends = new TreeSet<>();
        elements.forEach(element -> (element.end() ? ends : starts).add(element.address()));
        return intervals(starts, ends);
    }

    /** Converts interval boundaries to prefixes. Returns null if an interval is no prefix. */
    static @Nullable SortedSet<Prefix> intervals(SortedSet<Ipv4> starts, SortedSet<Ipv4> ends) {
        SortedSet<Prefix> prefixes = new TreeSet<>();
        for (Ipv4 start : starts) {
            SortedSet<Ipv4> after = ends.tailSet(new Ipv4(start.bits() + 1));
            int last = after.isEmpty() ? -1 : after.first().bits() - 1;
            Prefix prefix = NftElement.prefix(start, new Ipv4(last));
            if (prefix == null) {
                return null;
            }
            prefixes.add(prefix);
        }
        return prefixes;
    }

    private SortedSet<Ipv4> addresses(NftSet set) throws KernelException {
        SortedSet<Ipv4> addresses = new TreeSet<>();
        table.elements(set.name()).forEach(element -> addresses.add(element.address()));
        return addresses;
    }

    /** The table's counters, with the traffic of each peer if {@code peers} is true. */
    GuardCounts counts(boolean peers) throws KernelException {
        Map<Ipv4, GuardCounts.Traffic> traffic = new HashMap<>();
        if (peers) {
            for (NftElement e : table.elements(NftLayout.RECEIVED.name())) {
                traffic.put(e.address(), new GuardCounts.Traffic(e.packets(), e.bytes(), 0, 0));
            }
            for (NftElement e : table.elements(NftLayout.SENT.name())) {
                traffic.merge(
                        e.address(), new GuardCounts.Traffic(0, 0, e.packets(), e.bytes()), GuardCounts.Traffic::plus);
            }
        }
        Map<String, Long> named = table.counters();
        Map<DropReason, Long> dropped = Stream.of(DropReason.values())
                .filter(reason -> named.containsKey(reason.label()))
                .collect(Collectors.toMap(reason -> reason, reason -> named.getOrDefault(reason.label(), 0L)));
        return new GuardCounts(dropped, traffic);
    }
}
