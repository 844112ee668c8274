package io.onlink.linux.nft;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads one of Onlink's tables: its layout, elements and counters. */
public final class NftReader {

    private final NetlinkConnection connection;
    private final int family;
    private final String table;
    private final boolean retryInterrupted;

    /**
     * Creates a reader for one table.
     *
     * @param family {@code NFPROTO_*}
     * @param retryInterrupted whether to repeat a dump if any table changed meanwhile. If false, the caller must check
     *     whether this table changed
     */
    public NftReader(NetlinkConnection connection, int family, String table, boolean retryInterrupted) {
        this.family = family;
        this.connection = connection;
        this.table = table;
        this.retryInterrupted = retryInterrupted;
    }

    /** Whether the kernel has no nf_tables, or this process could not have written any rules. */
    public static boolean isUnavailable(KernelException e) {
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
    public int generation() throws KernelException {
        connection.request().start(NftUapi.NFT_MSG_GETGEN, 0).bytes(family, 0, 0, 0);
        return connection
                .ask(message -> message.attributes(NftUapi.NFGENMSG_BYTES).findBe32(NftUapi.NFTA_GEN_ID, 0))
                .orThrow("read the generation of nf_tables")
                .stream()
                .findFirst()
                .orElse(0);
    }

    /** Returns the table's handle, or 0 without the table. A table that is created again gets another handle. */
    public long handle() throws KernelException {
        request(NftUapi.NFT_MSG_GETTABLE, 0);
        return get(message -> {
                    AttributeReader attributes = message.attributes(NftUapi.NFGENMSG_BYTES);
                    return attributes.find(NftUapi.NFTA_TABLE_HANDLE) ? attributes.be64() : 0L;
                })
                .orElse(0L);
    }

    public boolean exists() throws KernelException {
        return objects() != null;
    }

    /** Whether the table is active and has exactly this content, apart from the values of counters. */
    public boolean has(NftTable content) throws KernelException {
        Integer objects = objects();
        int expected = content.baseChains().size()
                + content.chains().size()
                + content.sets().size()
                + content.counters().size();
        if (objects == null
                || objects != expected
                || !hasSetsAndCounters(
                        content.sets().keySet(), content.counters().keySet())) {
            return false;
        }
        for (NftChain chain : content.baseChains()) {
            if (!hasChain(chain)) {
                return false;
            }
        }
        for (Map.Entry<NftSet, List<NftElement>> set : content.sets().entrySet()) {
            if (set.getKey().kind().isContent()
                    && !withoutCounters(set.getKey().name()).equals(new HashSet<>(set.getValue()))) {
                return false;
            }
        }
        return hasRules(content.rules());
    }

    public NftTable.Installed installed() throws KernelException {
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

    /** The rules that this chain has in the content, but not in the kernel. */
    public List<NftRule> missingRules(NftTable content, String chain) throws KernelException {
        Set<String> present = new HashSet<>();
        for (byte[] rule : rules(chain).getOrDefault(chain, List.of())) {
            present.add(canonical(rule));
        }
        return content.rules().stream()
                .filter(rule -> rule.chain().equals(chain) && !present.contains(rule.canonical()))
                .toList();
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

    /** Number of chains, sets and counters. -1 if the table is inactive, null if there is none. */
    public @Nullable Integer objects() throws KernelException {
        request(NftUapi.NFT_MSG_GETTABLE, 0);
        return get(message -> {
                    AttributeReader attributes = message.attributes(NftUapi.NFGENMSG_BYTES);
                    boolean active = attributes.findBe32(NftUapi.NFTA_TABLE_FLAGS, 0) == 0;
                    return active ? attributes.findBe32(NftUapi.NFTA_TABLE_USE, 0) : -1;
                })
                .orElse(null);
    }

    public boolean hasSetsAndCounters(Iterable<NftSet> sets, Set<String> counters) throws KernelException {
        for (NftSet set : sets) {
            request(NftUapi.NFT_MSG_GETSET, 0).text(NftUapi.NFTA_SET_NAME, set.name());
            if (!get(message -> set.matches(message.attributes(NftUapi.NFGENMSG_BYTES)))
                    .orElse(false)) {
                return false;
            }
        }
        return counters().keySet().containsAll(counters);
    }

    public boolean hasChain(NftChain chain) throws KernelException {
        request(NftUapi.NFT_MSG_GETCHAIN, 0).text(NftUapi.NFTA_CHAIN_NAME, chain.name());
        return get(message -> chain.matches(message.attributes(NftUapi.NFGENMSG_BYTES)))
                .orElse(false);
    }

    /**
     * The expressions of the rules by chain, in order.
     *
     * @param chain the only chain to read, or empty for all
     */
    public Map<String, List<byte[]>> rules(String chain) throws KernelException {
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
    public boolean hasChain(String name) throws KernelException {
        request(NftUapi.NFT_MSG_GETCHAIN, 0).text(NftUapi.NFTA_CHAIN_NAME, name);
        return get(message -> true).isPresent();
    }

    /** Whether a base chain has the counters that iptables gives it from version 1.8.9 on. nft never does. */
    public boolean hasChainCounters(String chain) throws KernelException {
        request(NftUapi.NFT_MSG_GETCHAIN, 0).text(NftUapi.NFTA_CHAIN_NAME, chain);
        return get(message -> message.attributes(NftUapi.NFGENMSG_BYTES).find(NftUapi.NFTA_CHAIN_COUNTERS))
                .orElse(false);
    }

    /** Whether a rule outside this chain has a match or target of iptables. */
    public boolean hasExtensionOutside(String chain) throws KernelException {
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
    public boolean mayDropAfter(NftRule ending) throws KernelException {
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
    public boolean hasRules(String chain, List<NftRule> wanted) throws KernelException {
        return rules(chain).getOrDefault(chain, List.of()).stream()
                .map(NftReader::canonical)
                .toList()
                .equals(wanted.stream().map(NftRule::canonical).toList());
    }

    /** The handles of the rules in the chain of {@code ending} that end with its expressions. */
    public List<byte[]> handles(NftRule ending) throws KernelException {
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
    public static String canonical(byte[] rule) {
        try {
            return NftRule.canonical(new AttributeReader(rule));
        } catch (NetlinkException e) {
            return "undecodable: " + e.getMessage();
        }
    }

    /** The elements of a set. Empty if the set does not exist. */
    public List<NftElement> elements(String set) throws KernelException {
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

    /** The packets of the named counters. */
    public Map<String, Long> counters() throws KernelException {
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
        return found;
    }
}
