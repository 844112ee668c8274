package io.onlink.linux.nft;

import io.onlink.guard.AllowedSource;
import io.onlink.guard.DropReason;
import io.onlink.guard.GuardCounts;
import io.onlink.guard.GuardTable;
import io.onlink.guard.InstalledGuard;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import io.onlink.route.KernelException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads one of Onlink's tables: its layout, elements and counters. */
final class NftReader {

    /**
     * A peer's rule in the form of {@link NftRule#canonical}. nft writes a range as two comparisons or as one expression,
     * depending on its version.
     */
    private static final Pattern PEER_RULE =
            Pattern.compile(Pattern.quote(new NftRule("", NftLayout.LOAD_INNER_SOURCE).canonical())
                    + "(?:(?<single>cmp\\{1=00000001, 3=\\{(?:1=(?<one>[0-9a-f]{8}))?\\}\\})"
                    + "|cmp\\{1=00000001, 2=00000005, 3=\\{(?:1=(?<from>[0-9a-f]{8}))?\\}\\}"
                    + "cmp\\{1=00000001, 2=00000003, 3=\\{(?:1=(?<to>[0-9a-f]{8}))?\\}\\}"
                    + "|(?<range>range\\{1=00000001, 3=\\{(?:1=(?<low>[0-9a-f]{8}))?\\}, 4=\\{(?:1=(?<high>[0-9a-f]{8}))?\\}\\})"
                    + "|lookup\\{1=(?<set>[0-9a-f]+), 2=00000001\\})"
                    + Pattern.quote(new NftRule("", NftLayout.ACCEPT_PEER).canonical()));

    /** The conversion that nft 1.1 adds before {@link NftExpression#setMeta} when it loads the table. */
    private static final Pattern BYTE_ORDER = Pattern.compile("byteorder\\{[^{}]*\\}");

    private final NetlinkConnection connection;
    private final int family;
    private final String table;
    private final boolean retryInterrupted;

    /** The rule of a peer that was decoded, with zeros in place of its addresses. The other peers' rules are equal. */
    private byte[] sample = {};

    /** Offsets of the first and last address in {@link #sample}. */
    private int firstAt;

    private int lastAt;

    /**
     * Creates a reader for one table.
     *
     * @param family {@code NFPROTO_*}
     * @param retryInterrupted whether to repeat a dump if any table changed meanwhile. If false, the caller must check
     *     whether this table changed
     */
    NftReader(NetlinkConnection connection, int family, String table, boolean retryInterrupted) {
        this.family = family;
        this.connection = connection;
        this.table = table;
        this.retryInterrupted = retryInterrupted;
    }

    /** Whether the kernel has no nf_tables, or this process could not have written any rules. */
    static boolean isUnavailable(KernelException e) {
        return Set.of("EPROTONOSUPPORT", "EINVAL", "EOPNOTSUPP", "EPERM").contains(e.errno());
    }

    /** Starts a request about the table. */
    private MessageWriter request(int type, int flags) {
        return connection.request().start(type, flags).bytes(family, 0, 0, 0).text(NftUapi.NFTA_TABLE, table);
    }

    /** Sends the request for one object. Empty if it does not exist. */
    private <T> Optional<T> get(NetlinkConnection.Decoder<T> decoder) throws KernelException {
        return values(connection.ask(decoder)).stream().findFirst();
    }

    /** Sends the request for a dump. Empty if the table or set does not exist. */
    private <T> List<T> dump(int type, NetlinkConnection.Decoder<T> decoder) throws KernelException {
        return values(retryInterrupted ? connection.dump(type, decoder) : connection.dumpOnce(type, decoder));
    }

    private <T> List<T> values(NetlinkConnection.Answer<T> answer) throws KernelException {
        return answer.orThrow("read the nftables table " + table, Errno.ENOENT);
    }

    /** The generation ID of nf_tables, which grows by one with each transaction in this network namespace. */
    int generation() throws KernelException {
        connection.request().start(NftUapi.NFT_MSG_GETGEN, 0).bytes(family, 0, 0, 0);
        return connection
                .ask(message -> message.attributes(NftUapi.NFGENMSG_BYTES).findBe32(NftUapi.NFTA_GEN_ID, 0))
                .orThrow("read the generation of nf_tables")
                .stream()
                .findFirst()
                .orElse(0);
    }

    /** Reads the complete table and compares it with the layout. */
    InstalledGuard read(NftLayout layout) throws KernelException {
        Integer objects = objects();
        if (objects == null) {
            return InstalledGuard.ABSENT;
        }
        Map<String, List<byte[]>> rules = rules("");
        if (!hasLayout(layout, rules)) {
            return InstalledGuard.ALTERED;
        }
        SortedSet<AllowedSource> pairs = new TreeSet<>();
        int expected = NftLayout.OBJECT_COUNT;
        for (NftElement sender : elements(NftLayout.SENDERS.name())) {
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
        SortedSet<Prefix> own = intervals(elements(NftLayout.OWN.name()));
        if (own == null || objects != expected) {
            return InstalledGuard.ALTERED;
        }
        SortedSet<Ipv4> peers = NftBatch.nodeIps(pairs);
        boolean alike = true;
        for (NftSet set : NftLayout.PEER_SETS) {
            alike &= peers.equals(addresses(set));
        }
        GuardTable content = new GuardTable(pairs, own);
        // The agent never writes overlapping elements.
        boolean minimal = content.pairs().equals(pairs) && content.own().equals(own);
        return alike && minimal ? InstalledGuard.intact(content) : InstalledGuard.ALTERED;
    }

    boolean exists() throws KernelException {
        return objects() != null;
    }

    /** Whether the table is active and has exactly this content, apart from the values of counters. */
    boolean has(NftTable content) throws KernelException {
        Integer objects = objects();
        int expected = content.baseChains().size()
                + content.chains().size()
                + content.sets().size()
                + content.counters().size();
        if (objects == null
                || objects != expected
                || !hasSetsAndCounters(content.sets().keySet(), content.counters())) {
            return false;
        }
        for (NftLayout.Chain chain : content.baseChains()) {
            if (!hasChain(chain)) {
                return false;
            }
        }
        for (Map.Entry<NftSet, List<NftElement>> set : content.sets().entrySet()) {
            if (!withoutCounters(set.getKey().name()).equals(new HashSet<>(set.getValue()))) {
                return false;
            }
        }
        return hasRules(content.rules());
    }

    NftTable.Installed installed() throws KernelException {
        Map<String, Set<NftElement>> sets = new HashMap<>();
        for (String set : names(NftUapi.NFT_MSG_GETSET, NftUapi.NFT_MSG_NEWSET, NftUapi.NFTA_SET_NAME)) {
            sets.put(set, withoutCounters(set));
        }
        return new NftTable.Installed(
                names(NftUapi.NFT_MSG_GETCHAIN, NftUapi.NFT_MSG_NEWCHAIN, NftUapi.NFTA_CHAIN_NAME), sets);
    }

    /** The names of the table's chains or sets. The kernel may also send those of other tables. */
    private Set<String> names(int request, int answer, int nameAttribute) throws KernelException {
        request(request, Uapi.NLM_F_DUMP);
        return new HashSet<>(dump(answer, message -> {
            AttributeReader attributes = message.attributes(NftUapi.NFGENMSG_BYTES);
            return isOurs(attributes) ? NftUapi.findName(attributes, nameAttribute) : null;
        }));
    }

    private boolean isOurs(AttributeReader attributes) throws NetlinkException {
        return NftUapi.findName(attributes, NftUapi.NFTA_TABLE).equals(table);
    }

    private Set<NftElement> withoutCounters(String set) throws KernelException {
        Set<NftElement> found = new HashSet<>();
        elements(set).forEach(element -> found.add(element.withCounter(0, 0)));
        return found;
    }

    private boolean hasRules(List<NftRule> wanted) throws KernelException {
        Map<String, List<byte[]>> unmatched = rules("");
        for (NftRule rule : wanted) {
            List<byte[]> chain = unmatched.get(rule.chain());
            if (chain == null || chain.isEmpty() || !canonical(chain.remove(0)).equals(rule.canonical())) {
                return false;
            }
        }
        return unmatched.values().stream().allMatch(List::isEmpty);
    }

    /** The inner sources in the rule of a peer. Null if it is another rule, or if they are no prefixes. */
    private @Nullable SortedSet<Prefix> prefixes(byte[] rule) throws KernelException {
        if (rule.length == sample.length && Arrays.equals(withoutAddresses(rule), sample)) {
            ByteBuffer bytes = ByteBuffer.wrap(rule);
            return prefixes(new Ipv4(bytes.getInt(firstAt)), new Ipv4(bytes.getInt(lastAt)));
        }
        Matcher matcher = PEER_RULE.matcher(canonical(rule));
        if (!matcher.matches()) {
            return null;
        }
        String set = matcher.group("set");
        if (set != null) {
            byte[] name = HexFormat.of().parseHex(set);
            return intervals(elements(new String(name, 0, name.length - 1, StandardCharsets.UTF_8)));
        }
        boolean single = matcher.group("single") != null;
        boolean range = matcher.group("range") != null;
        Ipv4 first = address(matcher.group(single ? "one" : range ? "low" : "from"));
        Ipv4 last = address(matcher.group(single ? "one" : range ? "high" : "to"));
        int firstFound = onlyOffset(rule, first);
        int lastFound = onlyOffset(rule, last);
        if (firstFound >= 0 && lastFound >= 0) {
            firstAt = firstFound;
            lastAt = lastFound;
            sample = withoutAddresses(rule);
        }
        return prefixes(first, last);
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

    /** Number of chains, sets and counters. -1 if the table is inactive, null if there is none. */
    private @Nullable Integer objects() throws KernelException {
        request(NftUapi.NFT_MSG_GETTABLE, 0);
        return get(message -> {
                    AttributeReader attributes = message.attributes(NftUapi.NFGENMSG_BYTES);
                    boolean active = attributes.findBe32(NftUapi.NFTA_TABLE_FLAGS, 0) == 0;
                    return active ? attributes.findBe32(NftUapi.NFTA_TABLE_USE, 0) : -1;
                })
                .orElse(null);
    }

    private boolean hasLayout(NftLayout layout, Map<String, List<byte[]>> rules) throws KernelException {
        for (NftLayout.Chain chain : layout.chains()) {
            if (!hasChain(chain)) {
                return false;
            }
            List<String> wanted = layout.rules().stream()
                    .filter(rule -> rule.chain().equals(chain.name()))
                    .map(NftRule::canonical)
                    .toList();
            List<String> found = rules.getOrDefault(chain.name(), List.of()).stream()
                    .map(rule -> BYTE_ORDER.matcher(canonical(rule)).replaceAll(""))
                    .toList();
            if (!wanted.equals(found)) {
                return false;
            }
        }
        return hasSetsAndCounters(NftLayout.SETS, List.of(DropReason.values()));
    }

    private boolean hasSetsAndCounters(Iterable<NftSet> sets, List<DropReason> counters) throws KernelException {
        for (NftSet set : sets) {
            request(NftUapi.NFT_MSG_GETSET, 0).text(NftUapi.NFTA_SET_NAME, set.name());
            if (!get(message -> set.matches(message.attributes(NftUapi.NFGENMSG_BYTES)))
                    .orElse(false)) {
                return false;
            }
        }
        return counters().keySet().containsAll(counters);
    }

    private boolean hasChain(NftLayout.Chain chain) throws KernelException {
        request(NftUapi.NFT_MSG_GETCHAIN, 0).text(NftUapi.NFTA_CHAIN_NAME, chain.name());
        return get(message -> chain.matches(message.attributes(NftUapi.NFGENMSG_BYTES)))
                .orElse(false);
    }

    /** Whether marks in the set of dropped sources are in host byte order, because nft has loaded the table. */
    boolean hasMarksInHostOrder() throws KernelException {
        return rules(NftLayout.OUTER).values().stream()
                .flatMap(List::stream)
                .anyMatch(rule -> BYTE_ORDER.matcher(canonical(rule)).find());
    }

    /**
     * The expressions of the rules by chain, in order.
     *
     * @param chain the only chain to read, or empty for all
     */
    Map<String, List<byte[]>> rules(String chain) throws KernelException {
        Map<String, List<byte[]>> rules = new HashMap<>();
        MessageWriter request = request(NftUapi.NFT_MSG_GETRULE, Uapi.NLM_F_DUMP);
        if (!chain.isEmpty()) {
            request.text(NftUapi.NFTA_RULE_CHAIN, chain);
        }
        List<Map.Entry<String, byte[]>> found = dump(NftUapi.NFT_MSG_NEWRULE, message -> {
            AttributeReader attributes = message.attributes(NftUapi.NFGENMSG_BYTES);
            byte[] expressions = attributes.find(NftUapi.NFTA_RULE_EXPRESSIONS) ? attributes.bytes() : new byte[0];
            return Map.entry(NftUapi.findName(attributes, NftUapi.NFTA_RULE_CHAIN), expressions);
        });
        for (Map.Entry<String, byte[]> rule : found) {
            rules.computeIfAbsent(rule.getKey(), name -> new ArrayList<>()).add(rule.getValue());
        }
        return rules;
    }

    /** Whether the table has a chain of this name. */
    boolean hasChain(String name) throws KernelException {
        request(NftUapi.NFT_MSG_GETCHAIN, 0).text(NftUapi.NFTA_CHAIN_NAME, name);
        return get(message -> true).isPresent();
    }

    /** Whether a base chain has the counters that iptables gives it from version 1.8.9 on. nft never does. */
    boolean hasChainCounters(String chain) throws KernelException {
        request(NftUapi.NFT_MSG_GETCHAIN, 0).text(NftUapi.NFTA_CHAIN_NAME, chain);
        return get(message -> message.attributes(NftUapi.NFGENMSG_BYTES).find(NftUapi.NFTA_CHAIN_COUNTERS))
                .orElse(false);
    }

    /** Whether a rule outside this chain has a match or target of iptables. */
    boolean hasExtensionOutside(String chain) throws KernelException {
        request(NftUapi.NFT_MSG_GETRULE, Uapi.NLM_F_DUMP);
        return !dump(NftUapi.NFT_MSG_NEWRULE, message -> {
                    AttributeReader rule = message.attributes(NftUapi.NFGENMSG_BYTES);
                    boolean outside =
                            !NftUapi.findName(rule, NftUapi.NFTA_RULE_CHAIN).equals(chain);
                    for (AttributeReader steps = rule.findNest(NftUapi.NFTA_RULE_EXPRESSIONS);
                            outside && steps.next(); ) {
                        String name = NftUapi.findName(steps.nest(), NftUapi.NFTA_EXPR_NAME);
                        if (name.equals("match") || name.equals("target")) {
                            return true;
                        }
                    }
                    return null;
                })
                .isEmpty();
    }

    /** Whether a base chain has the policy drop, or more rules after one that ends with these expressions. */
    boolean mayDropAfter(NftRule ending) throws KernelException {
        request(NftUapi.NFT_MSG_GETCHAIN, 0).text(NftUapi.NFTA_CHAIN_NAME, ending.chain());
        int policy = get(message -> message.attributes(NftUapi.NFGENMSG_BYTES)
                        .findBe32(NftUapi.NFTA_CHAIN_POLICY, NftUapi.NF_ACCEPT))
                .orElse(NftUapi.NF_ACCEPT);
        String wanted = ending.canonical();
        return policy == NftUapi.NF_DROP
                || rules(ending.chain()).getOrDefault(ending.chain(), List.of()).stream()
                                .dropWhile(rule -> !canonical(rule).endsWith(wanted))
                                .count()
                        > 1;
    }

    /** Whether a chain has exactly these rules. */
    boolean hasRules(String chain, List<NftRule> wanted) throws KernelException {
        return rules(chain).getOrDefault(chain, List.of()).stream()
                .map(NftReader::canonical)
                .toList()
                .equals(wanted.stream().map(NftRule::canonical).toList());
    }

    /** The handles of the rules in the chain of {@code ending} that end with its expressions. */
    List<byte[]> handles(NftRule ending) throws KernelException {
        String wanted = ending.canonical();
        request(NftUapi.NFT_MSG_GETRULE, Uapi.NLM_F_DUMP).text(NftUapi.NFTA_RULE_CHAIN, ending.chain());
        return dump(NftUapi.NFT_MSG_NEWRULE, message -> {
            AttributeReader rule = message.attributes(NftUapi.NFGENMSG_BYTES);
            boolean matches = rule.find(NftUapi.NFTA_RULE_EXPRESSIONS)
                    && canonical(rule.bytes()).endsWith(wanted);
            return matches && rule.find(NftUapi.NFTA_RULE_HANDLE) ? rule.bytes() : null;
        });
    }

    /** The rule in the form of {@link NftRule#canonical}. */
    private static String canonical(byte[] rule) {
        try {
            return NftRule.canonical(new AttributeReader(rule));
        } catch (NetlinkException e) {
            return "undecodable: " + e.getMessage();
        }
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
        elements(set.name()).forEach(element -> addresses.add(element.address()));
        return addresses;
    }

    /** The elements of a set. Empty if the set does not exist. */
    List<NftElement> elements(String set) throws KernelException {
        request(NftUapi.NFT_MSG_GETSETELEM, Uapi.NLM_F_DUMP).text(NftUapi.NFTA_SET_ELEM_LIST_SET, set);
        List<List<NftElement>> parts = dump(NftUapi.NFT_MSG_NEWSETELEM, message -> {
            List<NftElement> part = new ArrayList<>();
            AttributeReader list =
                    message.attributes(NftUapi.NFGENMSG_BYTES).findNest(NftUapi.NFTA_SET_ELEM_LIST_ELEMENTS);
            while (list.next()) {
                part.add(NftElement.decode(list.nest()));
            }
            return part;
        });
        return parts.stream().flatMap(List::stream).toList();
    }

    /** The table's counters, with the traffic of each peer if {@code peers} is true. */
    GuardCounts counts(boolean peers) throws KernelException {
        Map<Ipv4, GuardCounts.Traffic> traffic = new HashMap<>();
        if (peers) {
            for (NftElement e : elements(NftLayout.RECEIVED.name())) {
                traffic.put(e.address(), new GuardCounts.Traffic(e.packets(), e.bytes(), 0, 0));
            }
            for (NftElement e : elements(NftLayout.SENT.name())) {
                traffic.merge(
                        e.address(), new GuardCounts.Traffic(0, 0, e.packets(), e.bytes()), GuardCounts.Traffic::plus);
            }
        }
        return new GuardCounts(counters(), traffic);
    }

    /** Dropped packets by reason. Reasons whose counter does not exist are omitted. */
    Map<DropReason, Long> counters() throws KernelException {
        Map<String, Long> found = new HashMap<>();
        request(NftUapi.NFT_MSG_GETOBJ, Uapi.NLM_F_DUMP).be32(NftUapi.NFTA_OBJ_TYPE, NftUapi.NFT_OBJECT_COUNTER);
        dump(NftUapi.NFT_MSG_NEWOBJ, message -> {
            AttributeReader attributes = message.attributes(NftUapi.NFGENMSG_BYTES);
            if (isOurs(attributes)) {
                AttributeReader counter = attributes.findNest(NftUapi.NFTA_OBJ_DATA);
                found.put(
                        NftUapi.findName(attributes, NftUapi.NFTA_OBJ_NAME),
                        NftElement.counted(counter, NftUapi.NFTA_COUNTER_PACKETS));
            }
            return null;
        });
        Map<DropReason, Long> counters = new HashMap<>();
        for (DropReason reason : DropReason.values()) {
            Long packets = found.get(reason.label());
            if (packets != null) {
                counters.put(reason, packets);
            }
        }
        return counters;
    }
}
